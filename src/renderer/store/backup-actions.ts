// Backups of all keys, out of the window and back. A restore that ended early goes on from there, in another page too.
import type { Bridge } from '../../shared/contract.ts';
import { count } from '../model/text/format.ts';
import { keyWords } from '../model/text/keys.ts';
import { saveFile } from './files.ts';
import { type BegunRestore, type CheckedBackup, lookForKeysAgain } from './interface-store.ts';
import { type KeyActionsOptions, type Perform, Stopped, type Work } from './key-work.ts';
import { unpacked } from './recording.ts';

/** Backup files are sent in pieces of this size. */
const PIECE_BYTES = 256 * 1024;
/** When the node that gives a backup is lost, another one begins anew. */
const BACKUPS_TRIED_MAX = 3;

export function backupActions(options: KeyActionsOptions, perform: Perform) {
  const { bridge, ui, permit, clusterId } = options;
  /** What an earlier restore of it has done, which did not come to its end. */
  const restoredOf = ({ file, takenAt, goesOn }: CheckedBackup, cluster = clusterId()): Restored => {
    const begun = ui.getState().begunRestore;
    const isSame = goesOn && begun?.takenAt === takenAt && begun.fileBytes === file.size;
    return isSame && begun.clusterId === cluster ? begun.restored : NOTHING_RESTORED;
  };
  const restore = (backup: CheckedBackup, cluster = clusterId()): Promise<void> => {
    const { file, goesOn: _goesOn, ...facts } = backup;
    const total = backup.keys;
    const before = restoredOf(backup, cluster);
    const begun = { ...facts, clusterId: cluster, fileName: file.name, fileBytes: file.size };
    let so = before;
    return perform(
      async (show) => {
        const permission = await permit(`restore ${count(total)} keys from ${file.name}`);
        const from = before.reached;
        if (!backup.goesOn) ui.setState({ begunRestore: null });
        await sendFile(file, async ({ id, text }) => {
          show(restoredWords(so, total), (so.reached?.done ?? 0) / total);
          const { trouble, ...now } = await bridge.call('restore:write', { id, text, from, ...permission });
          so = together(before, now);
          if (so.reached !== null) ui.setState({ begunRestore: { ...begun, restored: so } });
          if (trouble === undefined) return;
          show(restoredWords(so, total), null);
          throw new Error(trouble);
        });
        ui.setState({ begunRestore: null });
        return restoredWords(so, total);
      },
      { cluster, goOn: () => void restore({ ...backup, goesOn: true }, cluster) },
    ).finally(() => lookForKeysAgain(ui));
  };
  return {
    backUpKeys: () => perform(async (show) => saveBackup({ bridge, ui }, await backUp(bridge, show))),
    /** Reads the whole file, and asks then: nothing is written yet. */
    checkBackup: (packed: File, goesOn = false) =>
      perform(async (show) => {
        const file = new File([await unpacked(packed)], packed.name);
        const summary = await sendFile(file, (piece) => {
          show(`Checking ${file.name}.`, piece.share);
          return bridge.call('restore:check', { id: piece.id, text: piece.text });
        });
        if (summary === null) throw new Error('The backup file is incomplete. Select a complete backup.');
        const { keys, takenAt } = summary;
        ui.setState({ checkedBackup: { file, keys, takenAt, goesOn } });
        return `${file.name} is a backup of ${count(keys)} keys.`;
      }),
    restoredOf: (backup: CheckedBackup) => restoredOf(backup),
    restoreKeys: (backup: CheckedBackup) => restore(backup),
  };
}

let transfers = 0;

function transferId(): string {
  return `${Date.now().toString(36)}-${++transfers}`;
}

interface Backup {
  keys: number;
  parts: Blob[];
}

/** Returns what can be said at once. The desktop app tells when the file is there; a browser tells the person itself. */
function saveBackup(
  { bridge, ui }: Pick<KeyActionsOptions, 'bridge' | 'ui'>,
  { keys, parts }: Backup,
): string {
  const name = `quorumlab-${new Date().toISOString().slice(0, 19).replaceAll(':', '-')}.backup.jsonl`;
  const backup = `The backup of ${count(keys)} ${keys === 1 ? 'key' : 'keys'}`;
  const unsubscribe = bridge.on('file:saved', (saved) => {
    if (saved.name !== name) return;
    unsubscribe();
    if (ui.getState().keyWork?.stop != null) return;
    const words = saved.path === null ? `${backup} was not saved.` : `${backup} was saved to ${saved.path}.`;
    ui.setState({ keyWork: { words, share: null, stop: null } });
  });
  saveFile(name, ...parts);
  return `${backup} is ready: ${name}.`;
}

async function backUp(bridge: Bridge, show: Parameters<Work>[0]): Promise<Backup> {
  for (let attempt = 1; ; attempt++) {
    const id = transferId();
    const parts: Blob[] = [];
    try {
      for (;;) {
        const { text, keys, keysTotal } = await bridge.call('backup:next', { id });
        show(`${count(keys)} of ${count(keysTotal)} keys backed up.`, keys / Math.max(1, keysTotal));
        if (text === null) return { keys, parts };
        // The browser may keep blobs on disk; a long text would stay in memory.
        parts.push(new Blob([text]));
      }
    } catch (error) {
      if (error instanceof Stopped || attempt === BACKUPS_TRIED_MAX) throw error;
    }
  }
}

/** Sends the file piece by piece, and null behind it, which gives the result. `share`: how much was sent before. */
async function sendFile<T>(
  file: File,
  send: (piece: { id: string; text: string | null; share: number }) => Promise<T>,
): Promise<T> {
  const id = transferId();
  const decoder = new TextDecoder('utf-8', { fatal: true });
  for (let at = 0; at < file.size; at += PIECE_BYTES) {
    const bytes = await file.slice(at, at + PIECE_BYTES).arrayBuffer();
    await send({ id, text: decoder.decode(bytes, { stream: true }), share: at / file.size });
  }
  return await send({ id, text: null, share: 1 });
}

type Restored = BegunRestore['restored'];
const NOTHING_RESTORED: Restored = { keys: 0, replaced: 0, replacedFirst: [], reached: null };
const REPLACED_NAMED_MAX = 5;

/** What a restore has done, with the part before it. */
function together(before: Restored, now: Restored): Restored {
  const leftOut = now.leftOut ?? before.leftOut;
  return {
    keys: before.keys + now.keys,
    replaced: before.replaced + now.replaced,
    replacedFirst: [...before.replacedFirst, ...now.replacedFirst].slice(0, REPLACED_NAMED_MAX),
    ...(leftOut && {
      leftOut: { ...leftOut, keys: (before.leftOut?.keys ?? 0) + (now.leftOut?.keys ?? 0) },
    }),
    reached: now.reached,
  };
}

export function restoredWords({ keys, replaced, replacedFirst, leftOut }: Restored, total: number): string {
  const named = `${replacedFirst.map(keyWords).join(', ')}${replaced > replacedFirst.length ? ', …' : ''}`;
  const before =
    replaced === 0 ? 'No existing keys were overwritten' : `${count(replaced)} overwritten: ${named}`;
  const rest = leftOut === undefined ? '' : ` ${count(leftOut.keys)} skipped: ${leftOut.why}.`;
  return `${count(keys)} of ${count(total)} keys restored. ${before}.${rest}`;
}
