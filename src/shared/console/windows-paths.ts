// Recognizes text in double quotes that is both a Windows path and a text with escapes, as "C:\temp\new" is.

const PATH_STARTS = [
  // A drive. After a label such as "Q:" or "Plan B:", \n is usually followed by a space or a capital.
  /^[A-Za-z]:\\(?![nrt]\s)/,
  /[\s=;,('"][A-Za-z]:\\(?![nrt][^a-z\d.])/,
  // A network share, a relative path and an environment variable.
  /(^|[\s=;])(\\\\[\w.$?-]{1,255}|\.\.?|~|%\w{1,255}%|\$env:\w{1,255})\\/,
  // Directories above a file name.
  /^[\w-]{1,255}(\\[\w-]{1,255}){1,32}\.[a-z]\w{1,3}$/,
];

/**
 * Returns whether `written`, the text between double quotes, is a path that reading its escapes would change. `letters`
 * are the characters that form an escape after a backslash. A path whose backslashes are all doubled has one reading,
 * and so has a `\uHHHH` escape.
 */
export function isGarbledPath(written: string, letters: string): boolean {
  if (!written.includes('\\') || !PATH_STARTS.some((start) => start.test(written))) return false;
  let [hasSingle, isChanged] = [false, false];
  for (const [, next = ''] of written.matchAll(/\\(u[\da-fA-F]{4}|.)/g)) {
    if (next === '"' || next.length > 1) continue;
    hasSingle ||= next !== '\\';
    isChanged ||= next === '\\' || letters.includes(next);
    if (hasSingle && isChanged) return true;
  }
  return false;
}
