// Checks property 11: compares the entries that a result calls damaged or restored with the disks.
import type { FaultObservation } from '../../../src/analysis/model/fault-result.ts';
import type { Disk } from './disks.ts';
import type { HeadlessWindow } from './headless-window.ts';
import type { Witness } from './witness.ts';

/** Checks the entry that Corrupt has chosen at `sentAt` or later, given the disks before and after it. */
export function checkChosenEntry(
  window: HeadlessWindow,
  sentAt: number,
  before: Disk[],
  after: Disk[],
): void {
  const fault = window.view.faultResult?.faults.at(-1);
  if (fault?.kind !== 'corrupt' || fault.at < sentAt) return;
  const { nodeId, index } = fault;
  const [old, now] = [diskOf(before, nodeId), diskOf(after, nodeId)];
  if (old === undefined || now === undefined) return;
  const name = `Corrupt chose entry ${index} of n${nodeId}`;
  window.assert(11, !now.recoverable.has(index), `${name}, which is intact`);
  const isCovered = index <= now.snapshotIndex && now.lastIndex >= old.lastIndex;
  window.assert(11, fault.outlook !== 'covered' || isCovered, `${name}, which no snapshot covers`);
  const needed = [...old.recoverable.keys()].filter(
    (each) => each > now.snapshotIndex && !old.lastBatch.includes(each),
  );
  if (needed.length === 0) return;
  window.assert(11, index > old.snapshotIndex, `${name}, but recovery needs only ${needed}`);
  window.assert(11, now.damage.length > 0, `${name}, but a start would find no damage`);
}

/** Returns the claims of the latest result that the disks contradict. */
export async function falseClaims({ view }: HeadlessWindow, witness: Witness): Promise<string[]> {
  if (view.faultResult === undefined) return [];
  const { faults, observations, startedAt } = view.faultResult;
  const disks = await witness.readDisks();
  const starts = await witness.disksAtStarts(startedAt);
  const damage = view.nodes.map(({ process }) => ({ nodeId: process.nodeId, ...process.damage }));
  const harmless = damage.filter(({ nodeId, index, isDetected }) => {
    const disk = diskOf(disks, nodeId);
    if (index === undefined || isDetected || disk === undefined) return false;
    // After a lying fsync, a power cut can undo the snapshot that covers the entry.
    const node = view.nodes.find(({ process }) => process.nodeId === nodeId);
    const isUnsynced = (node?.status ?? node?.lastWords)?.injectedPlaces?.unsynced !== undefined;
    return disk.recoverable.has(index) || (!disk.isCut && !isUnsynced);
  });
  // A later fault may have removed the restored entries again.
  const missing = observations.filter(
    (claim) =>
      claim.kind === 'repaired' &&
      faults.every(({ endedAt }) => endedAt !== null && endedAt <= claim.at) &&
      claim.to > (diskOf(disks, claim.nodeId)?.lastIndex ?? Infinity),
  );
  const invented = observations.filter((claim) => !matchesStart(claim, starts));
  return [...harmless, ...missing, ...invented].map((claim) => JSON.stringify(claim));
}

/** Returns false if the claim names damage, or a first lost entry, that no start of the node has found. */
function matchesStart(claim: FaultObservation, starts: Disk[]): boolean {
  const own = starts.filter(({ nodeId }) => nodeId === claim.nodeId);
  const lostFrom = (index: number | null): boolean =>
    own.some(({ isCut }) => isCut) && own.some(({ lastIndex }) => index === null || lastIndex + 1 === index);
  if (claim.kind === 'damageDetected') return lostFrom(claim.index);
  return claim.kind !== 'repaired' || lostFrom(claim.from);
}

function diskOf(disks: Disk[], nodeId: number): Disk | undefined {
  return disks.find((disk) => disk.nodeId === nodeId);
}
