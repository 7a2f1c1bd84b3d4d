// Rewrites the errors of clients and nodes for the reader of a lesson, who has no use for addresses and error codes.
import type { LessonStall } from '../../../engine/analysis/model/cluster-view.ts';
import type { LessonEvent } from '../../shared/lessons/run-lesson.ts';

const TIMEOUT = /^(TIMEOUT|UNAVAILABLE)\b|\bwithin [\d,.]+ ?m?s\b|\btimed out\b|\bECONN[A-Z]+\b/;
const ADDRESS = /\b\d{1,3}(\.\d{1,3}){3}:\d+/g;

export function plainError(text: string): string {
  return TIMEOUT.test(text)
    ? 'The cluster did not complete the request in time.'
    : text.replace(ADDRESS, 'a node');
}

export function plainEvent(event: LessonEvent): LessonEvent {
  if (event.type === 'done' && !event.ok) {
    const text = plainError(event.lines.map((line) => line.text).join('\n'));
    return { ...event, lines: [{ tone: 'error', text }] };
  }
  if (event.type !== 'expected' || event.outcome.instead === null) return event;
  return { ...event, outcome: { ...event.outcome, instead: plainError(event.outcome.instead) } };
}

export function plainStall(stall: LessonStall): LessonStall {
  if (stall.kind === 'start') return stall;
  if (stall.kind === 'command') return { ...stall, error: plainError(stall.error) };
  return {
    ...stall,
    unmet: stall.unmet.map(({ text, instead }) => ({ text, instead: plainError(instead) })),
  };
}
