// Finds the apply that the tester's message refers to.
import type { Run } from './run.ts';

export type Apply = Run['applies'][number];

export type RejectedApply = { apply: Apply } & (
  | { kind: 'conflict'; other: Apply }
  | { kind: 'order'; expected: number | undefined }
  | { kind: 'snapshot' }
);

/** The tester exits within this time after it receives a snapshot that it cannot read. */
const EXIT_MS = 100;
const CONFLICT = /commit index=(\d+) server=(\d+)|committed values .*?index (\d+)/;
const ORDER = /server (\d+) apply out of order(?:, expected index (\d+), got)? (-?\d+)/;
const SNAPSHOT = /server (\d+) snapshot doesn't match/;

/** Returns null unless the recording has the apply. */
export function findRejectedApply(run: Run, message: string): RejectedApply | null {
  const appliesOf = (server: string) => {
    const name = run.nodes.includes(`S${server}`) ? `S${server}` : run.nodes[Number(server)];
    return run.applies.filter(({ node }) => node === name);
  };
  const conflict = CONFLICT.exec(message);
  if (conflict !== null) {
    const isEntry = ({ index, command }: Apply) =>
      command !== undefined && index === Number(conflict[1] ?? conflict[3]);
    const apply = (conflict[2] === undefined ? run.applies : appliesOf(conflict[2])).findLast(isEntry);
    const other = run.applies.find((entry) => isEntry(entry) && entry.command !== apply?.command);
    return apply && other ? { kind: 'conflict', apply, other } : null;
  }
  const [, server, expected, got] = ORDER.exec(message) ?? [];
  if (server !== undefined) {
    const apply = appliesOf(server).findLast(({ index, isSnapshot }) => !isSnapshot && index === Number(got));
    return apply ? { kind: 'order', apply, expected: expected ? Number(expected) : undefined } : null;
  }
  const owner = SNAPSHOT.exec(message)?.[1];
  const apply = owner === undefined ? undefined : appliesOf(owner).findLast(({ isSnapshot }) => isSnapshot);
  return apply ? { kind: 'snapshot', apply } : null;
}

/** Returns the snapshots that the tester may have been reading at the time `end`. */
export function lastSnapshots(run: Run, end: number): Apply[] {
  return run.nodes
    .flatMap((name) => run.applies.findLast(({ node }) => node === name) ?? [])
    .filter(({ isSnapshot, t }) => isSnapshot && end - t <= EXIT_MS)
    .sort((a, b) => b.line - a.line);
}

/** Returns the index that Start gave the applied command, if Start never gave it the index of the apply. */
export function misplacedFrom(run: Run, { index, command }: Apply): number | undefined {
  if (command === undefined) return undefined;
  const starts = run.starts.filter((start) => start.isLeader && start.command === command);
  return starts.some((start) => start.index === index) ? undefined : starts.at(-1)?.index;
}
