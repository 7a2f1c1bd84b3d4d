// The channel to the parent process, which has started this one: Electron's parent port or Node's IPC. When it closes, the
// parent is gone.
import { type NodeMessage, type ParentMessage, READ_RECEIPT } from '../../protocol/control/control.ts';
import { inTime } from '../../replica/runtime/with-timeout.ts';
import { readClocks } from '../process/clock-reading.ts';
import { FOREGROUND_CLOCK, PROCESS_CLOCK } from '../process/process-clock.ts';

export interface ControlChannel {
  send(message: NodeMessage): void;
  onMessage(listener: (message: ParentMessage) => void): void;
  /** Called when the parent has died or closed the channel. */
  onGone(listener: () => void): void;
}

/** Electron's `process.parentPort`, as far as it is used here. */
interface ParentPort {
  postMessage(message: unknown): void;
  on(event: 'message', listener: (event: { data: unknown }) => void): void;
}

const { parentPort } = process as unknown as { parentPort?: ParentPort };

const READ_RECEIPT_MS_MAX = 5000;

/**
 * Resolves when the messages sent so far will survive an exit. Electron discards the unread messages of a process that has
 * exited, so a utility process waits until its parent returns a receipt. Node's IPC channel keeps them.
 */
export async function deliverMessages(): Promise<void> {
  if (parentPort === undefined) return;
  const receipt = new Promise<void>((resolve) => {
    parentPort.on('message', ({ data }) => data === READ_RECEIPT && resolve());
  });
  parentPort.postMessage(READ_RECEIPT);
  await inTime(receipt, READ_RECEIPT_MS_MAX, FOREGROUND_CLOCK);
}

/** Null when the process was started without such a channel. */
export function openControlChannel(): ControlChannel | null {
  if (parentPort !== undefined) {
    return {
      send: (message) => parentPort.postMessage(withClock(message)),
      onMessage: (listener) => parentPort.on('message', ({ data }) => isMessage(data) && listener(data)),
      // The port has no event for this. Chromium ends a utility process when its parent is gone.
      onGone: () => {},
    };
  }
  if (process.send === undefined) return null;
  return {
    send,
    onMessage: (listener) => void process.on('message', (data) => isMessage(data) && listener(data)),
    onGone: (listener) => {
      process.on('disconnect', listener);
      // It may have died while this process was still starting.
      if (!process.connected) listener();
    },
  };
}

/** Most messages that wait to be read by the parent, which may be paused or stopped in a debugger. */
const UNREAD_MAX = 1000;
/** The same for the reports of requests, which a test that blocks while its program runs reads afterwards. */
const UNREAD_REQUESTS_MAX = 50_000;
let unread = 0;
/** Those of the unread messages that have reports of requests, in order. */
const unreadRequests = new Set<NodeMessage>();
/** The latest dropped message with reports of requests. It has their total, so it precedes the next message. */
let lastDropped: NodeMessage | null = null;

/** Returns the messages with reports of requests that have not left this process, because the parent is not reading. */
export function unsentRequestMessages(): NodeMessage[] {
  return [...unreadRequests, ...(lastDropped === null ? [] : [withClock(lastDropped)])];
}

/** Drops statuses and events when too many wait: another status comes soon, and events have numbers that show a gap. */
function send(message: NodeMessage): void {
  const mayBeDropped = message.type === 'status' || message.type === 'events';
  const isReport = hasRequests(message);
  if (mayBeDropped && unread >= (isReport ? UNREAD_REQUESTS_MAX : UNREAD_MAX)) {
    if (isReport) lastDropped = message;
    return;
  }
  // The parent relies on a reply following every earlier report, or a report that shows the gap.
  if (lastDropped !== null) write(lastDropped);
  lastDropped = null;
  write(message);
}

function hasRequests(message: NodeMessage): boolean {
  return message.type === 'events' && message.events.some(({ event }) => event.type === 'requests');
}

function write(message: NodeMessage): void {
  unread++;
  const sent = withClock(message);
  if (hasRequests(message)) unreadRequests.add(sent);
  // An error is ignored: when the parent is gone, `disconnect` says so.
  process.send?.(sent, undefined, undefined, () => {
    unread--;
    unreadRequests.delete(sent);
  });
}

/** Adds a clock reading to a message that contains times, so that the parent can convert them to its own clock. */
function withClock(message: NodeMessage): NodeMessage {
  if (message.type !== 'status' && message.type !== 'events' && message.type !== 'entries') return message;
  return { ...message, clock: readClocks(PROCESS_CLOCK.wallTime) };
}

/** Only checks that there is a `type`: the parent is trusted with the rest. Electron and Node.js send other messages too. */
function isMessage(data: unknown): data is ParentMessage {
  return typeof data === 'object' && data !== null && 'type' in data && typeof data.type === 'string';
}
