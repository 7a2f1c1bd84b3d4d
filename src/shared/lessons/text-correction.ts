// Distinguishes a corrected question or option from one that a teacher has replaced.

/** Numbers, words and symbols. Case, spaces and punctuation do not identify a text. */
const TOKENS = /(?:\B-)?\d+(?:[.,]\d+)*|[\p{L}\p{M}]+|!=|[\p{Sm}\p{So}%*/]/gu;
/** Adding or removing one of these does not change a statement. */
const FILLERS: readonly string[] = ['an', 'the', 'of', 'to', 'is', 'are', 'be', 'do', 'does', 'that'];
/** Shorter words that differ in one letter are usually different words, such as "now" and "not". */
const TYPO_LETTERS_MIN = 4;

/** Returns whether the texts have the same words in the same order, apart from typos, fillers and repeated words. */
export function isCorrection(before: string, after: string): boolean {
  const old = tokensOf(before);
  const current = tokensOf(after);
  if (old.join('') === current.join('')) return true;
  while (old.length + current.length > 0) {
    if (isSameWord(old.at(-1) ?? '', current.at(-1) ?? '')) {
      old.pop();
      current.pop();
    } else if (FILLERS.includes(old.at(-1) ?? '')) old.pop();
    else if (FILLERS.includes(current.at(-1) ?? '')) current.pop();
    else return false;
  }
  return true;
}

function tokensOf(text: string): string[] {
  // Only before a word is "a" an article. Elsewhere it is a label, as in "A, B".
  const plain = text
    .normalize()
    .toLowerCase()
    .replace(/\ba (?=\p{L}{2})/gu, 'an ');
  const tokens: readonly string[] = plain.match(TOKENS) ?? [];
  return tokens.filter((token, index) => token.length < 2 || !isWord(token) || token !== tokens[index - 1]);
}

/** Excludes scripts without case, where one character can be a word. */
function isWord(token: string): boolean {
  return /^\p{Ll}+$/u.test(token);
}

function isSameWord(left: string, right: string): boolean {
  if (left === right) return true;
  if (!isWord(left) || !isWord(right)) return false;
  const undoubled = (word: string): string => word.replace(/(.)\1/g, '$1');
  return isTypo(left, right) || (left.length > TYPO_LETTERS_MIN && undoubled(left) === undoubled(right));
}

/** Accepts one changed letter or two swapped ones, but not the first, which distinguishes "one" from "none". */
function isTypo(left: string, right: string): boolean {
  let start = 0;
  while (left[start] === right[start]) start += 1;
  if (start === 0) return false;
  const rest = left.slice(start);
  const otherRest = right.slice(start);
  if (`${rest[1]}${rest[0]}${rest.slice(2)}` === otherRest) return true;
  if (Math.max(left.length, right.length) < TYPO_LETTERS_MIN) return false;
  return [otherRest, otherRest.slice(1)].includes(rest.slice(1)) || rest === otherRest.slice(1);
}
