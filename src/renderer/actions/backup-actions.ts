// Backups of all keys, out of the window and back. A restore that ended early goes on from there, in another page too.
import { counted } from '../../analysis/model/counted.ts';
import type { Bridge } from '../../shared/contract.ts';
import { readFileLines } from '../browser/read-file.ts';
import { count } from '../model/text/format.ts';
import { keyWords } from '../model/text/keys.ts';
import { INTERFACE_STATE, lookForKeysAgain } from '../store/interface-store.ts';
import { type BegunRestore, type CheckedBackup, KEYS_STATE, type KeysStore } from '../store/keys-state.ts';
import { saveFile, timedName, whenSaved } from './files.ts';
import { type KeyActionsOptions, type Perform, Stopped, type Work } from './key-work.ts';

/** Backup files are sent in pieces of up to this length. */
const PIECE_CHARACTERS = 256 * 1024;
/** When the node that gives a backup is lost, another one begins anew. */
const BACKUPS_TRIED_MAX = 3;

export function backupActions(options: KeyActionsOptions, perform: Perform) {
  const { bridge, stores, permit, clusterId } = options;
  const ui = stores.of(INTERFACE_STATE);
  const store = stores.of(KEYS_STATE);
  /** What an earlier restore of it has done, which did not come to its end. */
  const restoredOf = ({ file, takenAt, goesOn }: CheckedBackup, cluster = clusterId()): Restored => {
    const begun = store.getState().begunRestore;
    const isSame = goesOn && begun?.takenAt === takenAt && begun.fileBytes === file.size;
    return isSame && begun.clusterId === cluster ? begun.restored : NOTHING_RESTORED;
  };
  const restore = (backup: CheckedBackup, cluster = clusterId()): Promise<void> => {
    const { file, checkId, goesOn: _goesOn, ...facts } = backup;
    const total = backup.keys;
    const before = restoredOf(backup, cluster);
    const begun = { ...facts, clusterId: cluster, fileName: file.name, fileBytes: file.size };
    let so = before;
    return perform(
      async (show) => {
        const permission = await permit(`restore ${counted(total, 'key')} from ${file.name}`);
        const from = before.reached;
        if (!backup.goesOn) store.setState({ begunRestore: null });
        await sendFile(file, async ({ id, text }) => {
          show(restoredWords(so, total), (so.reached?.done ?? 0) / total);
          const { trouble, ...now } = await bridge.call('restore:write', {
            id,
            checkId,
            text,
            from,
            ...permission,
          });
          so = together(before, now);
          if (so.reached !== null) store.setState({ begunRestore: { ...begun, restored: so } });
          if (trouble === undefined) return;
          show(restoredWords(so, total), null);
          throw new Error(trouble);
        });
        store.setState({ begunRestore: null });
        return restoredWords(so, total);
      },
      { cluster, goOn: () => void restore({ ...backup, goesOn: true }, cluster) },
    ).finally(() => lookForKeysAgain(ui));
  };
  return {
    backUpKeys: () => perform(async (show) => saveBackup(store, await backUp(bridge, show))),
    /** Reads the whole file, and asks then: nothing is written yet. */
    checkBackup: (file: File, goesOn = false) =>
      perform(async (show) => {
        let checkId = '';
        const summary = await sendFile(file, (piece) => {
          checkId = piece.id;
          show(`Checking ${file.name}.`, piece.share);
          return bridge.call('restore:check', { id: piece.id, text: piece.text });
        });
        if (summary === null) throw new Error('The backup file is incomplete. Select a complete backup.');
        const { keys, takenAt } = summary;
        store.setState({ checkedBackup: { file, checkId, keys, takenAt, goesOn } });
        return `${file.name} is a backup of ${counted(keys, 'key')}.`;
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
function saveBackup(store: KeysStore, { keys, parts }: Backup): string {
  const name = `${timedName('quorumlab')}.backup.jsonl`;
  const backup = `The backup of ${counted(keys, 'key')}`;
  whenSaved(name, ({ path, error }) => {
    if (store.getState().keyWork?.stop != null) return;
    // This line keeps the cause after the notice has closed.
    const failure = `${backup} was not saved.${error ? ` ${error} Choose another location.` : ''}`;
    // The path is empty if Playwright has taken the download.
    const words = path === null ? failure : `${backup} was saved${path === '' ? '' : ` to ${path}`}.`;
    store.setState({ keyWork: { words, share: null, stop: null } });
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
        show(`${count(keys)} of ${counted(keysTotal, 'key')} backed up.`, keys / Math.max(1, keysTotal));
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
  let [text, separator, share] = ['', '', 0];
  const lines = readFileLines(file, 'backup', (read) => {
    share = read;
  });
  for await (const line of lines) {
    text += separator + line;
    separator = '\n';
    while (text.length > PIECE_CHARACTERS) {
      // A piece must not end inside a surrogate pair.
      const end = PIECE_CHARACTERS - ((text.codePointAt(PIECE_CHARACTERS - 1) ?? 0) > 0xff_ff ? 1 : 0);
      await send({ id, text: text.slice(0, end), share });
      text = text.slice(end);
    }
  }
  if (text !== '') await send({ id, text, share });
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
    expired: (before.expired ?? 0) + (now.expired ?? 0),
    replacedFirst: [...before.replacedFirst, ...now.replacedFirst].slice(0, REPLACED_NAMED_MAX),
    ...(leftOut && {
      leftOut: { ...leftOut, keys: (before.leftOut?.keys ?? 0) + (now.leftOut?.keys ?? 0) },
    }),
    reached: now.reached,
  };
}

export function restoredWords(restored: Restored, total: number): string {
  const { keys, replaced, replacedFirst, leftOut, expired = 0 } = restored;
  const past = expired > 0 ? ` ${count(expired)} skipped as expired.` : '';
  const named = `${replacedFirst.map(keyWords).join(', ')}${replaced > replacedFirst.length ? ', …' : ''}`;
  const before =
    replaced === 0 ? 'No existing keys were overwritten' : `${count(replaced)} overwritten: ${named}`;
  const rest = leftOut === undefined ? '' : ` ${count(leftOut.keys)} could not be restored: ${leftOut.why}.`;
  return `${count(keys)} of ${counted(total, 'key')} restored. ${before}.${past}${rest}`;
}
