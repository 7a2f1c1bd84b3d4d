// Describes the faults of a client's link and the requests that they select.
import { printable } from '../../engine/protocol/bytes/printable.ts';
import type { ClientFaultRequest, RequestSelection } from '../analysis/model/client-fault-request.ts';
import { shownKey } from './console/quoting.ts';

/** Returns words such as ` of alice on sold`, which follow "request". */
export function selectionWords({ client, key, prefix }: RequestSelection): string {
  const owner = client === undefined ? '' : ` of ${printable(client)}`;
  if (key !== undefined) return `${owner} on ${shownKey(key)}`;
  return prefix === undefined ? owner : `${owner} on a key that starts with ${shownKey(prefix)}`;
}

/** Returns words such as `the reply to the next request of alice`. */
export function targetWords({ fault, nth = 1, ...selection }: ClientFaultRequest): string {
  const request = `${nth === 1 ? 'the next request' : `request ${nth}`}${selectionWords(selection)}`;
  return fault === 'lose-reply' ? `the reply to ${request}` : request;
}

export function armedFaultText(request: ClientFaultRequest): string {
  const target = targetWords(request);
  const fate = request.fault === 'hold-request' ? 'held' : 'lost';
  return `${target.charAt(0).toUpperCase()}${target.slice(1)} will be ${fate}`;
}

export function strikeText({ fault, ...selection }: ClientFaultRequest, nodeName: string): string {
  const verb = { 'lose-request': 'Lost', 'lose-reply': 'Lost the reply to', 'hold-request': 'Held' }[fault];
  return `${verb} a request${selectionWords(selection)} at ${nodeName}`;
}
