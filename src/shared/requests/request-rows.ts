// Puts requests on one time axis with the actions, exits and elections of the cluster, and words their outcomes.
import {
  type ClientRequest,
  isCommittedInDoubt,
  type RequestList,
} from '../../analysis/model/client-request.ts';
import type { OutlineMark } from '../../analysis/timeline/outline.ts';
import { actionText } from '../action-text.ts';

export type RequestRow = ClientRequest | { at: number; note: string };

/** Returns the requests and the notes in order of time. */
export function requestRows(
  { requests, gaps }: Omit<RequestList, 'dropped'>,
  marks: readonly OutlineMark[],
): RequestRow[] {
  const notes = [
    ...marks.flatMap(noteOf),
    ...gaps.map(({ at, reason }) => ({ at, note: `${reason}, so its last requests may be missing here` })),
  ];
  return [...requests, ...notes].sort((left, right) => left.at - right.at);
}

function noteOf(mark: OutlineMark): RequestRow | [] {
  // A kill at a kill point is recorded after the exit, whose gap names it.
  if (mark.source === 'action' && mark.action.kind !== 'killAt')
    return { at: mark.at, note: actionText(mark.action) };
  if (mark.source !== 'node' || mark.event.type !== 'leaderElected') return [];
  return { at: mark.at, note: `n${mark.nodeId} was elected leader in term ${mark.event.term}` };
}

/** Returns what the nodes observed, such as `OK` or `committed, no reply: n1 was killed`. */
export function outcomeText(request: ClientRequest): string {
  const { fault, noReply, isWrite } = request;
  if (fault === undefined) return replyText(request);
  const { kind, releasedAt, lostReply } = fault;
  if (kind === 'lose-request') return 'request lost, never executed';
  if (kind === 'hold-request') {
    if (releasedAt !== undefined) return `held and released, then ${replyText(request)}`;
    return noReply === undefined ? 'held' : `held, no reply: ${noReply.reason}`;
  }
  if (lostReply === undefined) return replyText(request);
  return `${isWrite ? `${fateText(request)}, ` : ''}reply lost: ${lostReply.text}`;
}

function replyText(request: ClientRequest): string {
  const { reply, noReply } = request;
  if (reply === undefined) {
    if (noReply === undefined) return `${fateText(request)}, no reply yet`;
    return `${fateText(request)}, no reply${noReply.isCertain ? '' : ' reported'}: ${noReply.reason}`;
  }
  const late = reply.isAfterClose ? ', after the client had closed its side of the connection' : '';
  if (reply.kind === 'timeout') return `${fateText(request)}, reply: TIMEOUT${late}`;
  if (request.appliedAs !== undefined)
    return `${reply.text}, applied once as entry ${request.appliedAs}${late}`;
  return `${request.isUnchanged ? 'not written, reply: ' : ''}${reply.text}${late}`;
}

function fateText({ entry }: ClientRequest): string {
  if (entry?.fate === undefined) return 'unknown';
  return entry.fate === 'committed' ? 'committed' : 'never committed';
}

/** Returns the label of a stale read or of a repeated write, or an empty string. */
export function requestLabel({ repeatOf, isStale }: ClientRequest): string {
  if (isStale) return 'stale read';
  return repeatOf === undefined ? '' : `same write as request ${repeatOf}`;
}

/** Returns whether the request is one that the list points out. */
export function isNotable(request: ClientRequest): boolean {
  return isCommittedInDoubt(request) || request.repeatOf !== undefined || request.fault !== undefined;
}
