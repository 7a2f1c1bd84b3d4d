// The state of the console: its entries, its history and the line that is being typed.
import type { StoreApi } from 'zustand/vanilla';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import { HISTORY_LINE_CHARS_MAX, HISTORY_MAX } from '../model/console/console-history.ts';
import type { StateDefinition } from './stores.ts';

export const CONSOLE_ENTRIES_MAX = 400;
export const WATCH_LINES_MAX = 1000;

export interface ConsoleEntry {
  id: number;
  line: string;
  /** Null while the answer is under way. */
  reply: ConsoleReply | null;
  /** Of a watch: what it has seen, the newest last, bounded by WATCH_LINES_MAX. */
  watched: readonly ConsoleLine[];
  /** Lines that are not kept any more. */
  forgotten: number;
  /** Omits the entry from the prompt, because the control that sent it shows the result. */
  isQuiet?: boolean;
}

interface ConsoleState {
  consoleEntries: readonly ConsoleEntry[];
  consoleLines: readonly string[];
  /** The line being written; kept while another tab is open. */
  consoleText: string;
  /** Lines that wait for their turn, as after a paste. */
  waitingLines: number;
}

export type ConsoleStore = StoreApi<ConsoleState>;

export const CONSOLE_STATE: StateDefinition<ConsoleState> = {
  initial: { consoleEntries: [], consoleLines: [], consoleText: '', waitingLines: 0 },
  remembered: { consoleLines: { name: 'console-history', parse: linesIn } },
};

function linesIn(value: unknown): readonly string[] | null {
  if (!Array.isArray(value)) return null;
  const isKept = (line: unknown): line is string =>
    typeof line === 'string' && line.length <= HISTORY_LINE_CHARS_MAX;
  return value.filter(isKept).slice(-HISTORY_MAX);
}
