// Describes a hang or a panic by the user's own goroutines.

import { shortened } from '../../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../../analysis/model/counted.ts';
import type { Explanation, NodeMessage } from '../go/explain-test.ts';
import {
  ACTIVITIES,
  type Activity,
  type Frame,
  type HangStacks,
  type PanicStacks,
  type StackGroup,
} from '../go/goroutine-dump.ts';

const GROUPS_SHOWN_MAX = 7;
const APPLIER_CALL = /^(?:CondInstall)?Snapshot$/;
const FIELDS_LENGTH_MAX = 110;

const VERBS: Readonly<Record<Activity, readonly [one: string, several: string]>> = {
  mutex: ['waits for a mutex', 'wait for a mutex'],
  send: ['is blocked sending on a channel', 'are blocked sending on a channel'],
  waitGroup: ['waits for a WaitGroup', 'wait for a WaitGroup'],
  call: ['waits for an RPC reply', 'wait for an RPC reply'],
  running: ['is running', 'are running'],
  condition: ['waits on a condition variable', 'wait on a condition variable'],
  receive: ['waits to receive from a channel', 'wait to receive from a channel'],
  select: ['waits in a select', 'wait in a select'],
  sleep: ['sleeps', 'sleep'],
  other: ['is', 'are'],
};

export function describeStacks({ stacks, panicked }: Pick<Explanation, 'stacks' | 'panicked'>): string[] {
  if (stacks === null) return [];
  return stacks.kind === 'hang' ? describeHang(stacks) : describePanic(stacks, panicked);
}

function place(frames: readonly Frame[]): string {
  return frames.map((frame) => `${frame.function} (${frame.file}:${frame.line})`).join(', called from ');
}

function total(groups: readonly StackGroup[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0);
}

/**
 * Puts the goroutines that can block the others first: channel sends, the calls of the tester's applier, which receives
 * nothing meanwhile, and nested calls, which may lock a mutex twice. One group of each activity follows.
 */
function selectGroups(groups: readonly StackGroup[]): StackGroup[] {
  const smallestFirst = groups.toSorted((left, right) => left.count - right.count);
  const doing = (name: Activity) => smallestFirst.filter(({ activity }) => activity === name);
  const suspects = new Set([
    ...doing('send').slice(0, GROUPS_SHOWN_MAX),
    ...smallestFirst.filter(({ frames }) => APPLIER_CALL.test(frames.at(-1)?.function ?? '')).slice(0, 2),
    ...doing('mutex')
      .filter(({ frames }) => frames.length > 1)
      .slice(0, 2),
  ]);
  // The largest group at a mutex shows the extent of the hang.
  const samples = ACTIVITIES.flatMap((name) => doing(name).at(name === 'mutex' ? -1 : 0) ?? []);
  return [...new Set([...suspects, ...samples, ...groups])].slice(
    0,
    Math.max(GROUPS_SHOWN_MAX, suspects.size + 1),
  );
}

function describeHang({ groups, test, isPartial }: HangStacks): string[] {
  const shown = selectGroups(groups);
  const omitted = total(groups) - total(shown);
  const rows = shown.map(
    ({ activity, count, frames }) =>
      `${counted(count, 'goroutine')} ${VERBS[activity][count === 1 ? 0 : 1]} in ${place(frames)}`,
  );
  if (omitted > 0) rows.push(`${counted(omitted, 'goroutine')} ${omitted === 1 ? 'is' : 'are'} elsewhere`);
  const start = test === null ? '' : `The test was at ${test.file}:${test.line}. `;
  const heading =
    groups.length === 0
      ? 'The stacks show no goroutine in your code.'
      : 'Your goroutines, including any that crashed servers and earlier tests left:';
  return [
    start + heading,
    ...rows.map((row) => `  ${row}`),
    ...(isPartial ? ['Some stacks could not be read, so goroutines may be missing.'] : []),
  ];
}

function describePanic(
  { frames, origin, isPartial }: PanicStacks,
  panicked: Explanation['panicked'],
): string[] {
  const [first] = frames;
  if (first === undefined && isPartial)
    return ['The stack could not be read, because other output is mixed into it.'];
  if (first === undefined)
    return [
      `The goroutine that panicked was not in your Raft${origin === null ? '' : `, but in ${place([origin])}`}.`,
    ];
  if (panicked === null)
    return [`The panic occurred in ${place(frames)}.`, 'The recording does not show which server panicked.'];
  const { node, lastMessages } = panicked;
  return [
    `${node} panicked in ${place(frames)}.`,
    ...(lastMessages.length === 0 ? [] : [`The last messages of ${node}:`]),
    ...lastMessages.map((message) => `  ${describeMessage(message)}`),
  ];
}

function describeMessage({ at, action, type, peer, fields }: NodeMessage): string {
  const name = type.charAt(0).toUpperCase() + type.slice(1);
  const event = {
    sent: `sent ${name} to ${peer}`,
    received: `received ${name} from ${peer}`,
    answered: `answered ${name} from ${peer}`,
    receivedReply: `received the reply to ${name} from ${peer}`,
  }[action];
  const values = Object.entries(fields)
    .map(([field, value]) => `${field}=${value}`)
    .join(' ');
  const shown = shortened(values, FIELDS_LENGTH_MAX);
  return `${(at / 1000).toFixed(3)} s  ${event}${shown === '' ? '' : `: ${shown}`}`;
}
