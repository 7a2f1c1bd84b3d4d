// Counts the writes of several armed nodes, lets exactly one of them kill itself, and records which. Messages cannot do this:
// the next leader may receive the client's retry before the parent has updated it, and SIGKILL discards queued messages.
import { randomUUID } from 'node:crypto';
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  statSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeMessage } from '../../protocol/control/control.ts';
import type { KillPointReport, KillToken, SeenWrite, WriteTally } from '../../protocol/control/kill-point.ts';
import type { JournalRecord, SweepJournal } from '../../protocol/control/sweep.ts';
import { removeFile } from '../disk/remove-path.ts';

function claimPath(directory: string, pid: number): string {
  return join(directory, `killed-${pid}.json`);
}

function unsentPath(directory: string, pid: number): string {
  return join(directory, `unsent-${pid}.jsonl`);
}

/** `listed` and `journal` have one line of JSON for each record, and the others one byte for each write that they count. */
function tallyPaths(tokenPath: string): Record<'count' | 'begun' | 'settled' | 'listed' | 'journal', string> {
  return {
    count: `${tokenPath}.count`,
    begun: `${tokenPath}.begun`,
    settled: `${tokenPath}.settled`,
    listed: `${tokenPath}.jsonl`,
    journal: `${tokenPath}.journal`,
  };
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Returns the content of a file and deletes it. A missing file counts as empty. */
function takeFile(path: string): string {
  if (!existsSync(path)) return '';
  const text = readFileSync(path, 'utf8');
  removeFile(path);
  return text;
}

/** Returns the values of a file with one JSON value per line, and deletes it. */
function takeLines<T>(path: string): T[] {
  return parseLines(takeFile(path));
}

function parseLines<T>(text: string): T[] {
  // The text after the last line break is empty, or a line that a node has not finished.
  const lines = text.split('\n').slice(0, -1);
  return lines.map((line): T => JSON.parse(line));
}

/** Returns the size of the file after the append, or 0 if the parent has deleted it. */
function append(path: string, text: string): number {
  let file: number | undefined;
  try {
    file = openSync(path, constants.O_WRONLY | constants.O_APPEND);
    writeSync(file, text);
    return fstatSync(file).size;
  } catch {
    return 0;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Returns the bytes from an offset on. A file that the parent has deleted counts as empty. */
function readFrom(path: string, offset: number): Buffer {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const bytes = Buffer.alloc(fstatSync(file).size - offset);
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, offset));
  } catch {
    return Buffer.alloc(0);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Creates a token. The parent process calls this. */
export function createKillToken(directory: string): KillToken {
  const path = join(directory, `kill-${randomUUID()}`);
  mkdirSync(directory, { recursive: true });
  const { count, begun, settled, listed, journal } = tallyPaths(path);
  for (const file of [path, count, begun, settled, listed, journal]) writeFileSync(file, '');
  return {
    path,
    revoke: () => removeFile(path),
    isClaimedBy: (pid) => existsSync(claimPath(directory, pid)),
    record: journalOf(path).append,
    takeWrites() {
      for (const file of [begun, settled]) removeFile(file);
      const writes = takeLines<SeenWrite>(listed);
      return { count: takeFile(count).length, listed: writes, journal: takeLines<JournalRecord>(journal) };
    },
  };
}

/** Returns the tally of a token. An armed node calls this. */
export function tallyOf(tokenPath: string): WriteTally {
  const { count, begun, settled, listed } = tallyPaths(tokenPath);
  return {
    count: () => append(count, '.'),
    begin() {
      // In this order, a write that a leader appends meanwhile is counted twice rather than never.
      const inFlight = append(begun, '.') - sizeOf(settled);
      return inFlight + sizeOf(count);
    },
    settle: () => void append(settled, '.'),
    list: (write) => void append(listed, `${JSON.stringify(write)}\n`),
  };
}

/** Returns the journal of a token. An armed node calls this. */
export function journalOf(tokenPath: string): SweepJournal {
  const { journal } = tallyPaths(tokenPath);
  let offset = 0;
  return {
    append: (record) => void append(journal, `${JSON.stringify(record)}\n`),
    readNew() {
      const bytes = readFrom(journal, offset);
      offset += bytes.lastIndexOf('\n') + 1;
      return parseLines(bytes.toString());
    },
  };
}

/** Claims the token of a fault of a client's link. Its node survives, so the claim needs no record. */
export function claimToken(tokenPath: string): boolean {
  try {
    unlinkSync(tokenPath);
    return true;
  } catch {
    return false;
  }
}

/** Claims the token for this process and stores the report. Returns false if it is revoked or another node has it. */
export function claimKillToken(tokenPath: string, report: KillPointReport): boolean {
  const path = claimPath(dirname(tokenPath), process.pid);
  try {
    renameSync(tokenPath, path);
    writeFileSync(path, JSON.stringify(report));
    return true;
  } catch {
    return false;
  }
}

/** Stores the messages that the SIGKILL would discard, such as those for a test that waits for its program synchronously. */
export function saveUnsent(tokenPath: string, messages: readonly NodeMessage[]): void {
  if (messages.length === 0) return;
  const text = messages.map((message) => `${JSON.stringify(message)}\n`).join('');
  try {
    writeFileSync(unsentPath(dirname(tokenPath), process.pid), text);
  } catch {
    // The kill must still happen, and the list of requests warns of missing ones after every kill.
  }
}

/** Returns and deletes the messages that a process stored before it killed itself. */
export function takeUnsent(directory: string, pid: number): NodeMessage[] {
  return takeLines(unsentPath(directory, pid));
}

/** Returns and deletes the report of a process that has exited, if it had claimed a token. */
export function takeKillReport(directory: string, pid: number): KillPointReport | undefined {
  const text = takeFile(claimPath(directory, pid));
  // The file is empty if another signal ended the process between the two steps of its claim.
  return text === '' ? undefined : JSON.parse(text);
}
