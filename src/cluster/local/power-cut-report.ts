// Reads the report that a node logs as its last line when its power is cut.

import * as z from 'zod';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import type { PowerCutLoss } from '../../../engine/protocol/control/process-view.ts';
import { lastErrorLine } from './exit-reason.ts';

const report = z.object({
  bytesLost: z.number(),
  namesLost: z.array(z.string()),
  lastIndex: z.number(),
  syncedIndex: z.number(),
});

/** Returns null if the output has no report. */
export function powerCutLoss(errorTail: string): PowerCutLoss | null {
  const line = lastErrorLine(errorTail);
  const { data } = report.safeParse(parseJson(line.slice(line.indexOf('{'))));
  if (data === undefined) return null;
  const { bytesLost, namesLost, lastIndex, syncedIndex } = data;
  const isLossless = bytesLost === 0 && namesLost.length === 0 && syncedIndex >= lastIndex;
  return { lastIndex, bytes: bytesLost, isLossless };
}
