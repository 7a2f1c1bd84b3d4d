// Selects the earliest violation that involves the broken link.
import type { Finding } from '../recording/rules.ts';
import type { LinkResult } from './diagnosis.ts';
import { type Apply, misplacedFrom } from './rejected-apply.ts';
import type { Call, NodeMoment, Run } from './run.ts';
import type { Scene } from './scene.ts';

/** The violation that the link itself shows is the symptom, and is never returned. */
export function causeOf(scene: Scene, broken: LinkResult, findings: readonly Finding[]): Finding | null {
  const related = findings.filter(
    (finding) => !isShownBy(broken, finding) && isInvolved(scene, broken, finding),
  );
  return related.sort((left, right) => (left.at ?? broken.at) - (right.at ?? broken.at))[0] ?? null;
}

function citedCalls({ calls }: Run, { witnesses }: Finding): Call[] {
  return calls.filter(({ sent, answer }) =>
    witnesses.some((line) => line === sent.line || line === answer?.line),
  );
}

function isInvolved({ run, changed }: Scene, broken: LinkResult, finding: Finding): boolean {
  const { evidence } = broken;
  const { rule, node, index, at = -1 } = finding;
  const cited = () => citedCalls(run, finding);
  switch (evidence.kind) {
    case 'twoLeaders':
      return (
        (rule === 'oneLeaderATerm' || rule === 'oneVoteATerm' || rule === 'leaderWithoutMajority') &&
        cited().some(({ term }) => term === evidence.term)
      );
    case 'ledInMinority':
      return rule === 'leaderWithoutMajority' && node === evidence.leader && at >= changed.t;
    case 'committedInMinority':
      return rule === 'commitWithoutMajority' && index === evidence.index;
    case 'rejected':
      if (rule === 'acknowledgedEntryLost') return node === evidence.follower && at >= changed.t;
      return (
        rule === 'noProgress' &&
        index === evidence.lastIndex &&
        cited().some(({ to }) => to === evidence.follower)
      );
    case 'applyViolation':
      if (at > evidence.at) return false;
      return evidence.rule === 'appliesDiffer'
        ? explainsConflict(run, broken, evidence.index, finding)
        : explainsDelivery(run, broken, evidence.index, finding);
    case 'snapshotRejected':
      return at <= evidence.at && explainsDelivery(run, broken, evidence.index, finding);
    case 'neverApplied':
      return (
        rule === 'snapshotNotDelivered' &&
        evidence.nodes.includes(node ?? '') &&
        !run.applies.some((apply) => apply.node === node && apply.t > at)
      );
    default:
      return false;
  }
}

/** Returns whether a faulty snapshot made the tester reject the entry or snapshot with the index `rejected`. */
function explainsDelivery(run: Run, broken: LinkResult, rejected: number, finding: Finding): boolean {
  const { rule, node, index, at = -1 } = finding;
  const isEarlier = (moment: NodeMoment): boolean => moment.node === broken.node && moment.t < broken.at;
  const lastEntry = run.applies.findLast((apply) => isEarlier(apply) && !apply.isSnapshot)?.t ?? -1;
  const crash = run.stops.findLast(isEarlier)?.t ?? -1;
  switch (rule) {
    case 'snapshotGoesBack':
    case 'snapshotDiffers':
      return node === broken.node && at >= Math.max(lastEntry, crash);
    case 'snapshotNotDelivered':
      return node === broken.node && index === rejected - 1;
    case 'snapshotErased': {
      // The finding describes only the first erasure, which may be on another node.
      const hasErased = (name: string | undefined, until: number): boolean => {
        const saves = run.saves.filter((save) => save.node === name && save.t <= until);
        return saves.at(-1)?.snapshotBytes === 0 && saves.some(({ snapshotBytes }) => snapshotBytes);
      };
      if (broken.evidence.kind !== 'snapshotRejected')
        return crash > lastEntry && hasErased(broken.node, crash);
      return run.calls.some(
        (call) =>
          call.type === 'InstallSnapshot' &&
          call.to === broken.node &&
          call.index === rejected &&
          hasErased(call.from, call.sent.t),
      );
    }
    default:
      return false;
  }
}

