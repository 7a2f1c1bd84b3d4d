// Finds the injected fault that cost a leader its place. Many do no harm, and are only there when something else happens.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { isResponsive } from '../model/process-state.ts';
import {
  type ElectionDraft,
  type FaultDraft,
  isAboutDisk,
  isCut,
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

type Link = FaultDraft['links'][number];

/** A fault of the old leader's disk that it noticed, or of links that kept it from a majority, perhaps with earlier ones. */
export function disablingFault(election: ElectionDraft, known: Known): FaultDraft | undefined {
  const { before, from, to } = election;
  if (before === null) return undefined;
  const { leaderId } = before;
  const near = known.faults.filter(
    (fault) => (isNear(fault, from) || isNear(fault, to ?? from)) && fault.from <= (to ?? fault.from),
  );
  const isolates = (fault: FaultDraft, isBad: (link: Link) => boolean): boolean => {
    const badOf = ({ links }: FaultDraft) =>
      links.filter((link) => link.ends.includes(leaderId) && isBad(link));
    const bad = known.faults
      .filter((other) => other.from <= fault.from && fault.from <= (other.to ?? fault.from))
      .flatMap(badOf);
    const voters = known.votersAt(fault.from);
    const running = voters.filter((id) => runsAt(id, fault.from, known.outages));
    // Where a few are down, the fault may take the last majority.
    const present = running.length * 2 > voters.length ? running : voters;
    const reached = present.filter((id) => id === leaderId || !bad.some(({ ends }) => ends.includes(id)));
    return badOf(fault).length > 0 && reached.length * 2 <= voters.length;
  };
  // Nothing would have come over a sound link either from a node that does not run.
  const mayHarm = (link: Link) => isCut(link) || link.ends.every((id) => runsAt(id, from, known.outages));
  return (
    near.findLast((fault) => isolates(fault, isCut) || isNoticed(fault, election, known.said)) ??
    near.findLast((fault) => isolates(fault, mayHarm))
  );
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
  if (before === null || !fault.disks.has(before.leaderId)) return false;
  const eventsIn = (told: readonly FeedItem[]) =>
    told.flatMap((item) => (item.source === 'node' && item.nodeId === before.leaderId ? item.event : []));
  if (eventsIn(items).some(({ type }) => type === 'quorumLost')) return false;
  return eventsIn(said.filter(({ at }) => fault.from <= at && at <= (to ?? at))).some(
    (event) => event.type === 'diskFailed' || isAboutDisk(event),
  );
}
