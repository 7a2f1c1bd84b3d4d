// Delays or drops what a node sends to the app, in the orders that real processes produce.
import type { NodeMessage } from '../../../engine/protocol/control/control.ts';
import type { NodeProcessListener } from '../../../src/cluster/local/node-launcher.ts';

/** Returns the delay of a message or of the exit in milliseconds, or null if the message is lost. */
export type Delivery = (what: NodeMessage | { type: 'exit' }) => number | null;

const EXIT_MS = 600;

const has = (what: Parameters<Delivery>[0], type: string): boolean =>
  what.type === 'events' && what.events.some(({ event }) => event.type === type);

const withLateExit =
  (delivery: Delivery): Delivery =>
  (what) =>
    what.type === 'exit' ? EXIT_MS : delivery(what);

export const DELIVERIES: Record<string, Delivery> = {
  'prompt reports': () => 0,
  'a late exit': withLateExit(() => 0),
  'a reply after the report': withLateExit((what) => (what.type === 'done' ? 300 : 0)),
  'a late report of the error': withLateExit((what) => (has(what, 'diskFailed') ? 300 : 0)),
  'a lost report of the error': withLateExit((what) => (has(what, 'diskFailed') ? null : 0)),
  'an exit before the reply and the report': (what) =>
    what.type === 'done' || has(what, 'diskFailed') ? 300 : 0,
  'each status before its events': withLateExit((what) => (what.type === 'events' ? 150 : 0)),
  'each status after its events': withLateExit((what) => (what.type === 'status' ? 150 : 0)),
  'a late report of the election': (what) => (has(what, 'leaderElected') ? 300 : 0),
};

/** Sends each event in a message of its own, so that `delivery` can separate them. */
export function deliver(listener: NodeProcessListener, delivery: () => Delivery | null): NodeProcessListener {
  const schedule = (what: Parameters<Delivery>[0], send: () => void): void => {
    const delayMs = delivery()?.(what);
    if (delayMs) setTimeout(send, delayMs);
    else if (delayMs !== null) send();
  };
  return {
    ...listener,
    onMessage: (message) => {
      const isSplit = message.type === 'events' && delivery() !== null;
      const parts = isSplit ? message.events.map((event) => ({ ...message, events: [event] })) : [message];
      for (const part of parts) schedule(part, () => listener.onMessage(part));
    },
    onExit: (end) => schedule({ type: 'exit' }, () => listener.onExit(end)),
  };
}
