// Decides which unknown fields of a request or of an options object are errors. Most are ignored. A near miss of a real
// field is rejected, because ignoring it would drop a condition, a TTL or a filter that the caller asked for.
import { editDistance } from '../bytes/edit-distance.ts';

const CONDITIONS = '(if|only_if|expect|expected)(_.*)?|nx|xx|compare|conditions?|revision';
const EXPIRY = '(ttl|expire|expires|expiry|expiration)(_.*)?|keep_ttl|ex|px';
const WRITES = `${CONDITIONS}|${EXPIRY}|return_previous|value_encoding|overwrite`;

/** Other names for real fields, and real fields of other requests, in snake case. */
const MISLEADING_NAMES = {
  write: new RegExp(`^(${WRITES})$`),
  incr: new RegExp(`^(${WRITES}|value|amount|delta|increment|step)$`),
  bulk_set: new RegExp(`^(${WRITES}|encoding|key_encoding)$`),
  txn: new RegExp(`^(${WRITES}|when|then|else|success|failure)$`),
  condition: /^(operator|relation|result|value_encoding)$/,
  read: /^revision$/,
  scan: /^(pattern|glob|key|from|to|after)$/,
  watch: /^(from|since|revision|start_revision|match|pattern)$/,
  backup: /^(prefix|match|start|end|revision)$/,
  client: /^(deadline|timeout|timeout_ms)$/,
};

export type FieldOwner = keyof typeof MISLEADING_NAMES;

const NAME_CHARACTERS_MAX = 64;

/**
 * Returns the first field of `given` that is not `known` and must not be ignored. Null and false count as absent.
 * `harmless` lists further valid fields, whose misspellings are ignored.
 */
export function findNearMiss(
  given: object,
  known: readonly string[],
  owner: FieldOwner,
  harmless: readonly string[] = [],
): string | undefined {
  const fields = given as Readonly<Record<string, unknown>>;
  for (const name in fields) {
    if (known.includes(name) || harmless.includes(name) || name.length > NAME_CHARACTERS_MAX) continue;
    // `"expected":null` and `"overwrite":false` are conditions.
    if (
      name === 'expected' || name === 'overwrite'
        ? fields[name] === undefined
        : (fields[name] ?? false) === false
    )
      continue;
    const spelling = snakeCase(name);
    if (MISLEADING_NAMES[owner].test(spelling)) return name;
    if (known.some((real) => fields[real] === undefined && isMisspelling(spelling, snakeCase(real))))
      return name;
  }
  return undefined;
}

/** Matches other names of a field, in snake case. The first match that the request supports is suggested. */
const SYNONYMS: readonly (readonly [RegExp, string])[] = [
  [/^(expir[a-z]*_(at|time).*|exat|pxat)$/, 'expires_at'],
  [/^((ttl|expir[a-z]*)(_.*)?|ex|px)$/, 'ttl_ms'],
  [/^(if|when|conditions?)$/, 'compare'],
  [/^expect(ed)?(_value)?$/, 'expected'],
  [/^((if|only_if)(_.*)?|nx|xx|conditions?|overwrite)$/, 'only_if'],
  [/^value_encoding$/, 'encoding'],
  [/^(value|amount|delta|increment|step)$/, 'by'],
  [/^success$/, 'then'],
  [/^failure$/, 'else'],
  [/^(operator|relation|result)$/, 'op'],
  [/^(pattern|glob)$/, 'match'],
  [/^(from|since|revision|start_revision)$/, 'from_revision'],
  [/^(key|match|pattern)$/, 'prefix'],
  [/^(from|after)$/, 'start'],
  [/^to$/, 'end'],
];

/** Returns the field of `known` that the near miss `name` most likely stands for, if there is one. */
export function intendedField(name: string, known: readonly string[]): string | undefined {
  const spelling = snakeCase(name);
  return (
    known.find((real) => isMisspelling(spelling, snakeCase(real))) ??
    SYNONYMS.find(([pattern, real]) => pattern.test(spelling) && known.includes(real))?.[1]
  );
}

export function snakeCase(name: string): string {
  return name
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .replaceAll('-', '_')
    .toLowerCase();
}

/** Allows one wrong letter or two swapped letters, and two wrong letters in a long name. Short names must match. */
export function isMisspelling(name: string, real: string): boolean {
  if (name[0] !== real[0] || Math.abs(name.length - real.length) > 2) return false;
  if (real.length < 4) return name === real;
  const hasSameLetters = [...name].sort().join('') === [...real].sort().join('');
  return editDistance(name, real) <= (real.length >= 8 || hasSameLetters ? 2 : 1);
}
