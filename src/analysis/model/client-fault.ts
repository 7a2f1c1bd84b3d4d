// The faults of clients' links that are armed or hold a request, as the recorded actions show them.
import type { Action } from './action.ts';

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
