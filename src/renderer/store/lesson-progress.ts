// Keeps a reader's completed lessons and work in this browser, or until the window closes if it has no storage.
import { create } from 'zustand';
import { type CallResult, KEPT_WORK_MAX } from '../../shared/contract.ts';
import { recall, remember } from '../browser/remember.ts';
import { playgroundData } from '../transport/playground-data.ts';

const WORK = 'lesson-work';
/** Holds `PAGE#NAME` for each completed lesson. */
const MARKS = 'lessons-completed';
const MARKS_MAX = 500;
/** The marks up to 0.11.0, which are names or titles without a page. */
const OLD_MARKS = 'lessons-taken';
/** The pages whose work was erased. They ignore the old marks and records, which other pages may still need. */
const ERASED = 'pages-erased';
/** Follows the key of a record, so that an open tab of an earlier release, which cannot read it, does not replace it. */
const KEY_SUFFIX = ' v4';
/** Matches that suffix of any release. */
const ANY_SUFFIX = / v[34]$/;
/** Maps the titles that earlier releases stored to the current ones. */
const RENAMED = new Map([
  ['One node is cut off, and comes back', 'A partitioned follower rejoins'],
  ['One more node', 'Adding a node'],
  ['The power goes everywhere', 'All nodes lose power'],
  ['Two candidates at once', 'A split vote'],
  ['A client on each side', 'A partitioned leader'],
]);

/** Keeps the marks until the window closes if storage is unavailable. */
const marksOfThisWindow = new Set<string>();

function recallTexts(name: string): string[] {
  const parse = (value: unknown) =>
    Array.isArray(value) ? value.filter((each): each is string => typeof each === 'string') : null;
  return recall(name, parse, []);
}

export function isCompleted({ name, title }: { name: string; title?: string }): boolean {
  const mark = `${pageName()}#${name}`;
  if (marksOfThisWindow.has(mark) || recallTexts(MARKS).includes(mark)) return true;
  const isMarked = recallTexts(OLD_MARKS).some((old) => old === name || (RENAMED.get(old) ?? old) === title);
  if (!isMarked || wasErased()) return false;
  // The records of 0.11.0 show on which pages the reader has worked on a lesson of this name.
  const keys = records().flatMap(([key]) => (key.replace(ANY_SUFFIX, '').endsWith(`#${name}`) ? key : []));
  return keys.length === 0 || keys.some(isOfThisPage);
}

export function markCompleted(name: string): void {
  const mark = `${pageName()}#${name}`;
  marksOfThisWindow.add(mark);
  remember(MARKS, [...new Set([...recallTexts(MARKS), mark])].slice(-MARKS_MAX));
}

function isOfThisPage(key: string): boolean {
  return key.startsWith(`${pageName()}#`);
}

function wasErased(): boolean {
  return recallTexts(ERASED).includes(pageName());
}

/** The key and the encoded work of a record. */
type Kept = readonly [key: string, work: string];

/** The records that could not be stored. It is null as long as storage works. */
export const useUnsavedWork = create<{ records: readonly Kept[] | null }>(() => ({ records: null }));

function records(): readonly Kept[] {
  const isKept = (each: unknown): each is Kept =>
    Array.isArray(each) && each.length === 2 && each.every((text) => typeof text === 'string');
  const parse = (value: unknown) => (Array.isArray(value) ? value.filter(isKept) : null);
  return useUnsavedWork.getState().records ?? recall(WORK, parse, []);
}

/** Returns the encoded work on all lessons, newest first. `preferred` precedes it. */
export function keptWork(preferred?: string): string[] {
  const isErased = wasErased();
  const stored = records().flatMap(([key, work]) => (isErased && !key.includes('#') ? [] : work));
  return (preferred === undefined ? stored : [preferred, ...stored]).slice(0, KEPT_WORK_MAX);
}

/** Returns the address of a playground without its origin. Pages of one origin share their storage, but not their work. */
export function pageName(): string {
  return playgroundData() === undefined ? '' : location.pathname.replace(/index\.html$/, '');
}

/** Returns the work. Without a key, it only finds out whether storage works. */
export function keepWork(latest: CallResult<'lesson:work'>): string | undefined {
  // The work includes the record that an earlier release has stored under its key.
  const others = records().filter(([key]) => key.replace(ANY_SUFFIX, '') !== latest?.key);
  storeRecords(latest?.key ? [[latest.key + KEY_SUFFIX, latest.work], ...others] : others);
  return latest?.work;
}

function storeRecords(all: readonly Kept[]): void {
  useUnsavedWork.setState({ records: remember(WORK, all.slice(0, KEPT_WORK_MAX)) ? null : all });
}

/** Erases the work and the marks of this page. */
export function eraseProgress(): void {
  const marks = recallTexts(MARKS).filter((mark) => !isOfThisPage(mark));
  marksOfThisWindow.clear();
  remember(MARKS, marks);
  remember(ERASED, [...new Set([...recallTexts(ERASED), pageName()])]);
  storeRecords(records().filter(([key]) => !isOfThisPage(key)));
}
