// Finds files of the user in the directories that a local cluster would own, and that `reset` or `wipe` would delete.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FILE_MANAGER_FILES } from '../../../engine/node/disk/file-manager-files.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import { FILES_OF_A_NODE } from '../../../engine/storage/log/memory-mark.ts';
import { engineNamed } from '../engines.ts';

/** Holds the directories of removed nodes that the user wanted to keep. */
export const REMOVED_FOLDER = 'removed';

/** The remaining files of a data directory in docs/internals/storage-format.md, and their temporary forms. */
const AUXILIARY_FILES =
  /^(segment-\d+\.log|snapshot-[\d-]+\.snap|node\.json|newest-segments|term-and-vote|closing-mark|lock)(\.|$)|^(recovered|repair-lost|diverged-from|lost-through)-|^repair\.tmp$/;
const REMOVED_NODE = /^n\d+-\d{4}-\d\d-\d\dT/;

export const isData = (name: string): boolean => !FILE_MANAGER_FILES.has(name) && name !== 'lost+found';

export function nodeDirsIn(root: string): string[] {
  return readdirSync(root).flatMap((name) => (/^n\d+$/.test(name) ? join(root, name) : []));
}

/** Returns the path of one such file in `root`, or null. */
export function findForeignFile(root: string, engine: ClusterEngine): string | null {
  const { nodeData } = engineNamed(engine);
  const isNodeFile = (name: string): boolean =>
    nodeData ? name === nodeData.directory : FILES_OF_A_NODE.test(name) || AUXILIARY_FILES.test(name);
  const [path] = [
    ...nodeDirsIn(root).flatMap((directory) => otherFiles(directory, isNodeFile)),
    ...otherFiles(join(root, REMOVED_FOLDER), (name) => REMOVED_NODE.test(name)),
  ];
  return path ?? null;
}

function otherFiles(directory: string, isOwn: (name: string) => boolean): string[] {
  const stats = statSync(directory, { throwIfNoEntry: false });
  if (stats === undefined) return [];
  if (!stats.isDirectory()) return [directory];
  return readdirSync(directory).flatMap((name) =>
    isData(name) && !isOwn(name) ? join(directory, name) : [],
  );
}
