// The workloads that write the data directories. They assume no outcome: the release under test decides it.
import assert from 'node:assert/strict';
import type { ExpectedData } from './fixture-files.ts';
import type { Json } from './node-process.ts';
import type { ReleaseCluster } from './release-cluster.ts';

const MIB = 1024 * 1024;
const YEAR_2200 = Date.UTC(2200, 0, 1);
const CENTURY_MS = 100 * 365 * 24 * 3600 * 1000;

export class Workload {
  readonly cluster: ReleaseCluster;
  readonly retries: ExpectedData['retries'] = [];
  members = [1, 2, 3];
  vote: ExpectedData['vote'];
  #sessionCount = 0;

  constructor(cluster: ReleaseCluster) {
    this.cluster = cluster;
  }

  async write(request: Json): Promise<Json> {
    const reply = await this.cluster.request(request);
    assert.equal(reply.status, 'ok', `${request.command} failed: ${reply.message}`);
    return reply;
  }

  set(key: string, value: unknown, options: Json = {}): Promise<Json> {
    return this.write({ command: 'set', key, value, ...options });
  }

  async redis(...words: string[]): Promise<string> {
    return (await this.cluster.leader()).redis(...words);
  }

  /** Returns the fields of a new session's first write. A release without `open_session` takes a client UUID. */
  async session(): Promise<Json> {
    const { code, session } = await this.cluster.request({ command: 'open_session' });
    const client = `00000000-0000-4000-8000-${String(++this.#sessionCount).padStart(12, '0')}`;
    return code === 'UNKNOWN_COMMAND' ? { client, seq: 1 } : { session, seq: 1 };
  }

  /** Writes under `identity` or a new session, and returns a function that appends the same write to the log again. */
  async retryable(write: Json, identity?: Json): Promise<() => Promise<void>> {
    const request = { ...write, ...(identity ?? (await this.session())) };
    const { index: _index, term: _term, ...reply } = await this.write(request);
    this.retries.push({ request, reply });
    return async () => {
      const before = await this.cluster.converge();
      await this.write(request);
      assert.ok((await this.cluster.converge()) > before, 'The retry did not reach the log.');
    };
  }

  async snapshot(id: number): Promise<void> {
    await this.cluster.converge();
    await this.cluster.node(id).snapshot();
  }

  /** Stops a node for the rest of the workload, so that its log lacks all later entries. */
  async leaveBehind(id: number): Promise<void> {
    await this.cluster.converge();
    await this.cluster.node(id).stop();
  }
}

/** n1 and n2 have snapshots at different indexes, each between a write and its retry. n3 replays the whole log. */
async function retriedWrites(load: Workload): Promise<void> {
  const writeAll = async (prefix: string) => {
    const retries = [
      await load.retryable({ command: 'incr', key: `${prefix}:counter`, by: 10 }),
      await load.retryable({ command: 'set', key: `${prefix}:set`, value: 'first' }),
      await load.retryable({ command: 'delete', key: `${prefix}:deleted` }),
      await load.retryable({ command: 'bulk_set', items: [[`${prefix}:bulk`, 'first']] }),
      await load.retryable({ command: 'txn', ...branches([{ command: 'incr', key: `${prefix}:txn` }]) }),
    ];
    for (const name of ['set', 'deleted', 'bulk']) await load.set(`${prefix}:${name}`, 'later');
    return async () => {
      for (const retry of retries) await retry();
    };
  };
  await (await writeAll('before-snapshots'))();
  const acrossBoth = await writeAll('across-both-snapshots');
  await load.snapshot(1);
  const acrossSecond = await writeAll('across-second-snapshot');
  await load.snapshot(2);
  await acrossBoth();
  await acrossSecond();
  await (await writeAll('after-snapshots'))();

  const session = await load.session();
  for (const seq of [1, 2, 2, 3, 1, 5, 4, 5]) {
    await load.cluster.request({ command: 'incr', key: 'sequence', by: 10 ** seq, ...session, seq });
  }
}

function branches(onSuccess: Json[], onFailure: Json[] = []): Json {
  // biome-ignore lint/suspicious/noThenProperty: the protocol names the field.
  return { then: onSuccess, else: onFailure };
}

