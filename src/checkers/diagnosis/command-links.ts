// Follows one entry from the leader's log to the applies.
import { appendLink, carries, type Entry } from './append-link.ts';
import type { LinkResult } from './diagnosis.ts';
import type { Call, Moment, Run } from './run.ts';
import { result, type Scene, STEP_MS, type Tenure, timeOnly } from './scene.ts';

/** What one connected follower did with the entry. */
interface Follower {
  node: string;
  calls: Call[];
  /** The answer with which it accepted the entry. */
  accepted: Moment | undefined;
  /** The first accepted request after that which covers the entry and shows it as committed. */
  learned: Moment | undefined;
}

interface Attempt {
  scene: Scene;
  tenure: Tenure;
  entry: Entry;
  followers: readonly Follower[];
  /** The number of nodes that had to apply the entry. */
  needed: number;
}

/** Returns the links from `append` on, up to the first that did not hold. */
export function commandLinks(scene: Scene, tenure: Tenure): LinkResult[] {
  const first = entryLinks(scene, tenure, false);
  // A retry can move the first entry along after the tester has stopped waiting for it.
  return first.at(-1)?.status === 'held' ? entryLinks(scene, tenure, true) : first;
}

function entryLinks(scene: Scene, tenure: Tenure, isRetry: boolean): LinkResult[] {
  const { link, entry } = appendLink(scene, tenure, isRetry);
  if (entry === undefined) return [link];
  const { wait, group, run } = scene;
  const followers = group
    .filter((node) => node !== tenure.leader)
    .map((node) => follow(run, tenure, entry, node));
  const needed = Math.min(group.length, wait.for === 'clients' ? 1 : (wait.servers ?? group.length));
  const links = [link];
  for (const next of [replicationLink, commitLink, ...(needed > 1 ? [announcementLink] : []), applyLink]) {
    if (links.at(-1)?.status === 'held') links.push(next({ scene, tenure, entry, followers, needed }));
  }
  return links;
}

function applyOf(
  { applies }: Run,
  node: string,
  { appliedIndex }: Entry,
): Run['applies'][number] | undefined {
  return applies.find(
    (apply) =>
      apply.node === node && (apply.isSnapshot ? apply.index >= appliedIndex : apply.index === appliedIndex),
  );
}

function follow(run: Run, tenure: Tenure, entry: Entry, node: string): Follower {
  const { index } = entry;
  const calls = tenure.calls.filter(({ to, sent }) => to === node && sent.t <= tenure.to);
  const apply = applyOf(run, node, entry);
  const applied =
    apply?.command === undefined || apply.command === (entry.command ?? apply.command) ? apply : undefined;
  let accepted: Moment | undefined;
  let hasArrived = false;
  for (const call of calls) {
    const { answer, end = 0, endTerm, sent } = call;
    // An entry of the leader's own term can have reached the follower only from this leader.
    hasArrived ||=
      (carries(call, index) && answer !== undefined) ||
      (!entry.isOwn && end >= index && (endTerm ?? tenure.term) < tenure.term);
    if (answer?.isYes && end >= index && hasArrived) accepted ??= answer;
    if (
      answer?.isYes === false &&
      call.index === index &&
      sent.t > (accepted?.t ?? sent.t) &&
      (answer.term ?? 0) <= tenure.term
    )
      accepted = undefined;
  }
  const learned = calls.find(
    ({ answer, commit = 0, end = 0 }) => answer?.isYes && commit >= index && end >= index,
  )?.answer;
  return { node, calls, accepted: accepted ?? applied, learned: (accepted && learned) ?? applied };
}

function latest(moments: readonly (Moment | undefined)[]): Moment | undefined {
  return moments.reduce((last, moment) => (moment && moment.t >= (last?.t ?? 0) ? moment : last), undefined);
}

