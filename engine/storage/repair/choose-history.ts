// Chooses the history that a merge keeps. Histories conflict if their committed entries or checksums differ, and a majority
// of the voters then decides. A fence decides nothing, because a diverged leader fences healthy nodes. [W19]
import type { DiscardedHistory, HistoryConflict } from '../../protocol/control/control.ts';
import { quorumValue, voteResult } from '../../raft/quorum.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import type { Evidence, NodeLog } from './log-evidence.ts';
import {
  firstChecksumConflict,
  firstConflict,
  firstDifference,
  type History,
  lastIndexOf,
  sharedIndex,
} from './log-history.ts';
import type { Fragment, Position } from './salvage-log.ts';

/** The committed part of a node's evidence. */
interface Claim<Log extends NodeLog = NodeLog> {
  node: Evidence<Log>;
  committed: History;
  /** The positions of `committed`, and the committed positions of each fragment. */
  runs: (readonly Position[])[];
}

interface ChosenHistory<Log extends NodeLog> {
  /** The nodes with the chosen history, without the uncommitted entries that contradict it. */
  kept: Evidence<Log>[];
  discarded: DiscardedHistory[];
  /** The uncommitted entries that were removed from `kept`, with the term of the last one. */
  tails: { range: DiscardedHistory; term: number }[];
}

export function chooseHistory<Log extends NodeLog>(
  nodes: readonly Evidence<Log>[],
): ChosenHistory<Log> | HistoryConflict {
  const recorded = nodes.map((node) => claimUpTo(node, recordedCommitIndex(node)));
  const claims = nodes.map((node) => claimUpTo(node, provedCommitIndex(node, recorded)));
  const choices = findChoices(claims);
  // The histories can have different members, and an old membership must not decide alone.
  const configurations = choices.map((choice) => configurationOf(mostAdvanced(choice)[0]?.node, nodes));
  const [winner, rival] = choices.filter((choice) =>
    claims.every((other) => choice.includes(other) || outvotes(choice, other, configurations)),
  );
  if (winner === undefined || rival !== undefined)
    return {
      choices: choices.map((choice) => ({
        folders: choice.map(({ node }) => node.log.folder),
        discarded: discardedBy(choice, claims),
      })),
    };
  const trimmed = winner.map((claim) => removeStaleTails(claim, winner));
  return {
    kept: trimmed.map(({ node }) => node),
    discarded: discardedBy(winner, claims),
    tails: trimmed.flatMap(({ tails }) => tails),
  };
}

function claimUpTo<Log extends NodeLog>(node: Evidence<Log>, commitIndex: number): Claim<Log> {
  const positions = node.history.positions.filter(({ index }) => index <= commitIndex);
  const salvaged = node.fragments.filter((each) => each !== node.prefix).map(committedPositions);
  return { node, committed: { ...node.history, positions }, runs: [positions, ...salvaged] };
}

function committedPositions({ positions, committedIndex }: Fragment): Position[] {
  return positions.filter(({ index }) => index <= committedIndex);
}

/** The records after damage can show that more of the prefix is committed. */
function recordedCommitIndex({ prefix, fragments }: Evidence): number {
  const terms = new Map(fragments.flatMap(committedPositions).map(({ index, term }) => [index, term]));
  const last = prefix.positions.findLast(({ index, term }) => terms.get(index) === term);
  return Math.max(prefix.committedIndex, last?.index ?? 0);
}

/**
 * The commit index on disk lags, so an entry also counts as committed if another directory records that. Against a
 * committed entry that contradicts it, it counts if a majority stores it, because it has then probably been acknowledged.
 */
function provedCommitIndex(node: Evidence, recorded: readonly Claim[]): number {
  const { history } = node;
  const commitIndex = Math.max(...recorded.map(({ committed }) => sharedIndex(history, committed)));
  if (recorded.every(({ committed }) => firstDifference(history, committed) === Infinity)) return commitIndex;
  const nodes = recorded.map((claim) => claim.node);
  const storedIndex = (id: NodeId): number => {
    const copies = nodes.filter(({ log }) => log.owner?.nodeId === id && isIntact(log));
    return Math.max(0, ...copies.map((copy) => sharedIndex(history, copy.history)));
  };
  return Math.max(commitIndex, quorumValue(configurationOf(node, nodes), storedIndex));
}

/** The lost records of any other log may have replaced its uncommitted entries. */
function isIntact({ lastIndex, highestIndex, damage }: NodeLog): boolean {
  return highestIndex === lastIndex && damage.every(({ kind }) => kind !== 'memoryLost');
}