/** Each key records the branch that a comparison took. n1 has a snapshot in the middle; n3 has none of the entries. */
async function conditionalTransactions(load: Workload): Promise<void> {
  await load.set('text', '10');
  await load.set('number', 10);
  await load.leaveBehind(3);
  const compareAll = async (prefix: string) => {
    for (const key of ['text', 'number']) {
      for (const [op, value] of [
        ['=', 10],
        ['!=', 10],
        ['>', 9],
        ['<', 9],
        ['=', '10'],
      ]) {
        for (const mode of ['session', 'no session']) {
          const result = `${prefix}: ${key} ${op} ${JSON.stringify(value)}, ${mode}`;
          const record = (branch: string) => [{ command: 'set', key: result, value: branch }];
          await load.write({
            command: 'txn',
            compare: [{ key, op, value }],
            ...branches(record('then'), record('else')),
            ...(mode === 'session' ? await load.session() : {}),
          });
        }
      }
    }
  };
  await compareAll('before snapshot');
  await load.snapshot(1);
  await compareAll('after snapshot');
}

/** Loads JSON with its own spelling, and records which comparisons matched it. n3 has none of the entries. */
async function loadedJson(load: Workload): Promise<void> {
  const spellings = [
    '10',
    '10.0',
    '1e1',
    '{"price":10}',
    '{"price":10.0}',
    '[0.1]',
    '[0.10000000000000000001]',
  ];
  await load.set('loaded 0', 'replaced');
  await load.leaveBehind(3);
  const items = spellings.map((value, position) => ({ key: `loaded ${position}`, value, encoding: 'json' }));
  await load.write({ command: 'bulk_load', items: [...items, { key: 'expired', value: 1, expires_at: 1 }] });
  await load.snapshot(1);
  for (const { key, value: stored } of items) {
    for (const value of spellings) {
      const name = `${stored} and ${value}`;
      const record = (branch: string) => [{ command: 'set', key: `condition on ${name}`, value: branch }];
      const compare = [{ key, value, encoding: 'json' }];
      await load.write({ command: 'txn', compare, ...branches(record('then'), record('else')) });
      await load.set(`cas of ${name}`, stored, { encoding: 'json' });
      await load.write({
        command: 'cas',
        key: `cas of ${name}`,
        expected: value,
        expected_encoding: 'json',
        value: '"swapped"',
        encoding: 'json',
      });
    }
  }
}

/** Swaps JSON and text with `keep_json`. n3 has none of the entries. */
async function keptJson(load: Workload): Promise<void> {
  await load.set('number', 5);
  await load.set('text', '5');
  await load.leaveBehind(3);
  await load.snapshot(1);
  for (const key of ['number', 'text'])
    await load.write({ command: 'cas', key, expected: '5', value: '6', or_json: true, keep_json: true });
}

/** Writes that one release accepts and another rejects. n1 has a snapshot in the middle; n3 has none of the entries. */
async function largeValues(load: Workload): Promise<void> {
  await load.set('large', 'a'.repeat(3 * MIB));
  await load.leaveBehind(3);
  const reads = Array.from({ length: 11 }, () => ({ command: 'get', key: 'large' }));
  const writeAndRead = (key: string, session: Json = {}) =>
    load.cluster.request({
      command: 'txn',
      ...branches([{ command: 'set', key, value: 'written' }, ...reads]),
      ...session,
    });
  await load.set('appended', 'b'.repeat(8 * MIB - 4));
  await load.redis('APPEND', 'appended', 'fits');
  await load.snapshot(1);
  await load.redis('APPEND', 'appended', 'past 8 MiB');
  await writeAndRead('txn that reads 33 MiB, no session');
  await writeAndRead('txn that reads 33 MiB, session', await load.session());
}

/** Every kind of value and TTL, in a snapshot on n2 and in the log. All nodes are then killed. */
async function valuesAndTtls(load: Workload): Promise<void> {
  const writeAll = async (prefix: string) => {
    await load.set(`${prefix}:text`, 'grüße ✓');
    await load.set(`${prefix}:json`, { list: [1, 2.5, null, true] });
    await load.set(`${prefix}:bytes`, '/wD+', { encoding: 'base64' });
    await load.set(Buffer.from(`\xff${prefix}`, 'latin1').toString('base64'), 1, { key_encoding: 'base64' });
    await load.write({ command: 'cas', key: `${prefix}:text`, expected: 'grüße ✓', value: 'swapped ✓' });
    await load.write({ command: 'cas', key: `${prefix}:text`, expected: 'other', value: 'not swapped' });
    await load.set(`${prefix}:text`, 'not written', { only_if: 'absent' });
    await load.set(`${prefix}:absolute-ttl`, 1, { expires_at: YEAR_2200 });
    await load.set(`${prefix}:absolute-ttl`, 2, { keep_ttl: true });
    await load.set(`${prefix}:relative-ttl`, 1, { ttl_ms: CENTURY_MS });
    await load.set(`${prefix}:persisted`, 1, { ttl_ms: CENTURY_MS });
    await load.write({ command: 'persist', key: `${prefix}:persisted` });
    await load.set(`${prefix}:expired-in-the-past`, 1);
    await load.write({ command: 'expire', key: `${prefix}:expired-in-the-past`, expires_at: 1000 });
    for (const key of [`${prefix}:expired`, `${prefix}:expired-then-incremented`]) {
      await load.set(key, 100, { ttl_ms: 50 });
      while ((await load.write({ command: 'get', key })).value !== null);
    }
    await load.write({ command: 'incr', key: `${prefix}:expired-then-incremented` });
    await load.redis('MSET', `${prefix}:redis-a`, '1', `${prefix}:redis-b`, 'b');
    await load.redis('INCRBYFLOAT', `${prefix}:redis-a`, '0.25');
    await load.redis('APPEND', `${prefix}:redis-b`, 'c');
    await load.redis('RENAME', `${prefix}:redis-b`, `${prefix}:redis-c`);
    await load.redis('PEXPIREAT', `${prefix}:redis-c`, String(YEAR_2200));
  };
  await writeAll('before-snapshot');
  await load.snapshot(2);
  await writeAll('after-snapshot');
}