/** Returns whether the violation let two commands be applied at `conflict`, a log index. */
function explainsConflict(run: Run, broken: LinkResult, conflict: number, finding: Finding): boolean {
  const { rule, node, index = -1, at = -1, witnesses } = finding;
  const cited = citedCalls(run, finding);
  const request = cited.at(-1);
  const applies = run.applies.filter(
    ({ line, index }) => index === conflict && broken.witnesses.includes(line),
  );
  const starts = run.starts.filter((start) => start.isLeader && start.index === conflict);
  // Faulty elections and commits let two leaders use one index, but they cannot move or alter a command.
  const isMisplaced = applies.some((apply) => misplacedFrom(run, apply) !== undefined);
  const isAltered =
    starts.length === 1 &&
    applies.length > 1 &&
    starts.every((start) => applies.every((apply) => hadEntryFrom(run, start, apply)));
  if ((isMisplaced || isAltered) && rule !== 'acceptedWithoutPreviousEntry') return false;
  const startsInTerm = starts.filter(({ term }) => term === request?.term);
  const isAfterApply = applies.some(({ t }) => t < at);
  // A commit index also commits the entries before it.
  const isCommitted = index === conflict || (index > conflict && !isAfterApply);
  const lacksEntry =
    cited.some(
      (call) => call.type === 'RequestVote' && call === request && (call.index ?? conflict) < conflict,
    ) || run.saves.some(({ line, last = conflict }) => line === witnesses.at(-1) && last < conflict);
  switch (rule) {
    case 'commitWithoutMajority':
      return isCommitted;
    case 'commitOfEarlierTerm':
      // If Start shows that the entry is of the leader's own term, only the term in the requests is wrong.
      return isCommitted && startsInTerm.length === 0;
    case 'committedEntryLost':
    case 'leaderLogChanged':
      return index === conflict;
    case 'acknowledgedEntryLost':
    case 'voteForOlderLog':
      return index === conflict || (index > conflict && lacksEntry);
    case 'termGoesBack':
      return isAfterApply && lacksEntry;
    case 'entriesNotSaved':
      // An entry that was not saved is lost only in a restart.
      return (
        index >= conflict &&
        (request?.index ?? index - 1) < conflict &&
        run.stops.some((stop) => stop.node === node && stop.t > at)
      );
    case 'acceptedWithoutPreviousEntry': {
      const { end = index, commit = 0 } = request ?? {};
      const isCovered = conflict <= end && (conflict >= index || conflict <= commit);
      return isCovered && applies.some((apply) => apply.node === node && apply.t >= (request?.sent.t ?? at));
    }
    case 'oneVoteATerm':
    case 'oneLeaderATerm':
      return new Set(startsInTerm.map((start) => start.node)).size > 1;
    case 'leaderWithoutMajority':
      return startsInTerm.some(
        (start) => start.node === node && applies.some(({ command }) => command === start.command),
      );
    default:
      return false;
  }
}

/** Returns whether the node last obtained the applied index from the leader and term of `start`. */
function hadEntryFrom(run: Run, start: Run['starts'][number], apply: Apply): boolean {
  if (apply.node === start.node) return apply.command === start.command;
  const request = run.calls.findLast(
    ({ to, index = Infinity, end = -1, sent, answer }) =>
      to === apply.node && index < apply.index && end >= apply.index && sent.t <= apply.t && answer?.isYes,
  );
  if (request?.from !== start.node || request.term !== start.term) return false;
  // The node may have lost the entry in a crash.
  return !run.stops.some(({ node, t }) => node === apply.node && t > request.sent.t && t < apply.t);
}

/** Returns whether the evidence of the link is this very violation. */
export function isShownBy({ evidence, at }: LinkResult, finding: Finding): boolean {
  return evidence.kind === 'applyViolation' && evidence.rule === finding.rule && at === finding.at;
}
