// Requests that are a little over one of the limits, and the replies that docs/reference/json-protocol.md and docs/reference/redis.md promise.

import type { Random } from '../../../engine/platform/random.ts';
import { bulks } from '../../../engine/server/redis/reply.ts';
import type { SizeLimits } from './plan-limits.ts';
import type { Protocol } from './wire.ts';

export interface Step {
  text: string;
  /** What the reply is. Null: there is none, for the connection ends. */
  expected: RegExp | null;
  isOver?: boolean;
}

export interface Attempt {
  /** The setting's name. */
  limit: string;
  steps: readonly Step[];
  endsConnection?: boolean;
}

type Draw = (limits: SizeLimits, extra: number) => Attempt;

/** The prefix of keys that only refused writes have. */
export const REFUSED = 'over/';

const WITHIN_LIMITS = /^(?!.*(over the limit|Protocol error))/s;

/** The longest key with the longest value that there may be. */
export function fullRecord({ requests }: SizeLimits): { key: string; value: string } {
  return { key: 'full'.padEnd(requests.keyBytesMax, '/'), value: 'v'.repeat(requests.valueBytesMax) };
}

/** First a write that is just within the limits, and at the end a ping that shows whether the connection goes on. */
export function drawAttempt(
  protocol: Protocol,
  limits: SizeLimits,
  { random, hasFullRecord }: { random: Random; hasFullRecord: boolean },
): Attempt {
  const isJson = protocol === 'json';
  const plain = isJson ? JSON_DRAWS : REDIS_DRAWS;
  const full = isJson ? JSON_DRAWS_OF_FULL : REDIS_DRAWS_OF_FULL;
  const draw = random.pick(hasFullRecord && random.chance(0.5) ? full : plain);
  const attempt = draw(limits, 1 + random.below(3));
  const { key, value } = fullRecord(limits);
  const write = isJson ? line({ command: 'set', key, value }) : bulks(['SET', key, value]);
  const ping = isJson ? line({ command: 'ping' }) : bulks(['PING']);
  const steps = [
    { text: write, expected: WITHIN_LIMITS },
    ...attempt.steps,
    { text: ping, expected: attempt.endsConnection === true ? null : /PONG/ },
  ];
  return { ...attempt, steps };
}

/** One more than fit a reply. */
function readsOf({ requests, operations }: SizeLimits): number {
  return Math.floor(operations.replyBytesMax / requests.valueBytesMax) + 1;
}

// --- JSON lines

function line(members: object): string {
  // Followers pass it on.
  return `${JSON.stringify({ ...members, forward: true })}\n`;
}

/** `length` without the line's end. */
function padded(members: object, length: number): string {
  const { length: bare } = line({ ...members, pad: '' });
  return line({ ...members, pad: ' '.repeat(length + 1 - bare) });
}

function refusedLine(limit: keyof SizeLimits['requests'], text: (most: number) => string): Draw {
  return ({ requests }, extra) => {
    const most = requests[limit];
    const expected = new RegExp(`"code":"TOO_LARGE".*over the limit of ${most}\\b.*\\(setting ${limit}\\)`);
    return { limit, steps: [{ text: text(most + extra), expected, isOver: true }] };
  };
}

const set = (name: string, value: string) => ({ command: 'set', key: `${REFUSED}${name}`, value });
const items = (count: number) => Array.from({ length: count }, (_, at) => set(`${at}`, ''));

const JSON_DRAWS: readonly Draw[] = [
  refusedLine('keyBytesMax', (length) => line({ command: 'incr', key: REFUSED.padEnd(length, '/') })),
  refusedLine('valueBytesMax', (length) => line(set('value', 'x'.repeat(length)))),
  // All or nothing.
  refusedLine('valueBytesMax', (length) =>
    line({ command: 'bulk_set', items: [set('first', ''), set('second', 'x'.repeat(length))] }),
  ),
  refusedLine('bulkItemsMax', (count) => line({ command: 'bulk_set', items: items(count) })),
  // biome-ignore lint/suspicious/noThenProperty: the protocol's name for it.
  refusedLine('bulkItemsMax', (count) => line({ command: 'txn', then: items(count) })),
  (limits, extra) => {
    const refused = refusedLine('lineBytesMax', (length) => padded(set('line', ''), length))(limits, extra);
    const longest = padded({ command: 'ping' }, limits.requests.lineBytesMax);
    return {
      ...refused,
      steps: [{ text: longest, expected: /PONG/ }, ...refused.steps],
      endsConnection: true,
    };
  },
];

