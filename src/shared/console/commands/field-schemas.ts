// The schemas from which commands build their own. Definitions receive them as an argument, so that the CLI needs no Zod.

import * as z from 'zod';
import { diskFault, faultId, linkFault } from '../../../../engine/protocol/control/fault-schemas.ts';
import type { DiskFault } from '../../../../engine/protocol/control/faults.ts';
import type { NodeTarget } from '../node-target.ts';

export const nodeId = z.int().min(1).max(1_000_000);

const target: z.ZodType<NodeTarget> = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('node'), nodeId }),
  z.strictObject({ kind: z.enum(['leader', 'follower']) }),
]);

export const FIELD_SCHEMAS = {
  nodeId,
  target,
  faultId,
  diskFault: diskFault as z.ZodType<DiskFault>,
  linkEffect: linkFault.shape.effect,
  positive: z.int().min(1),
  flag: z.boolean().optional(),
  boolean: z.boolean,
  int: z.int,
  uint32: z.uint32,
  number: z.number,
  string: z.string,
  oneOf: z.enum,
  object: z.strictObject,
  tuple: z.tuple,
  list: <Item>(item: z.ZodType<Item>, min: number, max: number): z.ZodType<readonly Item[]> =>
    z.array(item).min(min).max(max),
};

export type FieldSchemas = typeof FIELD_SCHEMAS;
