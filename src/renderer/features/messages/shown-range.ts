// Which moments the diagram shows: an election from its cause to its leader's first words, or the surroundings of the
// cursor, until somebody looks elsewhere. Times are milliseconds since 1970.
import { durationsOf } from '../../../../engine/protocol/control/durations.ts';
import type { FindingView } from '../../../analysis/model/finding-view.ts';
import { type Outline, type OutlineSpan, wonElections } from '../../../analysis/timeline/outline.ts';
import type { Edges } from '../../model/playback/time-range.ts';

export interface ShownRange extends Edges {
  /** What the times below the diagram count from. */
  origin: number;
}

/** A slow replay goes on until clients write again. So long the election stays in view, and the diagram grows with the cursor. */
const AFTER_ELECTION_MS = 150;
/** A longer wait for a leader is shown page by page. */
const SILENCE_MS_MAX = 100_000;
/** A slow replay of a gap begins and ends less than this share of it outside. */
const REPLAY_SHARE = 0.2;
const PAGE_MS = 250;
const SPAN_MS_MIN = 0.5;
const SPAN_MS_MAX = 120_000;

/** The last election, or the one during which `at` is; null where there is none. */
export function electionAround(outline: Outline, at: number | null): ShownRange | null {
  const won = wonElections(outline.spans);
  const near =
    at === null
      ? won.slice(-1)
      : won.filter((span) => Math.abs(span.at - at) < 2 * durationsOf(span.timing).electionMs);
  const elections = near.map((span) => electionOf(outline, span));
  if (at === null) return elections.at(-1) ?? null;
  const last = elections.findLast(({ from }) => from <= at);
  if (last !== undefined && at <= last.to) return last;
  const grown = last === undefined ? null : { ...last, to: at + (at - last.from) * 0.03 };
  if (last !== undefined && at <= last.to + AFTER_ELECTION_MS) return grown;
  // Over slow links the first write after an election takes longer, and a replay ends a little after that.
  const isAwaited = outline.gaps.some(
    ({ from, to }) => from <= (last?.to ?? 0) && to !== null && at <= to + (to - from) * REPLAY_SHARE,
  );
  return silenceAround(outline, at) ?? (isAwaited ? grown : null);
}

/** From the last write under a leader that fell silent to the election of the next: nobody asks before a timeout has passed. */
function silenceAround(outline: Outline, at: number): ShownRange | null {
  const gap = outline.gaps.find(
    ({ from, to }) => to !== null && from - (to - from) * REPLAY_SHARE <= at && at <= to,
  );
  if (gap === undefined) return null;
  const won = wonElections(outline.spans).find(
    (span) => Math.max(at, gap.from) < span.at && span.at <= (gap.to ?? at),
  );
  if (won === undefined || won.at - gap.from > SILENCE_MS_MAX) return null;
  const room = (won.at - gap.from) * 0.08;
  return { from: Math.min(at, gap.from - room), to: won.at + room, origin: gap.from };
}

function electionOf({ spans }: Outline, won: OutlineSpan): ShownRange {
  const { electionMs, contactMs } = durationsOf(won.timing);
  // Only the end of a longer election is shown.
  const before = spans.filter(({ at }) => won.at - electionMs < at && at < won.at);
  // Another leader in between had an election of its own.
  const campaigns = before.slice(before.findLastIndex(({ role }) => role === 'leader') + 1);
  const asked = campaigns.find(({ role }) => role === 'candidate' || role === 'preCandidate') ?? won;
  // The others may miss a leader before its end is known.
  const death = before.findLast(({ role, at }) => role === 'dead' && Math.abs(at - asked.at) < contactMs);
  const from = Math.min(asked.at, death?.at ?? asked.at);
  const length = Math.max(5, won.at - from);
  // The first words of the new leader, and not yet all that is written under it.
  const after = Math.min(length * 0.5, Math.max(20, length * 0.12));
  return { from: from - length * 0.15, to: won.at + after, origin: from };
}

/** Evidence that is spread over more time than this is shown in parts. */
const EVIDENCE_MS_MAX = 400;
const EVIDENCE_ROOM_MS = 5;

/** Returns the range of the messages that witness a finding, if `at` is the time of one of them. */
export function evidenceRange(finding: FindingView | undefined, at: number | null): Edges | undefined {
  if (finding === undefined || finding.witnesses.length === 0 || at === null) return undefined;
  if (![finding, ...finding.witnesses].some((each) => each.at === at)) return undefined;
  const times = finding.witnesses
    .flatMap((each) =>
      'call' in each ? [each.call.sentAt, each.at, each.call.repliedAt ?? each.at] : each.at,
    )
    .filter((time) => Math.abs(time - at) <= EVIDENCE_MS_MAX);
  return { from: Math.min(at, ...times) - EVIDENCE_ROOM_MS, to: Math.max(at, ...times) + EVIDENCE_ROOM_MS };
}

/**
 * What is shown until the user chooses another range: what a checker points at, all of a very short recording, an
 * election, or else a quarter of a second.
 */
export function automaticRange(outline: Outline | null, at: number | null, checked?: Edges): ShownRange {
  if (checked !== undefined && at !== null && checked.from <= at && at <= checked.to) {
    const room = Math.max(1, (checked.to - checked.from) * 0.05);
    return { from: checked.from - room, to: checked.to + room, origin: checked.from };
  }
  if (outline !== null && at !== null && outline.to - outline.from < PAGE_MS / 2) {
    const room = Math.max(SPAN_MS_MIN, (outline.to - outline.from) * 0.05);
    return { from: outline.from - room, to: outline.to + room, origin: outline.from };
  }
  const election = outline === null ? null : electionAround(outline, at);
  const page = Math.floor((at ?? outline?.to ?? 0) / PAGE_MS) * PAGE_MS;
  return election ?? { from: page - PAGE_MS * 0.1, to: page + PAGE_MS * 1.1, origin: page };
}

/** `factor` times as much; the moment at `share` of the width stays where it is. */
export function zoomedRange(
  range: ShownRange,
  factor: number,
  { share, isTimed }: { share: number; isTimed: boolean },
): ShownRange {
  const { from, to } = range;
  const spanMs = Math.min(
    isTimed ? SPAN_MS_MAX : Number.POSITIVE_INFINITY,
    Math.max(SPAN_MS_MIN, (to - from) * factor),
  );
  const left = from + (to - from - spanMs) * share;
  return { ...range, from: left, to: left + spanMs };
}

/** `share` of its width later, within what there is. */
export function movedRange(range: ShownRange, share: number, tape: Edges): ShownRange {
  const { from, to } = range;
  const spanMs = to - from;
  const left = Math.min(tape.to - spanMs / 2, Math.max(tape.from - spanMs / 2, from + share * spanMs));
  return { ...range, from: left, to: left + spanMs };
}