/** A log without a configuration has the initial members, which a node that joined later does not record. */
function configurationOf(node: Evidence | undefined, nodes: readonly Evidence[]): Configuration {
  const voters = nodes.find(({ log }) => log.owner?.founders.length)?.log.owner?.founders ?? [];
  return node?.log.configuration ?? { voters, votersOutgoing: [], learners: [] };
}

/** Returns the nodes of each history. A node that ends before a fork belongs to every history that continues it. */
function findChoices<Log extends NodeLog>(claims: readonly Claim<Log>[]): Claim<Log>[][] {
  const sorted = mostAdvanced(claims);
  const choices: Claim<Log>[][] = [];
  for (const first of sorted) {
    if (choices.some((choice) => choice.includes(first))) continue;
    const members = new Set([first]);
    for (const claim of sorted)
      if ([...members].every((member) => !contradicts(member, claim))) members.add(claim);
    choices.push(claims.filter((claim) => members.has(claim)));
  }
  return choices;
}

function mostAdvanced<Log extends NodeLog>(claims: readonly Claim<Log>[]): Claim<Log>[] {
  return claims.toSorted((a, b) => lastIndexOf(b.committed) - lastIndexOf(a.committed));
}

function contradicts(own: Claim, other: Claim): boolean {
  if (own === other) return false;
  return (
    firstChecksumConflict(own.committed, other.committed) < Infinity ||
    own.runs.some((run) => other.runs.some((otherRun) => firstConflict(run, otherRun) < Infinity))
  );
}

/**
 * A node votes against `other` if it contradicts it, or shares an entry that does, which its own snapshot may not show.
 * Several copies of a node have one vote.
 */
function outvotes(choice: readonly Claim[], other: Claim, configurations: readonly Configuration[]): boolean {
  const opponents = choice.filter((claim) => contradicts(claim, other));
  const opposes = (claim: Claim): boolean =>
    opponents.includes(claim) ||
    opponents.some(
      ({ committed }) =>
        sharedIndex(claim.committed, committed) >= firstDifference(committed, other.committed),
    );
  const ids = choice.filter(opposes).map(({ node }) => node.log.owner?.nodeId);
  return configurations.every((each) => voteResult(each, (id) => ids.includes(id)) === 'won');
}

function discardedBy(choice: readonly Claim[], claims: readonly Claim[]): DiscardedHistory[] {
  return claims
    .filter((claim) => !choice.includes(claim))
    .map((claim) => {
      const { log, history, fragments } = claim.node;
      const opponents = choice.filter((member) => contradicts(member, claim));
      const from = Math.max(...opponents.map(({ committed }) => sharedIndex(history, committed))) + 1;
      const to = Math.max(log.lastIndex, ...fragments.map(({ lastIndex }) => lastIndex));
      return { folder: log.folder, divergedFrom: log.divergedFrom, from, to };
    });
}

function removeStaleTails<Log extends NodeLog>(
  claim: Claim<Log>,
  choice: readonly Claim[],
): { node: Evidence<Log>; tails: ChosenHistory<Log>['tails'] } {
  const { node } = claim;
  const others = choice.filter((other) => other !== claim);
  const removed: { from: number; to: number; term: number }[] = [];
  const trim = (fragment: Fragment): Fragment => {
    const { positions, committedIndex, lastIndex } = fragment;
    const end = Math.min(...others.map((other) => lastCompatibleIndex(node, positions, other)));
    if (end >= lastIndex) return fragment;
    removed.push({ from: end + 1, to: lastIndex, term: positions.at(-1)?.term ?? 0 });
    return { positions: positions.filter(({ index }) => index <= end), committedIndex, lastIndex: end };
  };
  const fragments = node.fragments.map(trim);
  const prefix = fragments[node.fragments.indexOf(node.prefix)] ?? trim(node.prefix);
  const { folder, divergedFrom } = node.log;
  // The fragments of a damaged log overlap, so the most up-to-date tail stands for all.
  const tails = removed
    .sort((a, b) => b.term - a.term || b.to - a.to)
    .slice(0, 1)
    .map(({ from, to, term }) => ({ range: { folder, divergedFrom, from, to }, term }));
  return { node: { ...node, prefix, fragments }, tails };
}

/** Returns the index up to which a fragment of the node can be merged with `other`, or Infinity. */
function lastCompatibleIndex({ history }: Evidence, positions: readonly Position[], other: Claim): number {
  const staleIndex = firstChecksumConflict(history, other.committed);
  const staleTerm = history.positions.find(({ index }) => index === staleIndex)?.term;
  // A checksum does not show where the fork is. The other node's snapshot has the entries that this may remove in excess.
  if (positions.some(({ index, term }) => index === staleIndex && term === staleTerm))
    return sharedIndex(history, other.committed);
  return Math.min(...other.runs.map((run) => firstConflict(positions, run))) - 1;
}
