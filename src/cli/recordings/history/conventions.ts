// Checks a history under the conventions that flags select. Where a file allows several conventions and the verdict depends
// on the choice, the verdict is `undecided` and names the flag.
import type { CheckOptions } from '../../../checkers/linearizability/check.ts';
import { type CheckedText, checkParsed } from '../../../checkers/linearizability/check-text.ts';
import { type History, seenValue } from '../../../checkers/linearizability/history.ts';

export function undecided(reason: string): CheckedText {
  return { result: 'undecided', exitCode: 2, reason, verdict: null, history: null, errors: [] };
}

/** `isJepsen`: the file is in one of Jepsen's formats, which leave the initial value and the meaning of nil to the model. */
export function checkByConvention(history: History, options: CheckOptions, isJepsen: boolean): CheckedText {
  const appends = options.appends ?? detectAppends(history);
  if (appends === 'ambiguous')
    return undecided(
      'reads return strings, but some appended values are not strings. Write them as strings, or pass --appends list',
    );
  const check = (more: CheckOptions): CheckedText =>
    checkParsed({ ok: true, history }, { ...options, appends, ...more });
  const checked = check({});
  if (checked.result !== 'violation' || !isJepsen || history.operations.some(({ f }) => f === 'append'))
    return checked;
  const seen = new Set(history.operations.filter(({ outcome }) => outcome === 'ok').map(seenValue));
  const initial = options.initial === undefined && seen.has(0) ? { initial: 0 } : null;
  const nil = options.nilReads === undefined && seen.has(null) ? ({ nilReads: 'any' } as const) : null;
  const alternatives = [
    [initial, INITIAL],
    [nil, NIL_READS],
    [initial && nil && { ...initial, ...nil }, `${INITIAL}. It also depends on ${NIL_READS}`],
  ] as const;
  for (const [more, question] of alternatives) {
    if (more !== null && check(more).result !== 'violation')
      return undecided(`the verdict depends on ${question}`);
  }
  return checked;
}

const INITIAL =
  'the initial value. Pass --initial 0 if registers start at 0, or --initial null if they start empty';
const NIL_READS =
  'the meaning of a read that returns nil. Pass --nil-reads missing if the key was missing, or --nil-reads any if the read matches any value, as in Knossos';

/** Appends concatenate if a key with appends is read as a string and never as a list. */
function detectAppends({ operations }: History): 'list' | 'string' | 'ambiguous' {
  const appends = operations.filter(({ f, outcome }) => f === 'append' && outcome !== 'fail');
  const keys = new Set(appends.map(({ key }) => key));
  const others = operations.filter(({ f, key }) => f !== 'append' && keys.has(key));
  const strings = new Set(others.filter(({ value }) => typeof value === 'string').map(({ key }) => key));
  for (const { f, key, value } of others) if (f !== 'cas' && Array.isArray(value)) strings.delete(key);
  if (strings.size === 0) return 'list';
  const isOdd = appends.some(
    ({ key, value, outcome }) => outcome === 'ok' && strings.has(key) && typeof value !== 'string',
  );
  return isOdd ? 'ambiguous' : 'string';
}
