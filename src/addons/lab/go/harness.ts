// Finds the course's test harness in the user's tree.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { LabError } from './lab-error.ts';

export interface Harness {
  /** The directories of the packages that the recorder extends. */
  labrpc: string;
  labgob: string;
  persisters: readonly string[];
  /** The directories that may contain a Raft and its tester. */
  rafts: readonly string[];
  /** The version in the `go` directive of go.mod. */
  goVersion: string | null;
}

function withAncestors(directory: string): string[] {
  const parent = dirname(directory);
  return parent === directory ? [directory] : [directory, ...withAncestors(parent)];
}

/** Searches upwards from `start`. Throws a LabError. */
export function findHarness(start: string): Harness {
  const ancestors = withAncestors(start);
  const module = ancestors.find((directory) => existsSync(join(directory, 'go.mod')));
  if (module === undefined) {
    const advice = existsSync(join(start, 'src', 'go.mod'))
      ? `Run the command in ${join(start, 'src')} or below.`
      : 'Run the command in the directory of your Raft, such as src/raft. A tree without go.mod needs one: ' +
        'run "go mod init 6.824" in src, and change imports such as "../labrpc" to "6.824/labrpc".';
    throw new LabError(`there is no go.mod in ${start} or above it. ${advice}`);
  }
  const root = [...ancestors.slice(0, ancestors.indexOf(module) + 1), join(module, 'src')].find((directory) =>
    existsSync(join(directory, 'labrpc')),
  );
  if (root === undefined)
    throw new LabError(
      `the Go module in ${module} has no labrpc directory, so it is not a lab of MIT 6.824 or 6.5840. ` +
        'Run the command in such a lab, or use --workload lin-kv for a Maelstrom node.',
    );
  const directoriesWith = (file: string): string[] =>
    readdirSync(root)
      .map((name) => join(root, name))
      .filter((directory) => existsSync(join(directory, file)));
  const persisters = directoriesWith('persister.go');
  const labgob = join(root, 'labgob');
  const missing = !existsSync(labgob)
    ? 'labgob directory'
    : persisters.length === 0 && 'raft/persister.go or tester1/persister.go';
  if (missing)
    throw new LabError(
      `the test harness in ${root} is not recognized: it has no ${missing}. Restore the course's files.`,
    );
  const goVersion = /^go\s+(\d[\d.]*)/m.exec(readFileSync(join(module, 'go.mod'), 'utf8'))?.[1] ?? null;
  return { labrpc: join(root, 'labrpc'), labgob, persisters, rafts: directoriesWith('raft.go'), goVersion };
}