/** n4 replaces n3. n1 has a snapshot from before the replacement, and n2 has one from after it. */
async function membershipChange(load: Workload): Promise<void> {
  const retry = await load.retryable({ command: 'incr', key: 'counter' });
  await load.cluster.start([4]);
  const { client, peer } = load.cluster.addresses(4);
  await load.write({ command: 'member_add', node_id: 4, client_address: client, peer_address: peer });
  await load.set('with-learner', true);
  await load.snapshot(1);
  await load.write({ command: 'member_replace', node_id: 3, by: 4 });
  await load.cluster.node(3).stop();
  load.members = [1, 2, 4];
  await load.set('after-replacement', true);
  await load.snapshot(2);
  await retry();
  await load.set('after-snapshots', true);
}

/**
 * Continues a cluster of d06619e whose n3 lacks most entries, so n3 receives and stores them as legacy proposals
 * (version 8). Then writes with client IDs (version 6), which n1 also stores in a snapshot (keyspace version 5).
 */
async function upgradedWithClientIds(load: Workload): Promise<void> {
  await load.cluster.converge();
  const increment = (digit: number) =>
    load.retryable(
      { command: 'incr', key: 'counter' },
      { client: `${digit}0000000-0000-4000-8000-000000000000`, seq: 1 },
    );
  const retryAcrossSnapshot = await increment(1);
  await load.snapshot(1);
  await retryAcrossSnapshot();
  await (await increment(2))();
}

/** A follower whose disk is full votes for a new leader and is killed, so its log lacks that term and vote. */
async function voteOnFullDisk(load: Workload): Promise<void> {
  const { cluster } = load;
  await load.set('before-full-disk', true);
  await cluster.converge();
  const leader = await cluster.leader();
  const [voter, successor] = cluster.running.filter((node) => node !== leader);
  assert.ok(voter && successor);
  await voter.fillDisk();
  // This entry blocks the voter's log and changes no key.
  await load.write({ command: 'delete', key: 'absent' });
  // Until then the voter may campaign, and its own vote would wait for disk space.
  await voter.waitFor('reports its full disk', () => voter.status?.alarms.includes('noSpace') === true);
  await leader.stop('SIGKILL');
  await voter.waitFor('follows the new leader', () => voter.status?.raft.leaderId === successor.id);
  assert.ok(voter.status);
  load.vote = { nodeId: voter.id, currentTerm: voter.status.raft.currentTerm, votedFor: successor.id };
  await voter.stop('SIGKILL');
  await leader.start();
}

export interface Scenario {
  run(load: Workload): Promise<void>;
  signal?: 'SIGKILL';
  /** The fixture whose data directories the scenario starts with. */
  startsFrom?: string;
  /** The first release that can run the scenario. */
  since?: string;
}

export const SCENARIOS: Record<string, Scenario> = {
  'retried-writes': { run: retriedWrites },
  'conditional-transactions': { run: conditionalTransactions },
  'large-values': { run: largeValues },
  'values-and-ttls': { run: valuesAndTtls, signal: 'SIGKILL' },
  'membership-change': { run: membershipChange },
  'upgraded-with-client-ids': {
    run: upgradedWithClientIds,
    startsFrom: 'd06619e4/conditional-transactions',
    since: '46856717',
  },
  'vote-on-full-disk': { run: voteOnFullDisk, since: 'c6bcb8ed' },
  'loaded-json': { run: loadedJson, since: '36484cd3' },
  'kept-json': { run: keptJson, since: '325dbe6f' },
};
