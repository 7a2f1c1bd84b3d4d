// Flips a bit of a record on disk. Runs the node's own program for it, which knows the format.
import * as z from 'zod';
import type { CorruptionRequest } from '../../../engine/protocol/control/corruption-request.ts';
import type { NodeLauncher } from './node-launcher.ts';

const corruptedRecord = z.object({
  file: z.string(),
  offsetBytes: z.int().min(0),
  bit: z.int().min(0).max(7),
  index: z.int().min(1),
  batchEnd: z.int().min(1),
  outlook: z.enum(['covered', 'torn']).optional(),
});

export type CorruptedRecord = z.infer<typeof corruptedRecord>;

export async function corruptRecord(
  launcher: NodeLauncher,
  request: CorruptionRequest,
): Promise<CorruptedRecord> {
  const output = await launcher.runTask(['--corrupt-record', JSON.stringify(request)]);
  return corruptedRecord.parse(JSON.parse(output));
}
