// A fault of a client's link as it is requested and recorded, and the faults of this kind that are pending.
import type { ClientFault } from '../../../engine/protocol/control/client-fault.ts';
import type { Action } from './action.ts';

/** Selects a request. It holds only what the user has entered and nothing of the struck request, so it may be recorded. */
export interface RequestSelection {
  /** The name of the client. The default is any client but the app. */
  client?: string | undefined;
  key?: string | undefined;
  prefix?: string | undefined;
  /** The position of the request among the selected ones. Default: 1. */
  nth?: number | undefined;
}

export interface ClientFaultRequest extends RequestSelection {
  fault: ClientFault;
}

/** An action that has armed a fault that has not struck yet, or a strike that still holds its request. */
export type PendingClientFault = Action & { kind: 'armClientFault' | 'clientFault' };

/** Counts the holds that can apply to a client: those that are armed, or with `clientFault` those that hold a request. */
export function holdsFor(
  { clientFaults = [] }: { clientFaults?: readonly PendingClientFault[] | undefined },
  name: string,
  kind: PendingClientFault['kind'],
): number {
  const holds = clientFaults.filter((each) => each.kind === kind && each.fault === 'hold-request');
  return holds.filter(({ client = name }) => client === name).length;
}

/** Returns the pending faults after a report of an action. */
export function pendingAfter(
  pending: readonly PendingClientFault[],
  action: Action,
): readonly PendingClientFault[] {
  if (action.outcome === 'done') return pending;
  if (action.outcome === 'failed') return pending.filter(({ id }) => id !== action.id);
  const remaining = pending.filter(({ id }) => !action.ends?.includes(id));
  const isHold = action.kind === 'clientFault' && action.fault === 'hold-request';
  return action.kind === 'armClientFault' || isHold ? [...remaining, action] : remaining;
}
