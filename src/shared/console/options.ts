// The options of commands on keys, as data: the console and the command line read the same tables.
import type { ArgumentHelp } from './command-help.ts';
import { parseDuration } from './durations.ts';

export interface OptionHelp<Value = unknown> {
  /** What stands behind it, such as `n`. Absent: nothing does. */
  takes?: string;
  /** For errors: `a whole number from 1 to 1000`. */
  expects?: string;
  choices?: readonly string[];
  /** The number of console words that the value may have, as `1 h 5 min` has four. The default is 1. */
  wordsMax?: number;
  about: string;
  /** Null for a text that is none. */
  read(text: string): Value | null;
}

/** By their names in camelCase: `keepTtl` is written `--keep-ttl`. */
export type OptionTable = Readonly<Record<string, OptionHelp>>;

export type ValuesOf<Table extends OptionTable> = {
  [Name in keyof Table]?: Exclude<ReturnType<Table[Name]['read']>, null>;
};

function flag(about: string): OptionHelp<true> {
  return { about, expects: 'no value', read: (given) => (given === '' ? true : null) };
}

export function text(takes: string, about: string): OptionHelp<string> {
  return { takes, expects: `a ${takes}`, about, read: (given) => given };
}

export function whole(
  takes: string,
  about: string,
  { min, max = Number.MAX_SAFE_INTEGER }: { min: number; max?: number },
): OptionHelp<number> {
  const read = (given: string) => {
    const value = /^\d+$/.test(given) ? Number(given) : Number.NaN;
    return value >= min && value <= max ? value : null;
  };
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  return { takes, expects: `an integer ${range}`, about, read };
}

export function oneOf<Word extends string>(choices: readonly Word[], about: string): OptionHelp<Word> {
  const read = (given: string) => choices.find((choice) => choice === given) ?? null;
  return { takes: choices.join('|'), expects: choices.join(' or '), choices, about, read };
}

export const DURATION = 'a duration such as 500ms, 30s, 5m, 2h or 7d';

export const SET_OPTIONS = {
  ttl: {
    takes: 'duration',
    expects: DURATION,
    wordsMax: 10,
    about: `expire the key after ${DURATION}`,
    read: parseDuration,
  },
  keepTtl: flag('keep the current TTL of the key'),
  onlyIf: oneOf(['absent', 'present'], 'write only if the key is absent, or only if it is present'),
  returnPrevious: flag('return the previous value'),
};

export const CAS_OPTIONS = { absent: flag('write only if the key does not exist') };

export const SCAN_OPTIONS = {
  match: text('pattern', 'list only keys that match a glob pattern (*, ?, [a-z]), as in Redis SCAN'),
  start: text('key', 'start of the key range (inclusive)'),
  end: text('key', 'end of the key range (exclusive)'),
  limit: whole('n', 'maximum number of keys (default: 100)', { min: 1 }),
};
export const SCAN_LIMIT_DEFAULT = 100;

export const WATCH_OPTIONS = {
  key: flag('treat the argument as an exact key instead of a prefix'),
  from: whole('revision', 'start at this revision instead of the current one', { min: 0 }),
};

/** `--keep-ttl` of `keepTtl`. */
export function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** For hints, completion and help. */
export function optionArguments(table: OptionTable): ArgumentHelp[] {
  return Object.entries(table).map(([name, { takes, choices }]): ArgumentHelp => {
    const written = flagOf(name);
    if (takes === undefined) return { name: written, kind: 'choice', choices: [written], optional: true };
    return { name: `${written} ${takes}`, kind: 'text', optional: true, ...(choices && { choices }) };
  });
}
