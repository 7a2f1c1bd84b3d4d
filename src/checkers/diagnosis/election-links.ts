// Explains a period without a leader: whether nodes campaigned, and why no candidate won.
import { pendingCall } from './cluster-links.ts';
import type { LinkResult } from './diagnosis.ts';
import type { Rejection, RejectionReason, WrongLastTerm } from './evidence.ts';
import type { Call, Moment } from './run.ts';
import { ELECTION_MS, result, type Scene, type Tenure, timeOnly } from './scene.ts';

/** A candidate needs a moment to act on a vote, and may save a new term before it sends a request. */
const REACTION_MS = 50;

/** The requests of one node in one term. */
interface Candidacy {
  candidate: string;
  term: number;
  calls: [Call, ...Call[]];
  /** When the candidate showed a later term, or the end of the scene. */
  end: number;
}

/** Returns the two links for a leader that was elected. */
export function electedLinks({ leader, term, first }: Tenure): LinkResult[] {
  return [
    result('campaign', 'held', { kind: 'campaigned', nodes: [leader] }, [first], leader),
    result('election', 'held', { kind: 'elected', leader, term }, [first], leader),
  ];
}

/** Returns null unless two connected nodes sent requests as leaders of the latest term. */
export function twoLeadersLinks({ tenures, from }: Scene): LinkResult[] | null {
  const active = tenures.filter(({ calls, to }) => to > from && (calls.at(-1)?.sent.t ?? 0) >= from);
  const term = active.reduce((highest, tenure) => Math.max(highest, tenure.term), 0);
  const rivals = active.filter((tenure) => tenure.term === term);
  if (rivals.length < 2) return null;
  const leaders = rivals.map(({ leader }) => leader);
  const moments = rivals.map(({ first }) => first);
  return [
    result('campaign', 'held', { kind: 'campaigned', nodes: leaders }, moments),
    result('election', 'broken', { kind: 'twoLeaders', leaders, term }, moments, leaders.at(-1)),
  ];
}

/** Explains the time from `from` to the end of the scene, in which no connected node led. */
export function leaderlessLinks(scene: Scene, from: number): LinkResult[] {
  const { run, group, to } = scene;
  const status = to - from >= ELECTION_MS ? 'broken' : 'undecided';
  const requests = run.calls.filter(
    (call) =>
      call.type === 'RequestVote' && group.includes(call.from) && call.sent.t >= from && call.sent.t <= to,
  );
  const candidacies = candidaciesOf(scene, requests);
  const nodes = group.filter((node) => requests.some((call) => call.from === node));
  const campaigned = result('campaign', 'held', { kind: 'campaigned', nodes }, [requests[0]?.sent]);
  const unused = unusedVotes(scene, candidacies, status);
  if (unused !== null) return [campaigned, ...unused];
  const last = requests.at(-1)?.sent;
  if (last === undefined || to - last.t >= ELECTION_MS) {
    const since = last ?? timeOnly(from);
    const hasPreVotes = run.preVotes.some(({ t, node }) => t > since.t && group.includes(node));
    const evidence = { kind: 'noCampaign', from: since.t, to, hasPreVotes } as const;
    return [result('campaign', hasPreVotes ? 'undecided' : status, evidence, [since])];
  }
  const rejected = requests.filter((call) => call.answer?.isYes === false && group.includes(call.to));
  const reasonOf = rejectionReasons(scene, requests);
  const reasons = rejected.map(reasonOf);
  const rejections = { term: 0, voted: 0, log: 0, none: 0, unknown: 0 };
  for (const reason of reasons) rejections[reason] += 1;
  for (const node of rejections.none > 0 ? [] : group) {
    const own = rejected.filter((call, position) => call.to === node && reasons[position] === 'log');
    const hasVoted = requests.some((call) => call.to === node && call.answer?.isYes);
    if (nodes.includes(node) || hasVoted || own.length < 3) continue;
    const evidence = { kind: 'voterNeverCampaigned', node, rejections: own.length, from, to } as const;
    return [result('campaign', status, evidence, [own.at(-1)?.answer, own[0]?.answer], node)];
  }
  const example = rejected[reasons.indexOf('none')];
  const ended = candidacies.filter(({ end }) => end < to);
  const incomplete = ended.filter(({ candidate, calls }) =>
    group.some((node) => node !== candidate && !calls.some((call) => call.to === node)),
  );
  const [stalled] = incomplete;
  const wrong = findWrongLastTerm(scene, rejected);
  const evidence = {
    kind: 'noWinner',
    terms: new Set(requests.map(({ term }) => term)).size,
    rejections,
    ...(example !== undefined && { example: describeRejection(scene, example) }),
    ...(wrong !== null && { wrongLastTerm: wrong.evidence }),
    lateVotes: ended.flatMap(({ calls, end }) =>
      calls.filter((call) => call.answer?.isYes && !isInTime(call, end)),
    ).length,
    incomplete: incomplete.length,
    ...(stalled !== undefined && pendingCall(stalled.calls, stalled.end, stalled.end - REACTION_MS)),
  } as const;
  const shown = wrong?.request ?? example ?? rejected[0] ?? requests[0];
  const isReadable = requests.every(({ answer }) => answer === undefined || answer.isYes !== undefined);
  return [
    campaigned,
    result(
      'election',
      isReadable ? status : 'undecided',
      evidence,
      [shown?.sent, shown?.answer],
      wrong?.request.from ?? example?.to,
    ),
  ];
}

