// Keeps a reader's completed lessons and work in this browser, or until the window closes if it has no storage.
import { create } from 'zustand';
import type { CallResult } from '../../shared/contract.ts';
import { KEPT_WORK_MAX } from '../../shared/link-format.ts';
import { playgroundData } from '../transport/playground-data.ts';
import { recall, remember } from './remember.ts';

const WORK = 'lesson-work';
/** A built-in lesson is stored by name; files, and lessons of earlier releases, by title. */
const NAME = 'lessons-taken';
/** Maps the titles that earlier releases stored to the current ones. */
const RENAMED = new Map([
  ['One node is cut off, and comes back', 'A partitioned follower rejoins'],
  ['One more node', 'Adding a node'],
  ['The power goes everywhere', 'All nodes lose power'],
  ['Two candidates at once', 'A split vote'],
  ['A client on each side', 'A partitioned leader'],
]);

/** Keeps the marks until the window closes if storage is unavailable. */
const takenInThisWindow = new Set<string>();

export function takenLessons(): readonly string[] {
  const parse = (value: unknown) =>
    Array.isArray(value) ? value.filter((title): title is string => typeof title === 'string') : null;
  const stored = recall<readonly string[]>(NAME, parse, []).map((title) => RENAMED.get(title) ?? title);
  return [...new Set([...stored, ...takenInThisWindow])];
}

export function rememberLesson(nameOrTitle: string): void {
  takenInThisWindow.add(nameOrTitle);
  remember(NAME, takenLessons().slice(-500));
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
  const stored = records().map(([, work]) => work);
  return (preferred === undefined ? stored : [preferred, ...stored]).slice(0, KEPT_WORK_MAX);
}

/** Returns the address of a playground without its origin. Pages of one origin share their storage, but not their work. */
export function pageName(): string {
  return playgroundData() === undefined ? '' : location.pathname.replace(/index\.html$/, '');
}

/** Returns the fragment to which a reload of this tab returns. It has the tab's own stop and moves. */
export function tabFragment(): string | undefined {
  return history.state?.fragment;
}

/** Uses the tab's history entry, which survives a reload and is not inherited by another link. */
export function rememberTabFragment(fragment: string | undefined): void {
  try {
    history.replaceState({ fragment }, '');
  } catch {
    // Browsers limit the rate of these calls. The next change tries again.
  }
}

/** Returns the work. Without a key, it only finds out whether storage works. */
export function keepWork(latest: CallResult<'lesson:work'>): string | undefined {
  const others = records().filter(([key]) => key !== latest?.key);
  const all = latest?.key ? [[latest.key, latest.work] as const, ...others] : others;
  useUnsavedWork.setState({ records: remember(WORK, all.slice(0, KEPT_WORK_MAX)) ? null : all });
  return latest?.work;
}

export function eraseProgress(): void {
  takenInThisWindow.clear();
  remember(NAME, []);
  useUnsavedWork.setState({ records: remember(WORK, []) ? null : [] });
}
