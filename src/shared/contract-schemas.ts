// Checks the arguments of all calls from the window, before the host uses them.

import * as z from 'zod';
import { ENTRIES_READ_MAX } from '../../engine/protocol/control/entry-view.ts';
import { PACE_MAX } from '../../engine/protocol/control/pace.ts';
import { DEFAULT_RULES, EDITABLE_RULES, SWITCHES } from '../../engine/protocol/control/stepping.ts';
import { commandSchema } from './console/command-schema.ts';
import { nodeId } from './console/commands/field-schemas.ts';
import { type CallArgument, type CallChannel, KEPT_WORK_MAX } from './contract.ts';
import { KEYS_PAGE_MAX } from './key-view.ts';
import { choiceSchema, LINK_CHARACTERS_MAX } from './link-format.ts';
import { SEARCH_SEED_MAX } from './what-if/report.ts';

/** Milliseconds since 1970. */
const moment = z.number().min(0);
const entryIndex = z
  .int()
  .min(1)
  .max(2 ** 48);
const nothing = z.undefined();

/** The longest line of the console. A value of the largest size fits. */
export const CONSOLE_LINE_CHARACTERS_MAX = 16 * 1024 * 1024;

/** A call may change a cluster of somebody else only with it. */
const permitted = z.string().max(100).optional();
const confirmed = z.boolean().optional();
const sentence = z.string().max(1000);
const shownWarning = z
  .strictObject({
    title: sentence,
    description: sentence,
    details: z.array(sentence).max(10),
    confirm: sentence,
  })
  .optional();
const path = z.string().min(1).max(4096).optional();
const secret = z.string().max(10_000).optional();

const pace = z.int().min(1).max(PACE_MAX);
const kept = z.array(z.string()).max(KEPT_WORK_MAX);
const lessonOptions = {
  work: z.string().optional(),
  kept: kept.optional(),
  page: z.string().optional(),
  isReload: z.boolean().optional(),
  pace: pace.optional(),
  step: z.int().min(1).optional(),
  replace: z.boolean().optional(),
};
/** One character a byte. How long keys may be is for the nodes to say. */
const byteString = z
  .string()
  .max(CONSOLE_LINE_CHARACTERS_MAX)
  .regex(/^[\0-\xff]*$/, 'every character must be a byte');
const revision = z.int().min(0);
const keysBatch = { filter: z.string().max(100_000), after: byteString.nullable() };

const transferId = z.string().regex(/^[a-z0-9-]{1,60}$/);
const filePiece = z.strictObject({
  id: transferId,
  text: z.string().max(CONSOLE_LINE_CHARACTERS_MAX).nullable(),
});

const restorePoint = z.strictObject({ done: z.int().min(0), began: z.int().min(0) });

const DISK_RECORDS_MAX = 1000;
const place = z.object({
  file: z.string().regex(/^\w[\w.-]{0,254}$/, 'must be the name of a file in the data directory'),
  offsetBytes: z.int().min(0),
});
const anchor = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('newest'), foldsBatches: z.boolean().optional() }),
  z.strictObject({ kind: z.enum(['before', 'from', 'around']), place }),
  z.strictObject({ kind: z.literal('index'), index: entryIndex }),
  z.strictObject({ kind: z.literal('key'), key: z.string().min(1).max(CONSOLE_LINE_CHARACTERS_MAX) }),
]);

