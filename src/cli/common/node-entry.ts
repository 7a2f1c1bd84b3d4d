// Finds the program of a node, for commands that start nodes.
import { findNodeEntry as find } from '../../cluster/local/node-entry.ts';
import { UnavailableError } from './exit-code.ts';

/** Throws an UnavailableError when the program is not built. */
export function findNodeEntry(): string {
  try {
    return find();
  } catch (error) {
    throw new UnavailableError((error as Error).message);
  }
}
