// Long work on keys: it goes batch by batch, goes on while another tab is open, and can be stopped.
import type { AttachedTo, Bridge } from '../../shared/contract.ts';
import { KEYS_STATE } from '../store/keys-state.ts';
import type { Stores } from '../store/stores.ts';
import type { Permit } from './permission.ts';

/** `show` tells how far it is; it throws when the work was stopped. Resolves to how it ended. */
export type Work = (show: (words: string, share: number | null) => void) => Promise<string>;

export class Stopped extends Error {}

interface WorkOptions {
  cluster?: string | null;
  goOn?: () => void;
}

export interface KeyActionsOptions {
  bridge: Bridge;
  stores: Stores;
  permit: Permit;
  attached: () => AttachedTo | null;
  clusterId: () => string | null;
}

export type Perform = (work: Work, options?: WorkOptions) => Promise<void>;

export function keyWork({ stores, clusterId }: KeyActionsOptions): Perform {
  const store = stores.of(KEYS_STATE);
  /** `goOn`: for work that can do so when it ends early. It ends for good when `cluster` is there no more. */
  return async (work, { cluster = clusterId(), goOn } = {}) => {
    if (store.getState().keyWork?.stop != null) return;
    let isStopped = false;
    let reached = '';
    const stop = () => {
      isStopped = true;
    };
    const end = (words: string, way = {}) =>
      store.setState({ keyWork: { words, share: null, stop: null, ...way } });
    const isThere = () => cluster === clusterId();
    try {
      const words = await work((words, share) => {
        reached = words;
        if (isStopped || !isThere()) throw new Stopped('Stopped.');
        store.setState({ keyWork: { words, share, stop } });
      });
      if (!isThere()) throw new Stopped();
      end(words);
    } catch (error) {
      if (isThere()) end(`${reached} ${(error as Error).message}`, goOn && { goOn });
      else end(`${reached} The cluster was reset. Start the operation again.`);
    }
  };
}
