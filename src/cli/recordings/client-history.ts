// Reads and checks what clients saw, from a file of their calls and replies or from a tape.
import type { CheckOptions } from '../../../engine/analysis/checks/linearizability/check.ts';
import { type CheckedText, checkParsed } from '../../../engine/analysis/checks/linearizability/check-text.ts';
import { parseHistory } from '../../../engine/analysis/checks/linearizability/parse-history.ts';
import {
  type ClientHistory,
  clientHistory,
  HAS_GAPS,
} from '../../../engine/analysis/checks/recording/clients.ts';
import { TapeError } from '../../../engine/analysis/recording/parse-line.ts';
import { type NumberedLine, TapeParser } from '../../../engine/analysis/recording/reader.ts';

/** `rows`: of the file, as `readLines` gives them. */
export async function readHistory(rows: AsyncGenerator<string, void>): Promise<ClientHistory> {
  const { value: first } = await rows.next();
  if (first !== undefined && beginsTape(first)) return readTapeHistory(first, rows);
  const all = [first ?? ''];
  for await (const row of rows) all.push(row);
  return { parsed: parseHistory(all.join('\n')), hasGaps: false };
}

export function checkClients({ parsed, hasGaps }: ClientHistory, options: CheckOptions = {}): CheckedText {
  const checked = checkParsed(parsed, options);
  if (!hasGaps || checked.result === 'ok' || checked.result === 'undecided') return checked;
  return { result: 'undecided', exitCode: 2, reason: HAS_GAPS, verdict: null, history: null, errors: [] };
}

function beginsTape(row: string): boolean {
  try {
    return JSON.parse(row).tape !== undefined;
  } catch {
    return false;
  }
}

async function readTapeHistory(header: string, rows: AsyncIterable<string>): Promise<ClientHistory> {
  const parser = new TapeParser();
  // Only lines about clients, and those that say that lines are missing.
  const lines: NumberedLine[] = [];
  try {
    parser.parse(header);
    for await (const row of rows) {
      const parsed = parser.parse(row);
      if (parsed?.line.process !== undefined || parsed?.line.dropped !== undefined) lines.push(parsed);
    }
  } catch (error) {
    if (!(error instanceof TapeError)) throw error;
    const { line, reason } = error;
    return { parsed: { ok: false, errors: [{ line, message: reason }], errorCount: 1 }, hasGaps: false };
  }
  return clientHistory(parser.tapeOf(lines));
}