/** Once the full record is there. */
const JSON_DRAWS_OF_FULL: readonly Draw[] = [
  (limits) => {
    const { key } = fullRecord(limits);
    const reads = Array.from({ length: readsOf(limits) }, () => ({ command: 'get', key }));
    // biome-ignore lint/suspicious/noThenProperty: the protocol's name for it.
    const text = line({ command: 'txn', then: [set('read', ''), ...reads] });
    return {
      limit: 'replyBytesMax',
      steps: [{ text, expected: /"status":"(error|redirect)"/, isOver: true }],
    };
  },
];

// --- Redis

const QUEUED = /^\+QUEUED/;

function refusedCommand(limit: keyof SizeLimits['requests'], words: (most: number) => string[]): Draw {
  return ({ requests }, extra) => {
    const most = requests[limit];
    const expected = new RegExp(`^-ERR .*\\b${most} bytes.*setting ${limit}\\)`);
    return { limit, steps: [{ text: bulks(words(most + extra)), expected, isOver: true }] };
  };
}

/** PING with a message, all in all of `length` bytes. */
function pingOf(length: number): string {
  const bare = bulks(['PING', ' '.repeat(length)]).length - length;
  return bulks(['PING', ' '.repeat(length - bare)]);
}

const REDIS_DRAWS: readonly Draw[] = [
  refusedCommand('keyBytesMax', (length) => ['INCR', REFUSED.padEnd(length, '/')]),
  refusedCommand('valueBytesMax', (length) => ['SET', `${REFUSED}value`, 'x'.repeat(length)]),
  refusedCommand('valueBytesMax', (length) => [
    ...['MSET', `${REFUSED}first`, ''],
    ...[`${REFUSED}second`, 'x'.repeat(length)],
  ]),
  (limits, extra) => {
    const refused = refusedCommand('lineBytesMax', (length) => [
      ...['SET', `${REFUSED}line`, 'x'.repeat(length)],
    ])(limits, extra);
    const longest = pingOf(limits.requests.lineBytesMax);
    return {
      ...refused,
      steps: [{ text: longest, expected: /^\$/ }, ...refused.steps],
      endsConnection: true,
    };
  },
  // A transaction is as bounded as a request.
  ({ requests }) => {
    const text = bulks(['SET', `${REFUSED}part`, 'x'.repeat(requests.valueBytesMax)]);
    const fitting = Math.floor(requests.lineBytesMax / text.length);
    const over = new RegExp(
      `^-ERR the transaction is over the limit of ${requests.lineBytesMax} bytes \\(setting`,
    );
    return {
      limit: 'lineBytesMax of a transaction',
      steps: [
        { text: bulks(['MULTI']), expected: /^\+OK/ },
        ...Array.from({ length: fitting }, () => ({ text, expected: QUEUED })),
        { text, expected: over, isOver: true },
        { text: bulks(['EXEC']), expected: /^-EXECABORT/ },
      ],
    };
  },
];

const REDIS_DRAWS_OF_FULL: readonly Draw[] = [
  (limits) => {
    const { key } = fullRecord(limits);
    const text = bulks(['MGET', ...Array.from({ length: readsOf(limits) }, () => key)]);
    const write = bulks(['SET', `${REFUSED}read`, '']);
    return {
      limit: 'replyBytesMax',
      steps: [
        { text, expected: /^-/, isOver: true },
        { text: bulks(['MULTI']), expected: /^\+OK/ },
        { text: write, expected: QUEUED },
        { text, expected: QUEUED },
        { text: bulks(['EXEC']), expected: /^-/, isOver: true },
      ],
    };
  },
  (limits, extra) => {
    const text = bulks(['APPEND', fullRecord(limits).key, 'x'.repeat(extra)]);
    return { limit: 'grownValueBytesMax', steps: [{ text, expected: /^-/, isOver: true }] };
  },
];
