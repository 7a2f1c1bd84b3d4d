// Finds the injected fault that cost a leader its place. Many do no harm, and are only there when something else happens.
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { endsOf, isCutPart, type LinkPart } from '../model/fault.ts';
import { isResponsive } from '../model/process-state.ts';
import {
  type ElectionDraft,
  type FaultDraft,
  hasDiskFault,
  isAboutDisk,
  isNear,
  type OutageDraft,
} from './episode-draft.ts';

interface Known {
  faults: readonly FaultDraft[];
  outages: readonly OutageDraft[];
  /** The events of all nodes. */
  said: readonly FeedItem[];
  votersAt: (at: number) => readonly NodeId[];
}

/** `at` is the time from which the fault affected the leader. */
interface Disabling {
  fault: FaultDraft;
  at: number;
}

/** Returns a fault of the old leader's disk that it noticed, or the link fault that took its majority. */
export function disablingFault(election: ElectionDraft, known: Known): Disabling | undefined {
  const { from, to } = election;
  const disk = known.faults.findLast(
    (fault) =>
      (isNear(fault, from) || isNear(fault, to ?? from)) &&
      fault.from <= (to ?? fault.from) &&
      isNoticed(fault, election, known.said),
  );
  const cut = isolationBy(isCutPart, election, known);
  if (disk !== undefined && disk.from > (cut?.at ?? -Infinity)) return { fault: disk, at: disk.from };
  // Nothing would have come over a sound link either from a node that does not run.
  const mayHarm = (link: LinkPart): boolean =>
    endsOf(link).every((id) => runsAt(id, from, known.outages)) || isCutPart(link);
  return cut ?? isolationBy(mayHarm, election, known);
}

/** Returns the start of the period around the election in which the `isBad` links kept the old leader from a majority. */
function isolationBy(
  isBad: (link: LinkPart) => boolean,
  { before, from, to, timing }: ElectionDraft,
  known: Known,
): Disabling | undefined {
  if (before === null) return undefined;
  const { leaderId } = before;
  const links = known.faults
    .flatMap((fault) =>
      fault.parts.flatMap((part) => (part.kind === 'link' ? { ...part, owner: fault } : [])),
    )
    .filter((link) => endsOf(link).includes(leaderId) && isBad(link));
  const periods: (Disabling & { until: number })[] = [];
  for (const at of links.flatMap((link) => [link.from, link.to ?? link.from]).sort((a, b) => a - b)) {
    const bad = links.filter((link) => link.from <= at && at < (link.to ?? Infinity));
    const voters = known.votersAt(at);
    const running = voters.filter((id) => runsAt(id, at, known.outages));
    // Where a few are down, the fault may take the last majority.
    const present = running.length * 2 > voters.length ? running : voters;
    const reached = present.filter((id) => id === leaderId || !bad.some((link) => endsOf(link).includes(id)));
    const isIsolated = reached.length * 2 <= voters.length;
    const last = periods.at(-1);
    const fault = bad.findLast((link) => link.from === at)?.owner;
    if (last?.until === Infinity) last.until = isIsolated && bad.length > 0 ? Infinity : at;
    else if (isIsolated && fault !== undefined) periods.push({ fault, at, until: Infinity });
  }
  const { nearMs, effectiveTimeoutMs } = durationsOf(timing);
  // A partition that replaces another one can isolate a third node for a moment, which no follower notices.
  const noticed = periods.filter(({ at, until }) => until - at >= effectiveTimeoutMs[0] / 4 || until >= from);
  return noticed.findLast(({ at, until }) => at <= (to ?? at) && at < until && until >= from - nearMs);
}

function runsAt(nodeId: NodeId, at: number, outages: readonly OutageDraft[]): boolean {
  const last = outages
    .flatMap(({ items }) => items.filter((item) => item.nodeId === nodeId && item.at <= at))
    .findLast(({ source }) => source === 'process');
  return last?.source !== 'process' || isResponsive(last);
}

/** A leader sends heartbeats whatever its disk does: it is lost to its disk only by handing over, or by dying. */
function isNoticed(
  fault: FaultDraft,
  { before, items, to }: ElectionDraft,
  said: readonly FeedItem[],
): boolean {
  if (before === null || !hasDiskFault(fault, before.leaderId)) return false;
  const eventsIn = (told: readonly FeedItem[]) =>
    told.flatMap((item) => (item.source === 'node' && item.nodeId === before.leaderId ? item.event : []));
  if (eventsIn(items).some(({ type }) => type === 'quorumLost')) return false;
  return eventsIn(said.filter(({ at }) => fault.from <= at && at <= (to ?? at))).some(
    (event) => event.type === 'diskFailed' || isAboutDisk(event),
  );
}
