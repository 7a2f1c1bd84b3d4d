// The part of a failed wait in which the network did not change, and the leaders in it.
import type { FailedWait, Link, LinkResult, LinkStatus } from './diagnosis.ts';
import type { Evidence } from './evidence.ts';
import { type Call, connectedGroup, type Moment, type NodeMoment, type Run, type Topology } from './run.ts';

/** A step between connected nodes takes milliseconds. It counts as broken only after this time. */
export const STEP_MS = 1000;
/** Several election timeouts. */
export const ELECTION_MS = 2500;

/** The time in which one node led a term and no connected node had shown a later one. */
export interface Tenure {
  leader: string;
  term: number;
  first: Moment;
  /** Within the scene. `to` is before `from` if the tenure ended before the scene began. */
  from: number;
  to: number;
  /** Its AppendEntries and InstallSnapshot requests, also those outside the scene. */
  calls: Call[];
  /** The first sign of a later term, if that ended the tenure. */
  successor: LaterTerm | undefined;
}

interface LaterTerm extends NodeMoment {
  term: number;
  /** The node asked for votes. Otherwise it learned the term from another node. */
  isCampaign: boolean;
}

export interface Scene {
  run: Run;
  wait: FailedWait;
  from: number;
  to: number;
  /** When the network last changed before `to`. */
  changed: Topology;
  /** The largest set of running nodes that could reach each other. */
  group: readonly string[];
  /** Of the nodes in `group`, in order of their first requests. */
  tenures: readonly Tenure[];
}

export function sceneOf(run: Run, wait: FailedWait): Scene {
  const periods = run.topologies.map((changed, position) => ({
    changed,
    from: Math.max(wait.from, changed.t),
    to: run.topologies[position + 1]?.t ?? wait.to,
  }));
  const long = periods.filter(({ from, to }) => to - from >= STEP_MS);
  const withMajority = long.filter(
    ({ changed }) => connectedGroup(run.nodes, changed).length >= run.majority,
  );
  // Faults continue while clients wait, and a tester may stop its servers before the outcome is recorded.
  const period =
    wait.for === 'clients'
      ? (withMajority.toSorted((left, right) => left.to - left.from - (right.to - right.from)).at(-1) ??
        long.at(-1))
      : long.findLast(({ to }) => wait.to - to < STEP_MS / 4);
  const { changed, from, to } = period ?? (periods.at(-1) as (typeof periods)[number]);
  const group = connectedGroup(run.nodes, changed);
  return { run, wait, from, to, changed, group, tenures: tenuresOf(run, group, from, to) };
}

function tenuresOf(run: Run, group: readonly string[], from: number, to: number): Tenure[] {
  const tenures = new Map<string, Tenure>();
  const terms = risingTerms(run, group);
  for (const call of run.calls) {
    const { from: leader, term, sent } = call;
    if (call.type === 'RequestVote' || !group.includes(leader) || sent.t > to) continue;
    // A node that does not save its term can lead the same term again after a restart.
    const stop = run.stops.find(({ node, line }) => node === leader && line > sent.line);
    const key = `${term} ${stop?.line} ${leader}`;
    let tenure = tenures.get(key);
    if (tenure === undefined) {
      const later = terms.find((shown) => shown.term > term && shown.t <= to);
      const end = Math.min(to, later?.t ?? to, stop?.t ?? to);
      const successor = later?.t === end ? later : undefined;
      tenure = { leader, term, first: sent, from: Math.max(from, sent.t), to: end, calls: [], successor };
      tenures.set(key, tenure);
    }
    tenure.calls.push(call);
  }
  return [...tenures.values()];
}

/** Returns the moments at which the highest term among the nodes of `group` rose. */
function risingTerms({ calls, stops }: Run, group: readonly string[]): LaterTerm[] {
  const shown: LaterTerm[] = [];
  for (const { type, from, to, term, sent, answer, replied } of calls) {
    shown.push({ ...sent, node: from, term, isCampaign: type === 'RequestVote' });
    if (answer?.term === undefined) continue;
    shown.push({ line: answer.line, t: answer.t, node: to, term: answer.term, isCampaign: false });
    if (replied && answer.term > term)
      shown.push({ ...replied, node: from, term: answer.term, isCampaign: false });
  }
  // A node that does not save its term has a lower one after a restart.
  const restarts = new Map(stops.map(({ node, line }) => [node, line]));
  const rising: LaterTerm[] = [];
  for (const sign of shown.sort((left, right) => left.t - right.t || left.line - right.line)) {
    const isCurrent = group.includes(sign.node) && sign.line > (restarts.get(sign.node) ?? -1);
    if (isCurrent && sign.term > (rising.at(-1)?.term ?? -1)) rising.push(sign);
  }
  return rising;
}

/** The last of `moments` gives the time of the result. */
export function result(
  link: Link,
  status: LinkStatus,
  evidence: Evidence,
  moments: readonly (Moment | undefined)[],
  node?: string,
): LinkResult {
  const known = moments.filter((moment) => moment !== undefined);
  const witnesses = [...new Set(known.map(({ line }) => line))]
    .filter((line) => line > 0)
    .sort((a, b) => a - b);
  return { link, status, evidence, at: known.at(-1)?.t ?? 0, witnesses, ...(node !== undefined && { node }) };
}

/** Returns a moment without a line, for evidence that something did not happen. */
export function timeOnly(t: number): Moment {
  return { line: 0, t };
}

export function undecided(link: LinkResult): LinkResult {
  return link.status === 'broken' ? { ...link, status: 'undecided' } : link;
}
