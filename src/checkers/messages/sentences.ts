// Phrases that the findings of several rules share.
import { endOf } from './calls.ts';
import type { Acknowledgment, Moment, NodeFacts } from './facts.ts';

export function secondsOf({ t }: Pick<Moment, 't'>): string {
  return `${(t / 1000).toFixed(3)} s`;
}

export function entryName(index: number, term: number | undefined): string {
  return term === undefined ? `entry ${index}` : `entry ${index} of term ${term}`;
}

/** Joins names as in "S0, S1 and S2". */
export function listed(names: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(names);
}

/** Describes an acknowledgment and the later events that may have removed the entry. */
export function acknowledgmentStory(
  node: NodeFacts,
  { call, at, index, entryTerm, shorter }: Acknowledgment,
): { details: string[]; witnesses: (Moment | null | undefined)[] } {
  const details = [
    `At ${secondsOf(at)}, ${node.label} acknowledged ${entryName(index, entryTerm)} to ${call.from.label}, the leader of term ${call.term}. No later leader has reached it since.`,
  ];
  const witnesses: (Moment | null | undefined)[] = [call.sent, at];
  if (shorter?.answer) {
    details.push(
      `At ${secondsOf(shorter.answer.at)}, it accepted a request that was sent at ${secondsOf(shorter.sent)} and ends at entry ${endOf(shorter)}.`,
    );
    witnesses.push(shorter.sent, shorter.answer.at);
  }
  if (node.restartedAt !== null && node.restartedAt.order > at.order) {
    details.push(`It restarted at ${secondsOf(node.restartedAt)}.`);
    witnesses.push(node.restartedAt);
  }
  return { details, witnesses };
}
