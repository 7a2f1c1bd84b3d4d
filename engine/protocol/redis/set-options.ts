// Parses the options of Redis's SET and GETEX, for the nodes and the console.
import type { Presence } from '../operations/command.ts';

export type ExpiryUnit = 'seconds' | 'milliseconds' | 'secondsAt' | 'millisecondsAt';

const UNITS: Readonly<Record<string, ExpiryUnit>> = {
  EX: 'seconds',
  PX: 'milliseconds',
  EXAT: 'secondsAt',
  PXAT: 'millisecondsAt',
};

export interface RedisSetOptions {
  when: Presence;
  /** The new expiry. Null: no option asks for one. */
  end: { unit: ExpiryUnit; text: string } | 'keep' | 'persist' | null;
  returnsPrevious: boolean;
}

/**
 * Parses the options of SET (`first` is 3) or GETEX (`first` is 2). Null: a syntax error. As in Redis, an option may come
 * twice.
 */
export function parseSetOptions(argv: readonly string[], first: number): RedisSetOptions | null {
  const isSet = first === 3;
  const options: RedisSetOptions = { when: 'always', end: null, returnsPrevious: false };
  for (let at = first; at < argv.length; at++) {
    const option = (argv[at] as string).toUpperCase();
    const unit = UNITS[option];
    const { end, when } = options;
    if (unit !== undefined) {
      const text = argv[++at];
      if (text === undefined || typeof end === 'string' || (end !== null && end.unit !== unit)) return null;
      options.end = { unit, text };
    } else if (option === 'KEEPTTL' && isSet && (end === null || end === 'keep')) {
      options.end = 'keep';
    } else if (option === 'PERSIST' && !isSet && (end === null || end === 'persist')) {
      options.end = 'persist';
    } else if (option === 'NX' && isSet && when !== 'present') {
      options.when = 'absent';
    } else if (option === 'XX' && isSet && when !== 'absent') {
      options.when = 'present';
    } else if (option === 'GET' && isSet) {
      options.returnsPrevious = true;
    } else {
      return null;
    }
  }
  return options;
}