/** The schema of each channel's argument. */
export const CALL_SCHEMAS: { readonly [C in CallChannel]: z.ZodType<CallArgument<C>> } = {
  'app:info': nothing,
  'cluster:view': nothing,
  'node:entries': z.strictObject({ nodeId, from: entryIndex, count: z.int().min(1).max(ENTRIES_READ_MAX) }),
  'disk:page': z.strictObject({ nodeId, anchor, limit: z.int().min(1).max(DISK_RECORDS_MAX) }),
  'disk:record': z.strictObject({ nodeId, place }),
  'disk:recovery': z.strictObject({ nodeId }),
  'durability:start': nothing,
  'durability:progress': nothing,
  'durability:cancel': nothing,
  'node:lead': z.strictObject({ nodeId, probeKey: z.string().min(1).max(1000).nullable(), permitted }),
  'cluster:attach': z
    .strictObject({
      target: z.string().max(10_000),
      ...{ ca: path, certificate: path, key: path, user: secret, password: secret },
    })
    .optional(),
  'cluster:detach': nothing,
  'sandbox:load': z.strictObject({
    link: z.string().max(LINK_CHARACTERS_MAX),
    position: z.int().min(0).optional(),
  }),
  'sandbox:progress': nothing,
  'sandbox:cancel': nothing,
  'whatIf:search': z.strictObject({
    rules: z
      .partialRecord(z.enum(SWITCHES), z.boolean())
      .transform((rules) => ({ ...DEFAULT_RULES, ...rules })),
    edits: z.partialRecord(z.enum(EDITABLE_RULES), z.string().max(LINK_CHARACTERS_MAX)),
    seed: z.int().min(0).max(SEARCH_SEED_MAX).optional(),
  }),
  'whatIf:progress': nothing,
  'whatIf:cancel': nothing,
  'link:create': nothing,
  command: z.strictObject({ command: commandSchema, permitted, confirmed, shownWarning }),
  'console:execute': z.strictObject({
    line: z.string().max(CONSOLE_LINE_CHARACTERS_MAX),
    permitted,
    confirmed,
    shownWarning,
  }),
  'console:watches': nothing,
  'keys:list': z.strictObject({ ...keysBatch, limit: z.int().min(1).max(KEYS_PAGE_MAX) }),
  'keys:read': z.strictObject({ key: byteString, nodeId: nodeId.nullable() }),
  'keys:copies': z.strictObject({ key: byteString.nullable() }),
  'keys:write': z.strictObject({
    key: byteString,
    value: z.strictObject({ bytes: byteString, isJson: z.boolean() }).nullable().optional(),
    revision: revision.nullable(),
    ttlMs: z.int().positive().nullable().optional(),
    permitted,
  }),
  'keys:count': z.strictObject(keysBatch),
  'keys:delete': z.strictObject({ ...keysBatch, revision, permitted }),
  'backup:next': z.strictObject({ id: transferId }),
  'restore:check': filePiece,
  'restore:write': filePiece.extend({
    permitted,
    checkId: transferId.optional(),
    from: restorePoint.nullable(),
  }),
  'lesson:list': nothing,
  'lesson:texts': nothing,
  'lesson:start': z.union([
    z.strictObject({ name: z.string().regex(/^[a-z0-9-]{1,60}$/), ...lessonOptions }),
    z.strictObject({
      text: z.string(),
      fileName: z.string().optional(),
      onOwnCluster: z.boolean().optional(),
      ...lessonOptions,
    }),
  ]),
  'lesson:next': z.strictObject({ choice: choiceSchema.or(z.literal('skip')).optional() }),
  'lesson:back': z.strictObject({ step: z.int().min(1) }).optional(),
  'lesson:summary': nothing,
  'lesson:restart': z.strictObject({ onOwnCluster: z.literal(true) }).optional(),
  'lesson:return': nothing,
  'lesson:hint': nothing,
  'lesson:solve': nothing,
  'lesson:resolve': z.strictObject({ choice: z.enum(['retry', 'skip']) }),
  'lesson:draft': nothing,
  'lesson:work': z.strictObject({ kept }).optional(),
  'lesson:adopt': z.strictObject({ offer: z.int().min(0).nullable() }),
  'lesson:stop': nothing,
  'autoplay:state': nothing,
  'autoplay:pause': nothing,
  'autoplay:exit': nothing,
  'window:visible': z.strictObject({ windowId: z.string().max(100), isVisible: z.boolean() }),
  'requests:changes': z.strictObject({ since: z.number().int().min(0) }),
  'tape:outline': nothing,
  'tape:chunk': z.strictObject({ at: moment }),
};

/** Parses `argument` for `channel`, or throws an Error whose message names the field and what is wrong with it. */
export function parseCallArgument<C extends CallChannel>(channel: C, argument: unknown): CallArgument<C> {
  // Over the WebSocket, which carries JSON, undefined arrives as null.
  const parsed = CALL_SCHEMAS[channel].safeParse(argument === null ? undefined : argument);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => {
    const path = issue.path.join('.');
    return path === '' ? issue.message : `${path}: ${issue.message}`;
  });
  throw new Error(`Invalid argument for ${channel}: ${problems.join('; ')}`);
}
