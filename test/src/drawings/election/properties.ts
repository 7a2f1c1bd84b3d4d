// The properties of an election's drawing. Each function yields the violations in one frame.
import type { Frame } from './frames.ts';
import { LATE_MS_MAX, SKEW_MS_MAX } from './recorded-run.ts';
import { nameOf, roleText } from './reports.ts';

/** A role is compared only where it lasts this long, because causal order can move its start. */
const STABLE_MS = 2 * SKEW_MS_MAX;

function* recordedArrows({ arrows, reports }: Frame): Generator<string> {
  const used = new Set<object>();
  for (const { message } of arrows) {
    const { sentAt, receivedAt } = message.recorded;
    const [direction, at] = sentAt === null ? ['received', receivedAt] : ['sent', sentAt];
    const ends = reports.messages.get(nameOf(message)) ?? [];
    const end = ends.find(
      (each) => each.direction === direction && Math.abs(each.at - at) <= SKEW_MS_MAX + 1 && !used.has(each),
    );
    if (end === undefined) yield `${nameOf(message)} is not recorded, or is drawn twice`;
    else used.add(end);
    const replyName = `${message.type}Response n${message.to}>n${message.from} `;
    const isAnswered = (): boolean => [...reports.messages.keys()].some((name) => name.startsWith(replyName));
    if (
      message.delivery === 'delivered' &&
      !ends.some((each) => each.direction === 'received' && !each.lost) &&
      !isAnswered()
    )
      yield `${nameOf(message)} is drawn as delivered, but no node has received it`;
  }
}

function* requestBeforeReply({ arrows }: Frame): Generator<string> {
  for (const { message: reply, x1, x2 } of arrows) {
    if (!(x1 <= x2)) yield `${nameOf(reply)} points backwards, from x=${x1} to x=${x2}`;
    if (!reply.type.endsWith('Response')) continue;
    const isAccepted = reply.body.voteGranted ?? reply.body.success;
    const requests = arrows.filter(
      ({ message: { type, from, to, term, delivery } }) =>
        `${type}Response` === reply.type &&
        from === reply.to &&
        to === reply.from &&
        delivery !== 'lost' &&
        (!isAccepted || term === reply.term),
    );
    if (requests.length === 0) yield `${nameOf(reply)} has no request`;
    else if (requests.every((request) => request.x2 > x1))
      yield `${nameOf(reply)} leaves before its request arrives`;
  }
}

/** A winner is elected after the votes of a majority, and commits after their acknowledgements. */
function* causeBeforeEffect({ election: { state, term, majority }, content }: Frame): Generator<string> {
  if (state.kind !== 'won') return;
  const effects = { RequestVoteResponse: 'elected', AppendEntriesResponse: 'firstCommit' };
  for (const [type, kind] of Object.entries(effects)) {
    const step = content.steps.find((each) => each.kind === kind);
    const replies = content.messages
      .filter((each) => each.type === type && each.term === term && each.to === state.leaderId)
      .filter(({ reply, delivery }) => reply.isAccepted && delivery === 'delivered')
      .filter(({ from }) => kind !== 'elected' || state.votes.includes(from));
    const causes = replies.filter(({ receivedAt }) => receivedAt <= step?.at + 0.01);
    const isComplete =
      kind === 'elected' || new Set(replies.map(({ from }) => from)).size === content.lanes.length - 1;
    if (step && isComplete && causes.length < Math.min(replies.length, majority - 1))
      yield `${kind} at ${step.at} precedes its ${type}: ${JSON.stringify(replies.map(({ recorded }) => recorded))}`;
  }
}

function* reportedRoles({ election, content, reports, view }: Frame): Generator<string> {
  const [from, to] = [election.originAt, election.state.kind === 'won' ? election.state.at : view.at];
  if (content.lanes.length !== view.nodes.length) yield `there are ${content.lanes.length} lanes`;
  for (const { nodeId, spans } of content.lanes) {
    const changes = [...reports.roles, ...reports.states].filter((each) => each.nodeId === nodeId);
    for (const start of [from, to, ...[...changes, ...spans].map(({ at }) => at)]) {
      const at = start + STABLE_MS;
      if (start < from || start > to || changes.some((each) => start < each.at && each.at <= at + STABLE_MS))
        continue;
      const span = spans.findLast((each) => each.at <= at);
      const [drawn, reported] = [span && roleText(span), reports.roleAt(nodeId, at)];
      if (drawn === reported || (drawn === 'unknown' && reported === 'starting')) continue;
      // The report of an exit can arrive after the process has ended.
      if (drawn === 'dead' && reports.roleAt(nodeId, at + LATE_MS_MAX) === 'dead') continue;
      // No report shows that the win waited for this node. If its clock is behind, its last change can follow the drawing's end.
      const { state } = election;
      const isBystander = state.kind === 'won' && nodeId !== state.leaderId && !state.votes.includes(nodeId);
      if (isBystander && start > to - SKEW_MS_MAX && drawn === reports.roleAt(nodeId, to - SKEW_MS_MAX))
        continue;
      yield `n${nodeId} is drawn as ${drawn} at ${at}, but reported ${reported}`;
    }
  }
}

