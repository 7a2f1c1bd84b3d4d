// Finds the entry that a failed wait depended on in the log of one leader.
import type { LinkResult } from './diagnosis.ts';
import type { Call, Moment } from './run.ts';
import { result, type Scene, STEP_MS, type Tenure, timeOnly } from './scene.ts';

export interface Entry {
  /** The index in requests, and the index that the tester expects. They differ if the log has hidden entries. */
  index: number;
  appliedIndex: number;
  /** When the leader is first known to have it. */
  since: Moment;
  /** Whether `Start` shows that the entry is of the leader's own term. */
  isOwn: boolean;
  command?: string;
}

export function carries({ type, index, end }: Call, entry: number): boolean {
  return (
    index !== undefined && end !== undefined && entry <= end && (index < entry || type === 'InstallSnapshot')
  );
}

/** Returns the link, and the entry if the link held. `isRetry` selects the tester's last attempt instead of its first. */
export function appendLink(
  scene: Scene,
  tenure: Tenure,
  isRetry: boolean,
): { link: LinkResult; entry?: Entry } {
  const { run, wait } = scene;
  const { leader, calls, to } = tenure;
  const usesStart = wait.for === 'agreement' && wait.isRecorded && run.observed.includes('starts');
  const entry = usesStart ? startedEntry(scene, tenure, isRetry) : sentEntry(scene, tenure);
  if ('link' in entry && entry.evidence.kind !== 'noNewEntry') return { link: entry };
  if (calls.every(({ end }) => end === undefined))
    return {
      link: result('append', 'notObserved', { kind: 'notRecorded', what: 'entries' }, [tenure.first]),
    };
  if ('link' in entry) return { link: entry };
  const { index, since, command } = entry;
  const later = calls.filter(({ sent }) => sent.t >= since.t && sent.t <= to);
  // A leader may probe for the end of a follower's log before it sends entries.
  const isProbing = later.some(({ answer, end = 0 }) => answer?.isYes === false && end > 0);
  if (isProbing || !entry.isOwn || calls.some((call) => carries(call, index) || call.end === undefined)) {
    const evidence = {
      kind: 'appended',
      leader,
      index: entry.appliedIndex,
      ...(command !== undefined && { command }),
    } as const;
    return { entry, link: result('append', 'held', evidence, [since], leader) };
  }
  const isCertain = to - since.t >= STEP_MS && later.some(({ replied }) => replied);
  const evidence = { kind: 'neverSent', leader, index, at: since.t, requests: later.length } as const;
  return {
    link: result('append', isCertain ? 'broken' : 'undecided', evidence, [later.at(-1)?.sent, since], leader),
  };
}

function startedEntry(scene: Scene, tenure: Tenure, isRetry: boolean): Entry | LinkResult {
  const { run, wait } = scene;
  const { leader, term, from, to, calls } = tenure;
  const all = run.starts.filter(({ command }) => command === wait.command);
  const starts = all.filter(({ t }) => t >= wait.from);
  const accepted = starts.filter(({ isLeader }) => isLeader);
  const own = accepted.filter(
    (one) => one.node === leader && (one.term === term || (one.t >= from && one.t <= to)),
  );
  const start = own.findLast(({ t }) => isRetry && to - t >= 1.5 * STEP_MS) ?? own[0];
  const status = to - from >= STEP_MS ? 'broken' : 'undecided';
  if (start === undefined) {
    const lastSent = Math.min(to, calls.at(-1)?.sent.t ?? 0);
    const refused = starts.find(
      ({ node, t }) => node === leader && t > tenure.first.t + 10 && t < lastSent - 10,
    );
    if (refused !== undefined)
      return result('append', status, { kind: 'startRefused', leader, at: refused.t }, [refused], leader);
    const other = accepted.find(({ t }) => t >= from && t <= to);
    if (other === undefined) return noNewEntry(scene, tenure);
    const { node, index } = other;
    // A leader that has just been reconnected cannot know of its successor yet.
    const hasHeard = calls.some((call) => call.to === node && call.answer && call.answer.t < other.t);
    const evidence = {
      kind: 'startedElsewhere',
      node,
      index,
      term: other.term,
      leader,
      leaderTerm: term,
    } as const;
    return result('append', hasHeard ? status : 'undecided', evidence, [other], node);
  }
  const { index: returned, command } = start;
  const applies = run.applies.filter(
    (apply) => command !== undefined && apply.command === command && apply.t >= wait.from,
  );
  const isReturned = (index: number): boolean => all.some((one) => one.isLeader && one.index === index);
  // With retries, an index that is off by one equals the index of another attempt, except for one apply.
  const misplaced = applies.find(({ index }) => !isReturned(index));
  if (returned < 1 || misplaced !== undefined) {
    const evidence = {
      kind: 'startIndexDiffers',
      leader,
      returned,
      ...(misplaced && { applied: misplaced.index }),
    } as const;
    const isSent =
      misplaced === undefined ||
      calls.some((call) =>
        call.commands.some(([index, text]) => index === misplaced.index && text === command),
      );
    // If the requests agree with Start, the apply has the wrong index.
    if (isSent) return result('append', 'broken', evidence, [misplaced, start], leader);
  }
  const sent = calls.filter((call) => call.sent.t >= wait.from).flatMap(({ commands }) => commands);
  const index = sent.find(([at, text]) => text === command && at >= returned - 1)?.[0] ?? returned;
  const isExact = sent.some(([at, text]) => at === returned && text === command) && index > returned;
  return {
    index: isExact ? returned : index,
    appliedIndex: returned,
    since: start,
    isOwn: true,
    ...(command !== undefined && { command }),
  };
}

/** Without the result of `Start`, the requests show which entry to follow. */
function sentEntry(scene: Scene, tenure: Tenure): Entry | LinkResult {
  const { command, index: awaited, for: kind, from } = scene.wait;
  const calls = tenure.calls.filter(({ sent }) => sent.t <= tenure.to);
  const entryAt = (index: number, { sent }: Call): Entry => ({
    index,
    appliedIndex: index,
    isOwn: false,
    since: sent.t >= tenure.from ? sent : timeOnly(tenure.from),
    ...(command !== undefined && { command }),
  });
  const before = calls.reduce((last, { sent, end = 0 }) => (sent.t < from ? Math.max(last, end) : last), 0);
  for (const call of calls) {
    const { end = 0, endTerm = tenure.term, commands, sent } = call;
    if (awaited !== undefined && end >= awaited) return entryAt(awaited, call);
    if (sent.t < from) continue;
    if (kind === 'clients' && end > before && endTerm === tenure.term) return entryAt(end, call);
    const named = commands.find(([, text]) => command !== undefined && isSameCommand(text, command));
    if (named !== undefined) return entryAt(named[0], call);
  }
  return noNewEntry(scene, tenure);
}

/** An older recording holds a large integer only as the nearest double. */
function isSameCommand(text: string, command: string): boolean {
  return text === command || (/^\d{16,}$/.test(command) && Number(text) === Number(command));
}

function noNewEntry({ wait }: Scene, { leader, from, to, calls }: Tenure): LinkResult {
  const { command } = wait;
  // Clients try every node, so a leader that sends only heartbeats has not appended their commands.
  const isIdle = calls.every(({ sent, index, end }) => sent.t < from || (end !== undefined && index === end));
  const status = wait.for === 'clients' && isIdle && to - from >= 2 * STEP_MS ? 'broken' : 'undecided';
  return result(
    'append',
    status,
    { kind: 'noNewEntry', leader, ...(command !== undefined && { command }) },
    [timeOnly(from)],
    leader,
  );
}
