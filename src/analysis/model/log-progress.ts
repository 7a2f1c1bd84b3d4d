// How far the logs of all nodes had come at one moment. Their statuses are of different moments, up to a quarter of a second apart;
// around elections and faults nodes also tell when each entry came.
import { profileOf, reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { EntryBatch, EntrySteps } from '../../../engine/protocol/control/entry-view.ts';
import type {
  FollowerProgress,
  NodeStatus,
  RaftStatus,
} from '../../../engine/protocol/control/node-status.ts';
import type { NodeView } from './cluster-view.ts';
import { leaderOf } from './leader.ts';
import { majorityOf } from './membership.ts';

type Runs = RaftStatus['logTerms'];
type Told = EntrySteps<readonly EntryBatch[]>;

/** `told`: by this node. What came after its last status and up to `at` is added to that. `nodes`: it has entries from their leader. */
export function withTold(
  node: NodeView,
  told: readonly Told[],
  { nodes, at }: { nodes: readonly NodeView[]; at: number },
): NodeView {
  const said = node.status ?? node.lastWords;
  if (said === null || told.length === 0) return node;
  const reached = (step: (steps: Told) => readonly EntryBatch[] | undefined): number => {
    const lately = told
      .flatMap((steps) => step(steps) ?? [])
      .filter(([, , time]) => said.at < time && time <= at);
    return Math.max(0, ...lately.map(([, last]) => last));
  };
  const { raft, disk } = said;
  const runs = leaderOf({ nodes })?.status?.raft.logTerms ?? [];
  // What a node tells may begin between the arrival of entries and their sync.
  const hasUpTo = reached(({ received = [], synced = [] }) => [...received, ...synced]);
  // A candidate gets no entries. Its first one as leader is noted a moment before its victory is.
  const longer = raft.role === 'candidate' ? raft : withEntries(raft, hasUpTo, runs);
  const { lastIndex } = longer;
  const commitIndex = Math.max(
    raft.commitIndex,
    Math.min(
      lastIndex,
      reached(({ committed }) => committed),
    ),
  );
  const lastApplied = Math.max(
    raft.lastApplied,
    Math.min(
      commitIndex,
      reached(({ applied }) => applied),
    ),
  );
  const progress = raft.progress.map((follower) => {
    const of = (steps: Told) => steps.followers.find(({ id }) => id === follower.id);
    const [sent, acknowledged] = [reached((it) => of(it)?.sent), reached((it) => of(it)?.acknowledged)];
    return acknowledged <= follower.matchIndex
      ? follower
      : furtherOn(follower, { sent, acknowledged, lastIndex });
  });
  const syncedIndex = Math.max(
    disk.syncedIndex,
    Math.min(
      lastIndex,
      reached(({ synced }) => synced),
    ),
  );
  return withSaid(node, {
    ...said,
    raft: { ...longer, commitIndex, lastApplied, progress },
    disk: { ...disk, syncedIndex },
  });
}

function furtherOn(
  follower: FollowerProgress,
  { sent, acknowledged, lastIndex }: { sent: number; acknowledged: number; lastIndex: number },
): FollowerProgress {
  return {
    ...follower,
    matchIndex: acknowledged,
    nextIndex: Math.max(follower.nextIndex, sent + 1, acknowledged + 1),
    lagEntries: Math.max(0, lastIndex - acknowledged),
  };
}

/** `runs`: where the terms begin in the log of the leader, from which a node has what it has received. */
export function withEntries(raft: RaftStatus, lastIndex: number, runs: Runs): RaftStatus {
  if (lastIndex <= raft.lastIndex) return raft;
  const logTerms = [...raft.logTerms];
  // It does not follow a leader of whose term it has not heard.
  const heard = runs.filter(([, term]) => term <= raft.currentTerm);
  heard.forEach(([first, term], position) => {
    const begin = Math.max(first, raft.lastIndex + 1);
    const end = Math.min(lastIndex + 1, heard[position + 1]?.[0] ?? Number.POSITIVE_INFINITY);
    if (begin < end && term > (logTerms.at(-1)?.[1] ?? 0)) logTerms.push([begin, term]);
  });
  return { ...raft, lastIndex, logTerms, lastLogTerm: logTerms.at(-1)?.[1] ?? raft.lastLogTerm };
}

/**
 * What nodes say of each other completes what they said of themselves a little earlier. A leader, also one that has died, has every
 * entry of its term that others have, and knows of each commit before its followers [C3]; a follower has what it has acknowledged.
 * Nodes of other programs tell exactly how far they are, and may break the rules.
 */
export function reconciled(nodes: readonly NodeView[]): readonly NodeView[] {
  const ends = new Map<number, number>();
  const commits = new Map<number, number>();
  const clusterId = nodes.find(({ status }) => status !== null)?.status?.clusterId;
  for (const { status, lastWords } of nodes) {
    const said = status ?? lastWords;
    // A node that does not answer may have spoken last in a cluster that was there before.
    if (said === null || profileOf(said).isPartial || said.clusterId !== clusterId) continue;
    const { logTerms, lastIndex, currentTerm, commitIndex } = said.raft;
    for (const [position, [, term]] of logTerms.entries()) {
      const end = (logTerms[position + 1]?.[0] ?? lastIndex + 1) - 1;
      ends.set(term, Math.max(end, ends.get(term) ?? 0));
    }
    // A commit index before the first entry of this term may come from an earlier leader.
    const [termBegin = 0, lastTerm] = logTerms.at(-1) ?? [];
    if (lastTerm !== currentTerm || commitIndex < termBegin) continue;
    commits.set(currentTerm, Math.max(commitIndex, commits.get(currentTerm) ?? 0));
  }
  const leader = leaderOf({ nodes })?.status ?? null;
  const done = nodes.map((node) => {
    const said = node.status ?? node.lastWords;
    if (said === null || profileOf(said).isPartial || said.clusterId !== clusterId) return node;
    if (said.raft.role !== 'leader') return leader === null ? node : withAcknowledged(node, leader);
    // A simulated leader reports its exact state.
    if (node.process.isSimulated) return node;
    const term = said.raft.currentTerm;
    const commitIndex = Math.max(said.raft.commitIndex, commits.get(term) ?? 0);
    const lastIndex = Math.max(commitIndex, said.raft.lastIndex, ends.get(term) ?? 0);
    return withHeard(node, said, { commitIndex, lastIndex, nodes });
  });
  return done.every((node, position) => node === nodes[position]) ? nodes : done;
}

/**
 * For showing only. Among five and more, one follower may tell of a commit before enough others have told that they hold its
 * entries. Until they have, the commit stands where a majority is seen. What a majority has lost stays committed on a minority.
 */
export function withCommitOnMajority(nodes: readonly NodeView[]): readonly NodeView[] {
  const leader = leaderOf({ nodes })?.status ?? null;
  if (leader === null || profileOf(leader).isPartial || !reports(leader, 'log')) return nodes;
  const { commitIndex, currentTerm, configuration, configurationIndex, logTerms } = leader.raft;
  const [termBegin = 0, term] = logTerms.at(-1) ?? [];
  const said = nodes.flatMap(({ status, lastWords }) => status ?? lastWords ?? []);
  const isTold = said.some(({ raft }) => raft.role !== 'leader' && raft.commitIndex >= commitIndex);
  if (!isTold || term !== currentTerm) return nodes;
  const ends = configuration.voters.map((voter) => {
    const raft = said.find(({ nodeId }) => nodeId === voter)?.raft;
    // It may hold all, or have held it.
    return raft === undefined || raft.refetching !== null ? commitIndex : raft.lastIndex;
  });
  const seen = ends.sort((left, right) => right - left)[majorityOf(ends.length) - 1] ?? 0;
  // Entries of earlier terms and before a change of members were committed by another majority.
  if (seen >= commitIndex || seen < Math.max(termBegin, configurationIndex)) return nodes;
  return nodes.map((node) => {
    const own = node.status ?? node.lastWords;
    if (own === null || own.raft.commitIndex <= seen) return node;
    const lastApplied = Math.min(own.raft.lastApplied, seen);
    return withSaid(node, { ...own, raft: { ...own.raft, commitIndex: seen, lastApplied } });
  });
}

function withHeard(
  node: NodeView,
  said: NodeStatus,
  { commitIndex, lastIndex, nodes }: { commitIndex: number; lastIndex: number; nodes: readonly NodeView[] },
): NodeView {
  const { raft } = said;
  const { currentTerm: term } = raft;
  if (commitIndex === raft.commitIndex && lastIndex === raft.lastIndex) return node;
  const longer = withEntries(raft, lastIndex, [[raft.lastIndex + 1, term]]);
  const progress = raft.progress.map((follower) => {
    const { status } = nodes.find(({ process }) => process.nodeId === follower.id) ?? {};
    const synced = status?.raft.lastLogTerm === term ? status.disk.syncedIndex : 0;
    return synced <= follower.matchIndex
      ? follower
      : furtherOn(follower, { sent: 0, acknowledged: synced, lastIndex });
  });
  // Whoever had synced and applied all that was committed has gone on doing so.
  const { disk } = said;
  const syncedIndex =
    disk.syncedIndex < raft.commitIndex ? disk.syncedIndex : Math.max(disk.syncedIndex, commitIndex);
  const lastApplied = raft.lastApplied < raft.commitIndex ? raft.lastApplied : commitIndex;
  return withSaid(node, {
    ...said,
    raft: { ...longer, commitIndex, lastApplied, progress },
    disk: { ...disk, syncedIndex },
  });
}

function withAcknowledged(node: NodeView, leader: NodeStatus): NodeView {
  const { process } = node;
  // Its last acknowledgement may be heard of only after its death.
  const status = node.status ?? node.lastWords;
  const { progress, logTerms, currentTerm } = leader.raft;
  const acknowledged = progress.find(({ id }) => id === process.nodeId)?.matchIndex ?? 0;
  // One that has lost entries says so; its leader may not have heard yet.
  const isWhole = status?.raft.currentTerm === currentTerm && status.raft.refetching === null;
  if (process.isSimulated || !isWhole || acknowledged <= status.raft.lastIndex) return node;
  const raft = withEntries(status.raft, acknowledged, logTerms);
  return withSaid(node, { ...status, raft, disk: { ...status.disk, syncedIndex: acknowledged } });
}

function withSaid(node: NodeView, said: NodeStatus): NodeView {
  return node.status === null ? { ...node, lastWords: said } : { ...node, status: said };
}
