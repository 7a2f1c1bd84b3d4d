// Holds the window's state. Each feature defines its own part, whose store is created at its first use.
import { createStore, type StoreApi } from 'zustand/vanilla';
import { recall, remember } from '../browser/remember.ts';

interface Remembered<Value> {
  /** The name in the browser's storage. */
  name: string;
  /** Returns null or throws if the stored value is invalid, for example because another version wrote it. */
  parse: (stored: unknown) => Value | null;
}

/** State that outlives the components that show it. A switch of clusters discards all fields that are not remembered. */
export interface StateDefinition<State extends object> {
  initial: State;
  /** The fields that are restored at the next start. */
  remembered?: { [Field in keyof State]?: Remembered<State[Field]> };
  /** The fields that refer to the shown source, which is the live cluster or one recording. */
  perSource?: readonly (keyof State)[];
}

export class Stores {
  readonly #entries = new Map<object, { store: unknown; resetPerSource: () => void }>();

  of<State extends object>(definition: StateDefinition<State>): StoreApi<State> {
    const entry = this.#entries.get(definition);
    if (entry !== undefined) return entry.store as StoreApi<State>;
    const store = createRememberingStore(definition);
    const changes: Partial<State> = {};
    for (const field of definition.perSource ?? []) changes[field] = definition.initial[field];
    this.#entries.set(definition, { store, resetPerSource: () => store.setState(changes) });
    return store;
  }

  /** Returns the `perSource` fields of all stores to their initial values. */
  resetPerSource(): void {
    for (const entry of this.#entries.values()) entry.resetPerSource();
  }
}

function createRememberingStore<State extends object>({
  initial,
  remembered = {},
}: StateDefinition<State>): StoreApi<State> {
  const fields = Object.entries(remembered) as [keyof State, Remembered<State[keyof State]>][];
  const recalled = { ...initial };
  for (const [field, { name, parse }] of fields) recalled[field] = recall(name, parse, initial[field]);
  const store = createStore<State>(() => recalled);
  store.subscribe((state, before) => {
    for (const [field, { name }] of fields) if (state[field] !== before[field]) remember(name, state[field]);
  });
  return store;
}
