// The comparison of three ways to write the log, and its table in the window and in `quorumlab bench durability`.
import { groupDigits } from '../../engine/protocol/bytes/group-digits.ts';

/** The modes in the order in which they run, with their labels. */
export const DURABILITY_MODES = {
  each: 'One fsync for each write',
  group: 'Group commit',
  none: 'No fsync',
} as const;

export type DurabilityMode = keyof typeof DURABILITY_MODES;

export const DURABILITY_MODE_IDS = Object.keys(DURABILITY_MODES) as readonly DurabilityMode[];

/** The load of each mode. Each client waits for a reply before its next write. */
export const COMPARED_LOAD = { nodes: 3, clients: 64, addedSyncMs: 10, durationMs: 2500 } as const;

export interface ModeResult {
  mode: DurabilityMode;
  writesPerSecond: number;
  p99Ms: number;
  /** The number of writes that were acknowledged, each to its own key. */
  acknowledged: number;
  /** The number of these keys that were missing or had another value after the restart. */
  lost: number;
}

export type ComparisonStage = 'starting' | 'writing' | 'restarting' | 'reading';

export interface ComparisonProgress {
  /** The results of the finished modes. */
  results: readonly ModeResult[];
  /** The stage of the next mode, or null if the comparison has ended. */
  stage: ComparisonStage | null;
  /** Why the comparison has ended early. */
  failure?: string;
}

export const COMPARISON_METHOD = `${COMPARED_LOAD.clients} clients write to ${COMPARED_LOAD.nodes} temporary Quorumlab nodes, with ${COMPARED_LOAD.addedSyncMs} ms added to each fsync. Then a simulated power cut hits all nodes.`;

export const COMPARISON_COLUMNS = ['Mode', 'Writes/s', 'p99 latency', 'Acknowledged writes lost'] as const;

/** Returns the texts of the columns after the first. */
export function resultCells({
  writesPerSecond,
  p99Ms,
  acknowledged,
  lost,
}: ModeResult): [string, string, string] {
  return [
    groupDigits(Math.round(writesPerSecond)),
    `${groupDigits(Math.round(p99Ms))} ms`,
    `${groupDigits(lost)} of ${groupDigits(acknowledged)}`,
  ];
}
