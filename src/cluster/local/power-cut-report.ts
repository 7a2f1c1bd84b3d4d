// Reads the report that a node logs as its last line when its power is cut.
import * as z from 'zod';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import { lastErrorLine } from './exit-reason.ts';

const report = z.object({
  bytesLost: z.number(),
  namesLost: z.array(z.string()),
  lastIndex: z.number(),
  syncedIndex: z.number(),
});

export interface PowerCutLoss {
  /** The node's last log index at the power cut, including entries that were only in memory. */
  lastIndex: number;
  /** The number of written bytes that were discarded. */
  bytes: number;
  /** Whether every entry had been synced and nothing on disk was discarded. */
  isLossless: boolean;
}

/** Returns null if the output has no report. */
export function powerCutLoss(errorTail: string): PowerCutLoss | null {
  const line = lastErrorLine(errorTail);
  const { data } = report.safeParse(parseJson(line.slice(line.indexOf('{'))));
  if (data === undefined) return null;
  const { bytesLost, namesLost, lastIndex, syncedIndex } = data;
  const isLossless = bytesLost === 0 && namesLost.length === 0 && syncedIndex >= lastIndex;
  return { lastIndex, bytes: bytesLost, isLossless };
}