function* drawnMajority({
  election: { state, term },
  arrows,
  captions,
  reports,
  view,
}: Frame): Generator<string> {
  if (state.kind !== 'won') return;
  if (!reports.wins.some((win) => win.nodeId === state.leaderId && win.term === term))
    yield `n${state.leaderId} has not won term ${term}`;
  const votes = arrows
    .map(({ message }) => message)
    .filter(
      (each) => each.type === 'RequestVoteResponse' && each.body.voteGranted && each.delivery !== 'lost',
    )
    .filter((each) => each.to === state.leaderId && each.term === term);
  const voters = new Set([state.leaderId, ...votes.map(({ from }) => from)]);
  const hasNote = captions.rounds.some(({ label, value }) => /No messages|missing/.test(label + value));
  if (voters.size <= view.nodes.length / 2 && !hasNote) yield `the winner has ${voters.size} drawn votes`;
}

function* failedRounds({ content, captions, reports }: Frame): Generator<string> {
  for (const { nodeId, term } of reports.wins) {
    if (
      content.rounds.some(
        (each) => each.kind === 'failed' && each.failure !== 'preVoteFailed' && each.term === term,
      )
    )
      yield `term ${term} is labelled as failed, but n${nodeId} won it`;
    const succeeded = reports.campaigns
      .filter((each) => each.nodeId === nodeId && each.term === term)
      .slice(-2);
    for (const { at, until = at, isFailed, label } of captions.rounds) {
      if (isFailed && succeeded.some((each) => at <= each.at && each.at < until))
        yield `"${label}" covers a round with which n${nodeId} won term ${term}`;
    }
  }
}

function* currentResult({ election: { state, term }, title, reports, view }: Frame): Generator<string> {
  if (/earlier/i.test(title)) return;
  const win = reports.wins.find((each) => each.term === term);
  if (state.kind !== 'won') {
    if (win !== undefined) yield `term ${term} is drawn as open, but n${win.nodeId} won it`;
    const isNext = term === 1 + Math.max(0, ...reports.wins.map((each) => each.term));
    if (title.includes(`term ${term}`) && !isNext && !reports.campaigns.some((each) => each.term >= term))
      yield `no node has campaigned for term ${term}`;
  } else if (win !== undefined && win.at < (view.faultResult?.startedAt ?? 0))
    yield `term ${term} was won before the result began`;
}

function* completeBroadcast({ election: { state, term }, arrows, reports, view }: Frame): Generator<string> {
  if (state.kind !== 'won') return;
  const drawn = arrows.map(({ message }) => nameOf(message));
  for (const { process } of view.nodes) {
    const prefix = `RequestVote n${state.leaderId}>n${process.nodeId} term ${term} `;
    for (const [name, ends] of reports.messages) {
      if (
        name.startsWith(prefix) &&
        ends.some(({ direction }) => direction === 'sent') &&
        !drawn.includes(name)
      )
        yield `${name} is recorded, but not drawn`;
    }
  }
}

function* foldedExchanges({ arrows, showsAll }: Frame): Generator<string> {
  if (showsAll) return;
  const seen = new Set<string>();
  for (const { message } of arrows) {
    const { type, from, to, isFaint, lost } = message;
    const link = `${type} n${from}>n${to}`;
    if (type.startsWith('AppendEntries') && seen.has(link)) yield `${link} is drawn twice`;
    seen.add(link);
    if (
      isFaint &&
      !lost &&
      arrows.some((each) => each.message.type === `${type}Response` && each.message.from === to)
    )
      yield `${link} is faint, but its reply is drawn`;
  }
}

function* runningTimers({ election, timers, view }: Frame): Generator<string> {
  for (const { nodeId, label } of timers) {
    const { process, status } = view.nodes.find((each) => each.process.nodeId === nodeId);
    if (election.state.kind === 'won' || process.state !== 'running') yield `n${nodeId} has a timer`;
    const expiresAt = status.at + status.raft.electionTimeoutMs - status.raft.electionElapsedMs;
    const errorMs = 1000 * Number(label.match(/[\d.]+/)[0]) - Math.max(0, expiresAt - view.at);
    if (Math.abs(errorMs) > 100 + SKEW_MS_MAX) yield `"${label}" of n${nodeId} is off by ${errorMs} ms`;
  }
}

export const PROPERTIES = {
  completeBroadcast,
  foldedExchanges,
  runningTimers,
  recordedArrows,
  requestBeforeReply,
  causeBeforeEffect,
  reportedRoles,
  drawnMajority,
  failedRounds,
  currentResult,
};
