// Validates the commands that the window's controls send. Key commands and queries arrive only as console lines.

import * as z from 'zod';
import { diskFault, faultId, linkFault } from '../../../engine/protocol/control/fault-schemas.ts';
import { KILL_POINTS } from '../../../engine/protocol/control/kill-point.ts';
import { MESSAGE_TYPES } from '../../../engine/protocol/control/message-choice.ts';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import { HOLDABLE_TYPES, hasSwitch } from '../../../engine/protocol/control/stepping.ts';
import { ROUNDS_MAX } from '../failover-experiment.ts';
import type { ConsoleCommand } from './command.ts';
import { ENTRIES_MAX, LAST_TERM_MAX, TERM_MAX } from './commands/logs.ts';
import { MOVES_MAX, SANDBOX_NODES, SANDBOX_RULES } from './sandbox-limits.ts';

export const nodeId = z.int().min(1).max(1_000_000);
const positive = z.int().min(1);
const flag = z.boolean().optional();
const target = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('node'), nodeId }),
  z.strictObject({ kind: z.enum(['leader', 'follower']) }),
]);
const message = z.union([
  z.strictObject({ id: positive }),
  z.strictObject({
    from: nodeId,
    to: nodeId,
    messageType: z.enum(MESSAGE_TYPES).optional(),
    position: positive.optional(),
  }),
]);

function of<const Type extends string, Fields extends z.ZodRawShape>(types: Type[], fields: Fields) {
  return z.strictObject({ type: z.literal(types), ...fields });
}

/** Built at its first use, because the launch does not need it. */
export const commandSchema: z.ZodType<ConsoleCommand> = z.lazy(() =>
  z.discriminatedUnion('type', [
    of(['killLeader', 'killLeaderStop', 'dismiss', 'repair', 'loadDemo', 'loadStop'], {}),
    of(['killLeaderRepeat'], { rounds: positive.max(ROUNDS_MAX) }),
    of(['settle', 'sandboxReset', 'sandboxClose'], {}),
    of(['undo', 'redo'], { moves: positive.max(MOVES_MAX).optional() }),
    of(['jump'], { move: z.int().min(0).max(MOVES_MAX) }),
    of(['kill'], { target: target.nullable() }),
    of(['killAt'], {
      point: z.enum(KILL_POINTS),
      key: z.string().nullable(),
      prefix: z.string().optional(),
      nth: positive.optional(),
    }),
    of(['pause', 'resume', 'stop', 'campaign', 'wipe', 'timeout'], { target }),
    of(['snapshot'], { target, compact: flag }),
    of(['restart'], { target, ifDown: flag }),
    of(['stepDown'], { target, successor: nodeId.nullable() }),
    of(['powerCut'], { target: target.nullable(), seed: z.uint32().nullable(), discard: flag }),
    of(['corrupt'], { target, index: positive.nullable() }),
    of(['fault'], { target: target.nullable(), fault: diskFault }),
    of(['faultClear'], { target: target.nullable(), faultId: faultId.optional(), diskOnly: flag }),
    of(['partition'], { groups: z.array(z.array(target).min(1).max(100)).min(1).max(100), replace: flag }),
    of(['link'], {
      from: target,
      to: target,
      direction: z.enum(['outbound', 'both']),
      effect: linkFault.shape.effect,
    }),
    of(['healLinks'], { links: z.union([z.enum(['all', 'cuts']), z.tuple([target, target])]) }),
    of(['heal'], { repair: flag }),
    of(['reset'], { keep: flag }),
    of(['pace'], { factor: positive.max(PACE_MAX) }),
    of(['timing'], {
      settings: z.strictObject({
        electionTimeoutMs: z.tuple([positive, positive]).exactOptional(),
        heartbeatIntervalMs: positive.exactOptional(),
        preVote: z.boolean().exactOptional(),
        fastDetection: z.boolean().exactOptional(),
      }),
      pace: positive.max(PACE_MAX).optional(),
    }),
    of(['load'], {
      ratePerSecond: z.number().min(0).max(1_000_000),
      valueBytes: z.int().min(0).max(1_048_576),
      clients: positive.max(1000),
      writeRatio: z.number().min(0).max(1),
    }),
    of(['memberAdd'], { nodeId: nodeId.nullable() }),
    of(['memberPromote'], { nodeId }),
    of(['memberRemove'], { target, folder: z.enum(['setAside', 'delete']) }),
    of(['memberReplace'], { target, by: nodeId }),
    of(['step'], { isOn: z.boolean() }),
    of(['deliver', 'drop'], { messages: message.or(z.literal('all')) }),
    of(['duplicate'], { message }),
    of(['hold'], {
      next: z.strictObject({ from: target, to: target, type: z.enum(HOLDABLE_TYPES) }).nullable(),
    }),
    of(['rule'], {
      rule: z.enum(SANDBOX_RULES),
      isOn: z.boolean(),
      expression: z.string().exactOptional(),
    })
      .refine(({ isOn, expression }) => isOn || expression === undefined, 'An edited rule must be on')
      .refine(({ rule, isOn }) => isOn || hasSwitch(rule), 'This rule cannot be turned off'),
    of(['logs'], {
      logs: z
        .array(z.array(positive.max(TERM_MAX)).max(ENTRIES_MAX))
        .min(SANDBOX_NODES.min)
        .max(SANDBOX_NODES.max),
      lastTerm: positive.max(LAST_TERM_MAX).nullable(),
      mayDiscard: z.boolean().exactOptional(),
    }),
    of(['retry'], { target: target.nullable() }),
    of(['play'], { moves: positive.max(MOVES_MAX) }),
    of(['sandboxOpen'], { nodes: z.int().min(SANDBOX_NODES.min).max(SANDBOX_NODES.max) }),
  ]),
);
