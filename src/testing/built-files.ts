// Locates the built programs and the window, from the package's bundles as well as from the sources.
import { dirname } from 'node:path';
import { programFiles } from '../backend/program-files.ts';
import { findNodeEntry } from '../cluster/local/node-entry.ts';

export function builtFiles(): ReturnType<typeof programFiles> {
  return programFiles(dirname(findNodeEntry()));
}