function findWrongLastTerm(
  { run, group }: Scene,
  rejected: readonly Call[],
): { request: Call; evidence: WrongLastTerm } | null {
  for (const candidate of group) {
    const request = rejected.findLast(({ from }) => from === candidate);
    if (request?.index === undefined) continue;
    const { index, sent } = request;
    const sentTerm = request.indexTerm ?? negativeLastTerm(request);
    const reached = run.calls.filter(
      ({ type, to, arrived }) => type !== 'RequestVote' && to === candidate && arrived,
    );
    const accepted = reached.findLast(
      (call) => call.answer?.isYes && call.answer.t < sent.t && call.end === index && call.index !== index,
    );
    if (sentTerm === undefined || accepted?.endTerm === undefined || accepted.endTerm === sentTerm) continue;
    // A later leader may have replaced the entry, and a restart may have lost it.
    if (request.term <= accepted.term || reached.some(({ term }) => term > accepted.term)) continue;
    if (run.stops.some(({ node, t }) => node === candidate && t > accepted.sent.t && t < sent.t)) continue;
    return { request, evidence: { candidate, at: sent.t, index, sentTerm, entryTerm: accepted.endTerm } };
  }
  return null;
}

/** The body of a request omits a negative term, so only the program's own fields have it. */
function negativeLastTerm({ fields = {} }: Call): number | undefined {
  const value = Object.entries(fields).find(([name]) => /last_?(?:log_?)?term/i.test(name))?.[1];
  return typeof value === 'number' && value < 0 ? value : undefined;
}

function candidaciesOf({ run, to }: Scene, requests: readonly Call[]): Candidacy[] {
  const candidacies = new Map<string, Candidacy>();
  for (const call of requests) {
    const { from: candidate, term } = call;
    const known = candidacies.get(`${term} ${candidate}`);
    if (known !== undefined) known.calls.push(call);
    else candidacies.set(`${term} ${candidate}`, { candidate, term, calls: [call], end: to });
  }
  const recent = run.calls.filter(({ sent, replied }) => (replied ?? sent).t >= (requests[0]?.sent.t ?? to));
  for (const candidacy of candidacies.values()) {
    const { candidate, term } = candidacy;
    for (const call of recent) {
      const own = (call.answer?.term ?? 0) > term ? call.replied : undefined;
      const sign =
        call.from === candidate
          ? call.term > term
            ? call.sent
            : own
          : call.to === candidate && call.term > term
            ? call.arrived
            : undefined;
      candidacy.end = Math.min(candidacy.end, sign?.t ?? to);
    }
  }
  return [...candidacies.values()];
}

function isInTime({ replied }: Call, end: number): boolean {
  return replied !== undefined && replied.t <= end - REACTION_MS;
}

