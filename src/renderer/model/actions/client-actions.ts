// The actions on the link of one client.
import { CLIENT_FAULTS, type ClientFault } from '../../../../engine/protocol/control/client-fault.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { type Action, type ActionEntry, SEPARATOR } from './action.ts';

const TEXTS: Record<ClientFault, Pick<Action, 'label' | 'description'>> = {
  'lose-request': { label: 'Lose the next request', description: 'It is never executed' },
  'lose-reply': { label: 'Lose the next reply', description: 'The request is executed' },
  'hold-request': { label: 'Hold the next request', description: 'It is executed when you release it' },
};

/** The lane of the faults that wait for any client. No client has this name, because it contains a space. */
export const ANY_CLIENT = 'any client';

/** A connection without a name, such as `#2`, cannot be selected, so its faults strike the next request of any client. */
export function clientActions(lane: string, { clientFaults = [] }: ClusterView): ActionEntry[] {
  const isNamed = lane !== ANY_CLIENT && !/^#\d+$/.test(lane);
  const selection = isNamed ? { client: lane } : {};
  const own = clientFaults.filter(({ client }) => !isNamed || client === lane);
  const isHeld = own.some(({ kind }) => kind === 'clientFault');
  const isArmed = own.some(({ kind }) => kind === 'armClientFault');
  const disarm: Action = {
    label: isNamed ? 'Disarm the fault' : 'Disarm the faults of all clients',
    command: { type: 'disarm', ...selection },
  };
  return [
    ...(isNamed ? [] : [{ note: 'This client has no name, so a fault strikes any client' }]),
    ...CLIENT_FAULTS.map(
      (fault): Action => ({ ...TEXTS[fault], command: { type: 'clientFault', fault, ...selection } }),
    ),
    SEPARATOR,
    ...(isArmed ? [disarm] : []),
    {
      label: 'Release the held request',
      command: { type: 'releaseRequest', ...selection },
      obstacle: isHeld ? undefined : 'No request is held',
    },
  ];
}