function replicationLink({ scene, tenure, entry, followers, needed }: Attempt): LinkResult {
  const { index, since } = entry;
  const holders = followers.filter(({ accepted }) => accepted);
  if (holders.length + 1 >= Math.max(needed, scene.run.majority)) {
    const last = latest(holders.map(({ accepted }) => accepted)) ?? since;
    return result(
      'replication',
      'held',
      { kind: 'acknowledged', followers: holders.map(({ node }) => node), at: last.t },
      [last],
    );
  }
  const behind = followers.filter(({ accepted }) => !accepted);
  const status = tenure.to - since.t >= STEP_MS ? 'broken' : 'undecided';
  for (const { node: follower, calls } of behind) {
    const recent = calls.filter(({ sent }) => sent.t >= Math.max(scene.changed.t, tenure.first.t));
    const rejected = recent.filter(
      ({ answer, index: previous = 0, end = previous }) =>
        answer?.isYes === false && (answer.term ?? 0) <= tenure.term && end > 0,
    );
    const [first, last] = [rejected[0], rejected.at(-1)];
    if (
      rejected.length >= 3 &&
      first?.index !== undefined &&
      last?.index !== undefined &&
      tenure.to - last.sent.t < STEP_MS
    ) {
      const evidence = {
        kind: 'rejected',
        follower,
        count: rejected.length,
        from: first.sent.t,
        to: last.sent.t,
        firstIndex: first.index,
        lastIndex: last.index,
        steps: new Set(rejected.map((call) => call.index)).size - 1,
      } as const;
      return result('replication', status, evidence, [last.answer, first.sent, first.answer], follower);
    }
  }
  for (const { node: follower, calls } of behind) {
    const later = calls.filter(({ sent }) => sent.t >= since.t);
    const isLossy = later.some(
      ({ lost, replied, sent }) => lost || (replied?.t ?? tenure.to) - sent.t > STEP_MS / 5,
    );
    if (isLossy || calls.some((call) => carries(call, index))) continue;
    const evidence = {
      kind: 'notSentTo',
      leader: tenure.leader,
      follower,
      index,
      requests: later.length,
    } as const;
    return result('replication', status, evidence, [later.at(-1)?.sent, since], tenure.leader);
  }
  return result(
    'replication',
    'undecided',
    { kind: 'notAcknowledged', followers: behind.map(({ node }) => node), index },
    [since],
  );
}

/** Returns the first sign that the leader committed the entry. */
function commitOf({ scene, tenure, entry }: Attempt): Moment | undefined {
  const announced = tenure.calls.find(({ commit = 0 }) => commit >= entry.index)?.sent;
  const applied = applyOf(scene.run, tenure.leader, entry);
  return applied && applied.t < (announced?.t ?? Number.POSITIVE_INFINITY) ? applied : announced;
}

function commitLink(attempt: Attempt): LinkResult {
  const { scene, tenure, entry, followers } = attempt;
  const { leader, term, calls, to } = tenure;
  const { index } = entry;
  const committed = commitOf(attempt);
  if (committed)
    return result(
      'commit',
      'held',
      { kind: 'committed', leader, index, at: committed.t },
      [committed],
      leader,
    );
  if (calls.every(({ commit }) => commit === undefined))
    return result('commit', 'notObserved', { kind: 'notRecorded', what: 'commitIndex' }, [entry.since]);
  const isOwn = ({ end = 0, endTerm }: Call): boolean => end >= index && (entry.isOwn || endTerm === term);
  const replies = followers
    .flatMap(
      ({ calls: own, accepted }) =>
        (accepted && firstReply(own.filter((call) => call.answer?.isYes && isOwn(call)))) ?? [],
    )
    .sort((left, right) => left.t - right.t);
  const known = replies[scene.run.majority - 2];
  const later = calls.filter(
    ({ sent, commit }) => known && commit !== undefined && sent.t > known.t && sent.t <= to,
  );
  const last = later.at(-1);
  if (known === undefined || last === undefined || last.sent.t - known.t < STEP_MS) {
    const isOfEarlierTerm = !entry.isOwn && calls.every(({ endTerm = term }) => endTerm < term);
    return result(
      'commit',
      'undecided',
      { kind: 'commitNotSeen', leader, index, isOfEarlierTerm },
      [known ?? entry.since],
      leader,
    );
  }
  const commit = later.reduce((highest, call) => Math.max(highest, call.commit ?? 0), 0);
  const evidence = {
    kind: 'commitStayed',
    leader,
    index,
    since: known.t,
    requests: later.length,
    commit,
  } as const;
  return result('commit', 'broken', evidence, [last.sent, known], leader);
}