/** Returns null unless a candidate had the votes of a majority and sent nothing as leader. */
function unusedVotes(
  scene: Scene,
  candidacies: readonly Candidacy[],
  status: 'broken' | 'undecided',
): LinkResult[] | null {
  const { run } = scene;
  const winners = candidacies.flatMap((candidacy) => {
    const votes = candidacy.calls.filter((call) => call.answer?.isYes && isInTime(call, candidacy.end));
    const voters = [...new Set(votes.map(({ to }) => to))];
    const moments = votes.map(({ replied }) => replied as Moment).sort((left, right) => left.t - right.t);
    const won = moments[run.majority - 2];
    return won !== undefined && voters.length + 1 >= run.majority ? [{ ...candidacy, voters, won }] : [];
  });
  const [first] = winners;
  if (first === undefined) return null;
  const { candidate, term, voters, won, calls, end } = first;
  const pending = pendingCall(calls, won.t, end - REACTION_MS);
  const hasLed = run.starts.some(
    (start) => start.isLeader && start.node === candidate && start.term === term,
  );
  if (!hasLed) {
    const evidence = {
      kind: 'votesUnused',
      candidate,
      term,
      voters,
      at: won.t,
      count: winners.length,
      ...pending,
    } as const;
    return [result('election', status, evidence, [calls[0].sent, won], candidate)];
  }
  const evidence = {
    kind: 'leaderSilent',
    leader: candidate,
    term,
    since: won.t,
    to: end,
    ...pending,
  } as const;
  return [
    result('election', 'held', { kind: 'elected', leader: candidate, term }, [won], candidate),
    result('leadership', status, evidence, [won], candidate),
  ];
}

/** `requests` are those of the period without a leader, in which no log changes. */
function rejectionReasons({ run }: Scene, requests: readonly Call[]): (call: Call) => RejectionReason {
  const votes = new Map<string, Set<string>>();
  /** The latest entry that each node has sent as leader or accepted, as its term and index. */
  const latest = new Map<string, readonly [number, number]>();
  const vote = (voter: string, term: number, candidate: string): void => {
    votes.set(`${term} ${voter}`, (votes.get(`${term} ${voter}`) ?? new Set<string>()).add(candidate));
  };
  let hasEntries = run.starts.some(({ isLeader }) => isLeader) || run.saves.some(({ last = 0 }) => last > 0);
  for (const { type, from, to, term, answer, end = 0, endTerm = 0 } of run.calls) {
    vote(from, term, from);
    // A node that follows the leader of a term has no use for another candidate of that term.
    if (answer?.isYes) vote(to, term, from);
    hasEntries ||= end > 0;
    if (type === 'RequestVote') continue;
    for (const node of answer?.isYes ? [from, to] : [from])
      if (isLater([endTerm, end], latest.get(node) ?? [0, 0])) latest.set(node, [endTerm, end]);
  }
  return ({ from, to, term, answer, index, indexTerm }) => {
    const at = answer?.t ?? 0;
    const hasLaterTerm = requests.some(
      (own) => own.from === to && own.term > term && own.sent.t <= at + REACTION_MS,
    );
    if ((answer?.term ?? 0) > term || hasLaterTerm) return 'term';
    if ([...(votes.get(`${term} ${to}`) ?? [])].some((candidate) => candidate !== from)) return 'voted';
    if (!hasEntries) return 'none';
    if (index === undefined || indexTerm === undefined) return 'unknown';
    const own = requests.find((request) => request.from === to);
    const isNewer = isLater(latest.get(to) ?? [0, 0], [indexTerm, index]);
    if (own?.index === undefined || own.indexTerm === undefined) return isNewer ? 'log' : 'unknown';
    return isLater([own.indexTerm, own.index], [indexTerm, index]) ? 'log' : isNewer ? 'unknown' : 'none';
  };
}

function isLater(
  [term, index]: readonly [number, number],
  [otherTerm, otherIndex]: readonly [number, number],
): boolean {
  return term > otherTerm || (term === otherTerm && index > otherIndex);
}

function describeRejection(
  { run }: Scene,
  { from: candidate, to: voter, term, answer, sent }: Call,
): Rejection {
  const { t: at, line } = answer ?? sent;
  const saved = run.saves.findLast((save) => save.node === voter && save.line < line);
  const vote = saved?.term === term ? saved.vote : null;
  const isLeftOver = vote != null && !run.calls.some((call) => call.from === vote && call.term === term);
  return { voter, candidate, term, at, ...(isLeftOver && { savedVote: vote }) };
}
