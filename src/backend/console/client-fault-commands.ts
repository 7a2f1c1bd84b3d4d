// The console's commands that arm or disarm a fault of a client's link, or release held requests.

import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../analysis/model/counted.ts';
import { armedFaultText } from '../../shared/client-fault-text.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import type { ClientFaults } from '../cluster/client-faults.ts';

type ClientFaultCommand = Extract<ConsoleCommand, { type: 'clientFault' | 'releaseRequest' | 'disarm' }>;

const LISTED_NAMES_MAX = 10;

/** Resolves to the reply. `names` are those of the clients that have connected, oldest first. */
export async function performClientFault(
  command: ClientFaultCommand,
  faults: ClientFaults,
  names: ReadonlySet<string>,
): Promise<string> {
  if (command.type === 'clientFault') {
    const { type: _, ...request } = command;
    await faults.arm(request);
    const next = request.fault === 'hold-request' ? '"release-request" to execute it' : '"disarm" to cancel';
    return `${unknownClientNote(request.client, names)}${armedFaultText(request)}. Run ${next}`;
  }
  const owner = command.client === undefined ? '' : ` of ${printable(command.client)}`;
  if (command.type === 'disarm') {
    const count = await faults.cancel(command.client);
    if (count > 0) return `Disarmed ${counted(count, 'fault')}`;
    throw new Error(`No fault waits for a request${owner}. To end other faults, run "heal".`);
  }
  const count = await faults.release(command.client);
  if (count > 0) return `Released ${counted(count, 'request')}`;
  throw new Error(`No request${owner} is held. Run "hold-request", and then send a request.`);
}

function unknownClientNote(client: string | undefined, names: ReadonlySet<string>): string {
  if (client === undefined || names.has(client)) return '';
  const latest = [...names].slice(-LISTED_NAMES_MAX).map(printable).join(', ');
  const others = names.size > LISTED_NAMES_MAX ? ` and ${names.size - LISTED_NAMES_MAX} more` : '';
  return `No client named "${printable(client)}" has connected yet${latest && `, only ${latest}${others}`}. `;
}
