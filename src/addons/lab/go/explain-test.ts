// Collects what is known about why one test did not pass.

import type { TapeLine } from '../../../analysis/model/recording-line.ts';
import { diagnose } from '../../../checkers/diagnosis/diagnose.ts';
import type { Diagnosis } from '../../../checkers/diagnosis/diagnosis.ts';
import type { IndexHistory } from '../../../checkers/diagnosis/index-history.ts';
import type { Finding, Hint } from '../../../checkers/recording/rules.ts';
import type { CheckedTest } from './check-trace.ts';
import type { PanicStacks, Stacks } from './goroutine-dump.ts';
import type { GoOutcome } from './test-output.ts';

const LAST_MESSAGES_MAX = 4;

/** A request or reply that a node sent or received. */
export interface NodeMessage {
  at: number;
  action: 'sent' | 'received' | 'answered' | 'receivedReply';
  type: string;
  peer: string;
  fields: NonNullable<TapeLine['fields']>;
}

export interface Explanation {
  /** Null after a panic, and if the test was not recorded to its end. */
  diagnosis: Diagnosis | null;
  stacks: Stacks | null;
  /** The node that panicked, if that is known. */
  panicked: { node: string; lastMessages: NodeMessage[] } | null;
  /** What the nodes did before a panic. Other failures have their histories in `diagnosis`. */
  histories?: readonly IndexHistory[];
  /** The violations that are not known to have caused the failure. */
  alsoFound: readonly Finding[];
  hints: readonly Hint[];
}

type RecordedTest = Pick<CheckedTest, 'header' | 'lines' | 'verdict' | 'isTruncated' | 'durationMs'> &
  Partial<Pick<CheckedTest, 'addresses'>>;

/** `test` is null if the test was not recorded. `isInterrupted`: the user ended the test. */
export function explainTest(
  test: RecordedTest | null,
  outcome: GoOutcome,
  isInterrupted = false,
): Explanation {
  const { stacks = null } = outcome;
  const { findings = [], hints = [] } = test?.verdict ?? {};
  const known = { diagnosis: null, stacks, panicked: null, alsoFound: findings, hints };
  if (test === null || test.isTruncated || isInterrupted) return known;
  // A panic cuts the tester's wait short, so a step that had not happened yet is not at fault.
  if (stacks?.kind === 'panic') {
    const node = findPanickedNode(test, stacks);
    const { histories = [] } =
      diagnoseTest(test, node === null ? outcome : { ...outcome, panicked: node }) ?? {};
    return {
      ...known,
      histories,
      panicked: node === null ? null : { node, lastMessages: lastMessages(test, node) },
    };
  }
  const diagnosis = diagnoseTest(test, outcome);
  return { ...known, diagnosis, alsoFound: diagnosis?.others ?? findings };
}

function diagnoseTest(
  { header, lines, verdict, durationMs }: RecordedTest,
  outcome: GoOutcome,
): Diagnosis | null {
  if (!verdict) return null;
  const numbered = [...lines, { t: durationMs, outcome }].map((line, at) => ({ number: at + 2, line }));
  return diagnose(header, numbered, verdict.findings);
}

/** Uses the receiver's address, or else the only node that was running the handler. */
function findPanickedNode(
  { lines, addresses }: RecordedTest,
  { receivers, handler }: PanicStacks,
): string | null {
  const owner = receivers.map((address) => addresses?.get(address)).find(Boolean);
  if (owner !== undefined) return owner;
  // The handler may belong to a crashed server, whose calls are not in the recording.
  if (handler === null || lines.some(({ life }) => life === 'dead')) return null;
  const running = new Map<string | number, string | undefined>();
  for (const { n, recv, answer, reply } of lines) {
    if (recv !== undefined) running.set(recv, n);
    running.delete(answer ?? reply ?? '');
  }
  const [node = null, ...others] = new Set(running.values());
  return others.length === 0 ? node : null;
}

function lastMessages({ lines }: RecordedTest, node: string): NodeMessage[] {
  const requests = new Map<string | number, TapeLine>();
  const answers = new Map<string | number, TapeLine>();
  const messages: NodeMessage[] = [];
  for (const line of lines) {
    const { t: at, n, send, recv, answer, reply } = line;
    if (send !== undefined) requests.set(send, line);
    if (answer !== undefined) answers.set(answer, line);
    const request = requests.get(send ?? recv ?? answer ?? reply ?? '');
    if (n !== node || request === undefined) continue;
    const add = (action: NodeMessage['action'], peer = '', { fields = {} }: Partial<TapeLine> = {}) =>
      messages.push({ at, action, type: request.type ?? 'a call', peer, fields });
    if (send !== undefined) add('sent', request.to, request);
    else if (recv !== undefined) add('received', request.n, request);
    else if (answer !== undefined) add('answered', request.n, line);
    else add('receivedReply', request.to, answers.get(reply ?? ''));
  }
  return messages.slice(-LAST_MESSAGES_MAX);
}
