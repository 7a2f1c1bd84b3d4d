// Checks faults that come from outside: from the panel's window, the console or a parent process.
import * as z from 'zod';
import {
  DISK_EFFECTS,
  DISK_ERROR_CODES,
  DISK_OPERATIONS,
  type DiskEffect,
  type DiskFault,
  LINK_EFFECTS,
  type LinkEffect,
  type LinkFault,
} from './faults.ts';

export const faultId = z.string().min(1).max(100);

/** Of an effect with the largest figures that it takes: all its fields but the kind are such figures. */
function upTo<Effect extends DiskEffect | LinkEffect>({ kind, ...figures }: Effect): z.ZodType<Effect> {
  const fields = Object.entries(figures as Record<string, number>).map(([name, largest]) => [
    name,
    z.number().min(0).max(largest),
  ]);
  const schema: z.ZodType = z.strictObject({ kind: z.literal(kind), ...Object.fromEntries(fields) });
  return schema as z.ZodType<Effect>;
}

const { error: _, ...diskEffects } = DISK_EFFECTS;
const diskEffect = z.union([
  z.strictObject({ kind: z.literal('error'), code: z.enum(DISK_ERROR_CODES) }),
  ...Object.values(diskEffects).map(({ figure, of }) => upTo(of(figure?.max ?? 0))),
]);

const linkEffect = z.union(
  Object.values(LINK_EFFECTS).map(({ figures, of }) => upTo(of(...figures.map(({ max }) => max)))),
);

export const diskFault = z.strictObject({
  id: faultId,
  operations: z.array(z.enum(DISK_OPERATIONS)).min(1).max(20),
  effect: diskEffect,
  pathContains: z.string().max(1000).optional(),
  countMax: z.int().min(1).optional(),
  probability: z.number().min(0).max(1).optional(),
  actionId: z.int().optional(),
}) satisfies z.ZodType<DiskFault>;

export const linkFault = z.strictObject({
  id: faultId,
  peer: z.int().min(1).max(1_000_000),
  direction: z.enum(['inbound', 'outbound', 'both']),
  effect: linkEffect,
  actionId: z.int().optional(),
}) satisfies z.ZodType<LinkFault>;
