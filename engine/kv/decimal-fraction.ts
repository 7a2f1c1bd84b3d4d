// Adds decimal fractions for `incrbyfloat`: exactly, and then rounded to 17 places, as Redis prints them. Redis adds
// binary floats of about 19 digits, so within those the sums agree.

/** The number `digits` * 10^-`places`. */
interface Fraction {
  digits: bigint;
  places: number;
}

const FRACTION = /^([+-]?)([0-9]*)(?:\.([0-9]*))?(?:[eE]([+-]?[0-9]{1,5}))?$/;
/** Longer text is refused, which also limits the work. */
const CHARACTERS_MAX = 400;
/** With a larger exponent, a number is beyond any double; with a smaller one, it is rounded to 0. */
const EXPONENT_MAX = 800;
const PLACES = 17;
const SCALE = 10n ** BigInt(PLACES);
/** The largest double. */
const SUM_MAX = BigInt(Number.MAX_VALUE) * SCALE;

function parse(text: string): Fraction | null {
  if (text.length > CHARACTERS_MAX) return null;
  const match = FRACTION.exec(text);
  if (match === null) return null;
  const [, sign, whole = '', part = '', exponent = '0'] = match;
  if (whole === '' && part === '') return null;
  const size = BigInt(whole + part);
  if (size === 0n) return { digits: 0n, places: 0 };
  const places = part.length - Number(exponent);
  // Larger exponents give the same result, and would need much memory.
  const bounded = Math.max(-EXPONENT_MAX, Math.min(EXPONENT_MAX, places));
  return { digits: sign === '-' ? -size : size, places: bounded };
}

export function isFraction(text: string): boolean {
  return parse(text) !== null;
}

/** The number in units of 10^-17, rounded half away from zero. */
function rounded({ digits, places }: Fraction): bigint {
  if (places <= PLACES) return digits * 10n ** BigInt(PLACES - places);
  const unit = 10n ** BigInt(places - PLACES);
  const half = digits < 0n ? -unit / 2n : unit / 2n;
  return (digits + half) / unit;
}

function print(units: bigint): string {
  const size = units < 0n ? -units : units;
  const part = String(size % SCALE)
    .padStart(PLACES, '0')
    .replace(/0+$/, '');
  const text = part === '' ? String(size / SCALE) : `${size / SCALE}.${part}`;
  return units < 0n ? `-${text}` : text;
}

/** The sum of two numbers for which `isFraction` holds, without exponent or trailing zeros; null beyond the largest double. */
export function addFractions(left: string, right: string): string | null {
  const [a, b] = [parse(left), parse(right)];
  if (a === null || b === null) return null;
  const places = Math.max(a.places, b.places);
  const aligned = (side: Fraction) => side.digits * 10n ** BigInt(places - side.places);
  const units = rounded({ digits: aligned(a) + aligned(b), places });
  return units > SUM_MAX || units < -SUM_MAX ? null : print(units);
}
