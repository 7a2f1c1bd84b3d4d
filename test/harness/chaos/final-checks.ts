// The checks at the end of a chaos run: whether the final state has every acknowledged write, whether all nodes have the same
// state, and whether all logs are undamaged. Each returns what it has found.
import { execFile } from 'node:child_process';
import type { HistoryEntry } from '../../../src/checkers/linearizability/history.ts';
import type { CounterChecker } from '../simulator/checkers/counters.ts';
import { judge } from './generation.ts';
import type { HistoryFile } from './history-file.ts';

export interface LostWrites {
  /** Keys whose calls are linearizable, but not together with a read of the final value. */
  lost: number;
  /** A sentence for each of the first few. */
  examples: string[];
  /** Generations for which the checker has given up. */
  undecided: number;
  keys: number;
}

const EXAMPLES_MAX = 5;

/** Makes a read of the final value for each key in the entries. */
export function finalReads(
  entries: readonly HistoryEntry[],
  { state, atMs }: { state: ReadonlyMap<string, string>; atMs: number },
): HistoryEntry[] {
  const keys = new Set<string>();
  for (const entry of entries)
    if (entry.type === 'invoke' && typeof entry.key === 'string') keys.add(entry.key);
  return [...keys].flatMap((key): HistoryEntry[] => {
    const process = `final/${key}`;
    const value = state.get(key) ?? null;
    return [
      { process, type: 'invoke', f: 'read', key, time: atMs },
      { process, type: 'ok', f: 'read', key, value, time: atMs + 0.001 },
    ];
  });
}

/** `state` is the result of a linearizable scan after the last call. Reads of it are added to the history file. */
export async function findLostWrites(
  history: HistoryFile,
  { state, atMs }: { state: ReadonlyMap<string, string>; atMs: number },
): Promise<LostWrites> {
  const found: LostWrites = { lost: 0, examples: [], undecided: 0, keys: 0 };
  const blocks: HistoryEntry[][] = [];
  for await (const { entries } of history.blocks()) {
    const reads = finalReads(entries, { state, atMs });
    found.keys += reads.length / 2;
    blocks.push(reads);
    const whole = judge([...entries, ...reads]);
    if (whole.result === 'undecided') found.undecided += 1;
    if (whole.result !== 'violation') continue;
    const before = new Set(judge(entries).keys);
    const lost = whole.keys.filter((key) => !before.has(key));
    found.lost += lost.length;
    if (lost.length > 0 && found.examples.length < EXAMPLES_MAX) found.examples.push(whole.reason);
  }
  for (const reads of blocks) history.append(0, reads);
  return found;
}

/** Returns what is wrong with the counters in the final state, or null. */
export function checkCounters(counters: CounterChecker, state: ReadonlyMap<string, string>): string | null {
  try {
    counters.finish((key) => Number(state.get(key) ?? 0));
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Returns a sentence about how two states differ, or null when they are equal. */
export function compareStates(
  first: { name: string; state: ReadonlyMap<string, string> },
  second: { name: string; state: ReadonlyMap<string, string> },
): string | null {
  const differing: string[] = [];
  for (const key of new Set([...first.state.keys(), ...second.state.keys()])) {
    if (first.state.get(key) !== second.state.get(key)) differing.push(key);
  }
  const [key] = differing;
  if (key === undefined) return null;
  const [a, b] = [first, second].map(
    ({ name, state }) => `${state.get(key)?.slice(0, 100) ?? 'nothing'} on ${name}`,
  );
  return `${differing.length} keys differ between ${first.name} and ${second.name}: ${key} is ${a} and ${b}`;
}

/** The members of the output of `quorumlab wal verify --json` that are used here. */
interface Verification {
  verdict?: unknown;
  missing?: unknown;
  lastIndex?: unknown;
  snapshots?: readonly { problem: string | null }[];
}

/**
 * Runs `quorumlab wal verify` on the folder of a stopped node. Returns what is wrong, or null. If the run has flipped a bit
 * in this log (`wasDamaged`), the damaged record may still be there, as long as a snapshot has replaced it.
 */
export function verifyLog(
  cli: string,
  folder: string,
  { wasDamaged, lastIndex }: { wasDamaged: boolean; lastIndex: number },
): Promise<string | null> {
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [cli, 'wal', 'verify', folder, '--json'],
      { maxBuffer: 64 * 1024 * 1024 },
      (error, stdout, stderr) => {
        // A request to stop, such as Ctrl-C, can reach the whole process group.
        if (error?.signal === 'SIGINT' || error?.signal === 'SIGTERM')
          return resolve(verifyLog(cli, folder, { wasDamaged, lastIndex }));
        try {
          const found = JSON.parse(stdout) as Verification;
          const isWhole =
            found.missing === null && (found.snapshots ?? []).every(({ problem }) => problem === null);
          const isSound = found.verdict === 'sound' || (wasDamaged && isWhole);
          if (!isSound) resolve(`${found.verdict}: ${stdout.slice(0, 500)}`);
          // It may be longer: when the leader stops, the next one appends an entry for its term.
          else if (Number(found.lastIndex) >= lastIndex) resolve(null);
          else resolve(`the log ends at index ${found.lastIndex}, but the cluster reached ${lastIndex}`);
        } catch {
          resolve(
            `the log cannot be read: ${stderr.slice(0, 500) || (error?.message ?? stdout.slice(0, 200))}`,
          );
        }
      },
    );
  });
}