/** Returns the first reply to any of the calls that reached the leader. */
function firstReply(calls: readonly Call[]): Moment | undefined {
  return calls.flatMap(({ replied }) => replied ?? []).sort((left, right) => left.t - right.t)[0];
}

function announcementLink(attempt: Attempt): LinkResult {
  const { tenure, entry, followers, needed } = attempt;
  const { index } = entry;
  const informed = followers.filter(({ learned }) => learned);
  const uninformed = followers.find(({ learned, accepted }) => accepted && !learned);
  const committed = commitOf(attempt) ?? entry.since;
  if (informed.length + 1 >= needed || uninformed === undefined) {
    const evidence = { kind: 'learned', followers: informed.map(({ node }) => node) } as const;
    return result('announcement', 'held', evidence, [
      latest(informed.map(({ learned }) => learned)) ?? committed,
    ]);
  }
  if (tenure.calls.every(({ commit }) => commit === undefined))
    return result('announcement', 'notObserved', { kind: 'notRecorded', what: 'commitIndex' }, [committed]);
  const since = latest([committed, uninformed.accepted]) ?? committed;
  const later = uninformed.calls.filter(({ sent }) => sent.t >= since.t);
  const announcing = later.filter(({ commit = 0 }) => commit >= index);
  const accepted = announcing.filter(({ answer }) => answer?.isYes).length;
  const rejected = announcing.filter(({ answer }) => answer?.isYes === false).length;
  // A follower may or may not take the commit index from a request that ends before the entry.
  const isCertain =
    tenure.to - since.t >= STEP_MS && (announcing.length === 0 || (accepted === 0 && rejected >= 3));
  const evidence = {
    kind: 'notLearned',
    follower: uninformed.node,
    index,
    requests: later.length,
    announcing: announcing.length,
    accepted,
  } as const;
  const node = announcing.length === 0 ? tenure.leader : uninformed.node;
  return result(
    'announcement',
    isCertain ? 'broken' : 'undecided',
    evidence,
    [later.at(-1)?.sent, since],
    node,
  );
}

function applyLink(attempt: Attempt): LinkResult {
  const { scene, tenure, entry, followers, needed } = attempt;
  const { run, group, to } = scene;
  const { appliedIndex: index, command: expected } = entry;
  const committed = commitOf(attempt) ?? entry.since;
  if (!run.observed.includes('applies'))
    return result('apply', 'notObserved', { kind: 'notRecorded', what: 'applies' }, [committed]);
  const applies = group.flatMap((node) => applyOf(run, node, entry) ?? []);
  const other = applies.find(({ command }) => command !== undefined && command !== (expected ?? command));
  if (other?.command !== undefined && expected !== undefined) {
    const evidence = {
      kind: 'appliedOther',
      node: other.node,
      index,
      command: other.command,
      expected,
    } as const;
    return result('apply', 'broken', evidence, [entry.since, other], other.node);
  }
  const last = latest(applies);
  if (applies.length >= needed && last !== undefined)
    return result(
      'apply',
      'held',
      { kind: 'applied', nodes: applies.map(({ node }) => node), index, at: last.t },
      [last],
    );
  const missing = [{ node: tenure.leader, learned: committed }, ...followers]
    .filter(({ node, learned }) => learned && !applies.some((apply) => apply.node === node))
    .sort((left, right) => (left.learned?.t ?? 0) - (right.learned?.t ?? 0));
  const overdue = missing.filter(({ learned }) => to - (learned?.t ?? to) >= STEP_MS);
  const shown = overdue.length > 0 ? overdue : missing;
  const nodes = group.filter((node) => shown.some((one) => one.node === node));
  const before = run.applies.findLast(({ node }) => node === nodes[0]);
  const evidence = {
    kind: 'neverApplied',
    nodes,
    index,
    ...(before && { last: { index: before.index, at: before.t } }),
  } as const;
  const learned = shown.find(({ node }) => node === nodes[0])?.learned ?? timeOnly(to);
  return result('apply', overdue.length > 0 ? 'broken' : 'undecided', evidence, [before, learned], nodes[0]);
}
