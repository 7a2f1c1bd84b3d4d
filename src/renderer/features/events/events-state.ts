// The filters of the event log.
import type { EventKind } from '../../model/text/events.ts';
import type { StateDefinition } from '../../store/stores.ts';

export const KINDS: readonly EventKind[] = ['election', 'members', 'vote', 'log', 'process', 'fault', 'you'];

interface EventsState {
  hiddenKinds: readonly EventKind[];
  eventSearch: string;
}

export const EVENTS_STATE: StateDefinition<EventsState> = {
  initial: { hiddenKinds: [], eventSearch: '' },
  remembered: { hiddenKinds: { name: 'hidden-kinds', parse: kindsIn } },
  perSource: ['eventSearch'],
};

function kindsIn(value: unknown): readonly EventKind[] | null {
  return Array.isArray(value) ? KINDS.filter((kind) => value.includes(kind)) : null;
}
