// Names for where there is room for five characters.

const CHARS_MAX = 5;

/**
 * For each of `names`, one that tells it from the others: `alice`, `r2` for raft-2, `7001` for 127.0.0.1:7001. Where nothing
 * of them would, their places: `#1`.
 */
export function shortNames(names: readonly string[]): readonly string[] {
  const words = names.map((name) => name.match(/\p{L}+|\d+/gu) ?? []);
  const differing = words.map((own, place) => {
    const rest = own.filter((word, at) => words.some((other) => other[at] !== word)).join('');
    return (/^\d{1,3}$/.test(rest) ? (names[place]?.match(/^\p{L}/u)?.[0] ?? '.') : '') + rest;
  });
  const choices = [
    names,
    differing,
    names.map(beginning),
    differing.map(beginning),
    differing.map((name) => name.slice(-CHARS_MAX)),
  ];
  const fits = (choice: readonly string[]) =>
    new Set(choice).size === names.length && choice.every(({ length }) => length > 0 && length <= CHARS_MAX);
  return choices.find(fits) ?? names.map((_, place) => `#${place + 1}`);
}

function beginning(name: string): string {
  return name.slice(0, CHARS_MAX);
}

/** Where the others are not known. */
export function shortName(name: string): string {
  return name.length <= CHARS_MAX ? name : beginning(name.replace(/^(\w)\D*(\d{1,3})$/, '$1$2'));
}
