// A lesson that is drafted from a demonstration, with what its author must know before saving it.
import { stringify } from 'yaml';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { LESSON_FORMAT } from './lesson.ts';

export interface DraftStep {
  say?: string;
  do?: string[];
  background?: number[];
  expect?: string[];
  /** The expectation for the reply to the last command. The file lists it before `expect`. */
  answer?: string | undefined;
  /** The replies that the key commands got in the demonstration, by their position in `do`, from 1. */
  replies?: Record<number, readonly ConsoleLine[]>;
}

export interface Draft {
  /** The keys of the file, apart from `format` and `steps`. */
  settings: { title: string; about: string } & Record<string, unknown>;
  steps: readonly DraftStep[];
  /** The keys whose values come from the user's cluster and not from a typed command. */
  copiedKeys?: readonly string[];
  /** The keys whose values the console has not shown. */
  placeholderKeys?: readonly string[];
  /** The actions that the lesson does not contain. */
  omitted?: readonly string[];
  /** What went differently in a run of the draft. */
  differences?: readonly string[];
}

const NOTES = {
  copiedKeys: 'This lesson contains values that you did not type. It copies these keys from your cluster:',
  placeholderKeys: 'The console has not shown the values of these keys, so the lesson uses placeholders:',
  omitted: 'This lesson leaves out the following actions and their effects:',
  differences: 'A run on a temporary cluster did not repeat the following:',
} as const;

/** Returns the text of the file, which starts with the notes as a comment. */
export function draftText(draft: Draft): string {
  const notes = Object.entries(NOTES).flatMap(([field, heading]) => {
    const items = [...new Set(draft[field as keyof typeof NOTES])];
    return items.length === 0 ? [] : [heading, ...items.map((item) => `- ${item}`)];
  });
  const comment = notes.map((line) => `# ${line.replace(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ')}\n`).join('');
  const { title, about, ...settings } = draft.settings;
  const steps = draft.steps.map(({ say, do: lines, background, answer, expect }) => ({
    say,
    do: lines,
    background,
    expect: answer === undefined ? expect : [answer, ...(expect ?? [])],
  }));
  return comment + stringify({ title, about, format: LESSON_FORMAT, ...settings, steps }, { lineWidth: 0 });
}

/** Returns the text at which a reader stops before the commands. `fault` is the one that the step is about, if any. */
export function announcement(lines: readonly string[], fault?: string): string {
  if (fault !== undefined) return `The lesson runs "${fault}".`;
  return `The lesson runs ${counted(lines.length, 'command')}.`;
}
