// Turns the history of an index into text, for the command line and the window.
import { secondsOf } from '../messages/sentences.ts';
import { nameOf } from '../recording/rules.ts';
import { seconds } from './evidence-text.ts';
import type { HistoryEvent, IndexHistory, SaveEvent } from './index-history.ts';

export function describeHistories(histories: readonly IndexHistory[]): string[] {
  return histories.flatMap((history) => [
    `${historyHeading(history)}:`,
    ...history.events.map((event) => `${secondsOf(event).padStart(10)}  ${describeEvent(event)}`),
    ...describeRestart(history),
  ]);
}

export function historyHeading({ node, index }: IndexHistory): string {
  return `History of ${index === null ? '' : `index ${index} on `}${nameOf(node)}`;
}

export function describeRestart({ node, idleSinceRestartMs: ms }: IndexHistory): string[] {
  if (ms === null) return [];
  const age = ms < 50 ? `${Math.ceil(ms)} ms` : seconds(ms);
  return [`${nameOf(node)} had restarted ${age} before the failure and had applied nothing since.`];
}

/** Returns a phrase whose subject is the node. */
export function describeEvent(event: HistoryEvent): string {
  switch (event.kind) {
    case 'restarted':
      return event.firstIndex === undefined
        ? 'restarted'
        : `restarted with a compacted log (known from index ${event.firstIndex})`;
    case 'started':
      return `returned index ${event.index} and term ${event.term} from Start${commandText(event.command)}`;
    case 'received':
      return describeRequest(event);
    case 'saved':
      return describeSave(event);
    case 'applied':
      return `applied index ${event.index}${commandText(event.command)}`;
    case 'deliveredSnapshot':
      return `delivered snapshot ${event.index}${sizeText(event.bytes)} on applyCh`;
  }
}

function sizeText(bytes: number | undefined): string {
  return bytes === undefined ? '' : ` (${bytes} bytes)`;
}

function commandText(command: string | undefined): string {
  if (command === 'no command') return ` (${command})`;
  return command === undefined ? '' : ` (command ${command.replace(/\p{Cc}/gu, ' ')})`;
}

function describeRequest(request: Extract<HistoryEvent, { kind: 'received' }>): string {
  const { type, from, term, index, indexTerm, end, commit, isAccepted } = request;
  const source = `from ${nameOf(from)} in term ${term}`;
  // A reply to InstallSnapshot does not show whether the node installed the snapshot.
  const verb =
    isAccepted === false ? 'rejected' : isAccepted && type === 'AppendEntries' ? 'accepted' : 'received';
  if (index === undefined || end === undefined) return `${verb} ${type} ${source}`;
  if (type === 'InstallSnapshot') return `${verb} snapshot ${index}${sizeText(request.bytes)} ${source}`;
  const entries = end === index + 1 ? `entry ${end}` : `entries ${index + 1} to ${end}`;
  const previous = `entry ${index}${indexTerm === undefined ? '' : ` of term ${indexTerm}`}`;
  const content = end === index ? `a heartbeat (after ${previous})` : entries;
  return `${verb} ${content} ${source}${commit === undefined ? '' : `, leaderCommit ${commit}`}`;
}

function describeSave({ last, previousLast = last, snapshotBytes, requestEnd }: SaveEvent): string {
  const log = last === undefined ? 'saved its state' : `saved a log ending at ${last}`;
  if (requestEnd !== undefined) return `${log} for a request ending at ${requestEnd}`;
  const text = last === undefined || previousLast === last ? log : `${log} (previously ${previousLast})`;
  if (snapshotBytes === undefined) return text;
  if (snapshotBytes === 0) return `${text} and an empty snapshot`;
  return `${text} and a snapshot of ${snapshotBytes} bytes`;
}
