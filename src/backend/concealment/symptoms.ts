// Removes the causes from single reports, and leaves what an operator could observe.

import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { INJECTED_DETAIL, NO_FAULTS } from '../../../engine/protocol/control/faults.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type NodeDamage, type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import type { LessonLine, LessonStall, LessonView } from '../../analysis/model/lesson-view.ts';
import type { TypedWrite } from '../../analysis/model/typed-write.ts';
import { exitReason } from '../../cluster/local/exit-reason.ts';

function withoutInjectedMark(text: string): string {
  return text.replaceAll(` (${INJECTED_DETAIL})`, '');
}

export function statusSymptoms(report: NodeStatus): NodeStatus {
  const { injectedDamage: _damage, injectedPlaces: _places, ...status } = report;
  const { snapshots } = status;
  return {
    ...status,
    faults: NO_FAULTS,
    ...(snapshots?.receiveError && {
      snapshots: { ...snapshots, receiveError: withoutInjectedMark(snapshots.receiveError) },
    }),
  };
}

/** Returns null for a report of injected faults. */
export function eventSymptoms(report: NodeEvent): NodeEvent | null {
  const event = { ...report.event };
  if (event.type === 'faultsChanged') return null;
  if (event.type === 'diskFailed') delete event.place;
  if (event.type === 'stopping') event.reason = withoutInjectedMark(event.reason);
  if ('message' in event && event.type !== 'messageSent' && event.type !== 'messageReceived')
    event.message = withoutInjectedMark(event.message);
  return { ...report, event };
}

/** `shown` is the previous result for the same node. A paused process still seems to run. */
export function processSymptoms(report: ProcessView, shown: ProcessView | undefined): ProcessView {
  const { nodeId, name, state, pid, clientAddress, peerAddress, dataDir, restarts, at } = report;
  const { isSimulated, pace, gracePeriodMs, damage } = report;
  const isWiped = report.exit?.reason === WIPED;
  const isUnnoticed =
    shown !== undefined &&
    (state === 'paused' ||
      (state === 'running' && shown.state === 'running') ||
      (state === 'stopped' && isWiped));
  const detected = state === 'running' ? detectedDamage(damage) : undefined;
  return {
    nodeId,
    state: isUnnoticed ? shown.state : state,
    at: isUnnoticed ? shown.at : at,
    pid,
    clientAddress,
    peerAddress,
    dataDir,
    restarts,
    ...(name !== undefined && { name }),
    ...(isSimulated && { isSimulated }),
    ...(pace !== undefined && { pace }),
    ...(gracePeriodMs !== undefined && { gracePeriodMs }),
    ...(detected && { damage: detected }),
    exit: isWiped ? (shown?.exit ?? null) : exitSymptoms(report),
  };
}

/** A node knows that it lacks entries or has diverged, but not why. */
function detectedDamage(damage: NodeDamage | undefined): NodeDamage | undefined {
  if (!damage?.isDetected) return undefined;
  return { cause: damage.cause === 'diverged' ? 'diverged' : 'unknown', isDetected: true };
}

function exitSymptoms({ exit, isSimulated }: ProcessView): ProcessView['exit'] {
  if (exit === null) return null;
  const { code, signal, reason, at } = exit;
  // A machine that loses power leaves no exit code.
  if (code === ExitCode.powerCut)
    return { code: null, signal: null, reason: 'ended without an exit code', at };
  if (signal === null) return { code, signal, reason: withoutInjectedMark(reason), at };
  return { code, signal, reason: exitReason({ code, signal, errorTail: '' }, isSimulated), at };
}

export function writeSymptoms(write: TypedWrite): TypedWrite {
  const attempts = write.attempts.map((attempt) => {
    if (attempt.type !== 'accepted') return attempt;
    const { killPoint: _killPoint, ...observed } = attempt;
    return observed;
  });
  return { ...write, attempts };
}

/** Removes the commands and checks that follow the first `shownLineCount` lines. */
export function lessonSymptoms(lesson: LessonView, shownLineCount: number): LessonView {
  const isText = ({ kind }: LessonLine): boolean => kind === 'said' || kind === 'question';
  const { stop, stall } = lesson;
  return {
    ...lesson,
    lines: lesson.lines.filter((line, position) => position < shownLineCount || isText(line)),
    ...(stop && { stop: { ...stop, details: [], upcoming: [] } }),
    ...(stall && { stall: stallSymptoms(stall) }),
  };
}

function stallSymptoms(stall: LessonStall): LessonStall {
  if (stall.kind === 'start') return stall;
  return { kind: 'hidden', isWaiting: stall.kind === 'expectations' && stall.isWaiting };
}

/** Returns the view with which a concealment begins. Its history stays, because the reader has seen it. */
export function viewSymptoms(view: ClusterView): ClusterView {
  const { faults: _faults, clientFaults: _clientFaults, faultResult: _result, ...rest } = view;
  const nodeSymptoms = ({ process, status, lastWords, recovery }: NodeView): NodeView => ({
    process: processSymptoms(process, process),
    status: status && statusSymptoms(status),
    lastWords: lastWords && statusSymptoms(lastWords),
    disk: [],
    links: [],
    recovery,
  });
  return { ...rest, nodes: view.nodes.map(nodeSymptoms), changes: [], experiment: null, isConcealed: true };
}
