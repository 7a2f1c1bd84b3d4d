// Finds the typographic quotes and dashes that word processors, slides and chat programs substitute for plain ones.

const CURLY = /[“”„‟‘’‚‛]/;

/** Returns the first curly quote that opens a quotation in a word as it was typed. Apostrophes and text in straight quotes do not count. */
export function curlyQuoteIn(typed: string): string | null {
  if (!CURLY.test(typed)) return null;
  let straight: string | null = null;
  for (let at = 0; at < typed.length; at++) {
    const character = typed.charAt(at);
    const mayOpen = at === 0 || typed[at - 1] === '=';
    if (straight !== null) {
      if (character === '\\' && straight === '"') at++;
      else if (character === straight) straight = null;
    } else if (character === '"' || (mayOpen && character === "'")) straight = character;
    else if ('“„‟'.includes(character)) return character;
    else if (mayOpen && CURLY.test(character) && (character !== '’' || typed.endsWith('’'))) return character;
  }
  return null;
}

/** Returns the refusal for a word that starts with a long dash where an option has two hyphens, or null. */
export function longDashRefusal(word: string): string | null {
  const [dash, name] = /^(-?[\u2010-\u2015\u2212]+-?)(\p{L}.{0,40})/u.exec(word)?.slice(1) ?? [];
  return dash === undefined
    ? null
    : `"${dash}${name}" starts with a long dash (${dash}). Type "--${name}" for an option.`;
}
