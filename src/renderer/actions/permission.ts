// Asks a person before something changes a cluster that somebody else has started.
import type { AttachedTo, Permitted } from '../../shared/contract.ts';
import { DIALOG_STATE } from '../store/dialog-state.ts';
import type { Stores } from '../store/stores.ts';

/** `command`: what will be carried out. Resolves to what the call needs to say of it, and rejects when it was refused. */
export type Permit = (command: string) => Promise<Permitted>;

/** Clusters of the panel itself need no permission. */
export function createPermit(stores: Stores, attached: () => AttachedTo | null): Permit {
  return async (command) => {
    // Another cluster may be shown by the time of the answer.
    const asked = attached();
    if (asked === null) return {};
    const isPermitted = await new Promise<boolean>((answer) =>
      stores.of(DIALOG_STATE).setState({ permission: { command, answer } }),
    );
    if (!isPermitted) throw new Error('Nothing was changed.');
    return { permitted: asked.id };
  };
}
