// Recognizes text in double quotes that is both a Windows path and a text with escapes, as "C:\temp\new" is.

const PATH_STARTS = [
  // A drive. After a label such as "Q:" or "Plan B:", \n is usually followed by a space, a list or a capital.
  /^[A-Za-z]:\\(?![nrt][\s-]|n\\t|r\\n)/,
  /[^\p{L}\d\\][A-Za-z]:\\(?![nrt][^a-z\d.])/u,
  // A network share, a relative path and an environment variable.
  /(^|[\s=;])(\\\\[\w.$?-]{1,255}(?!\\\\)|\.\.?|~|%\w{1,255}%|\$env:\w{1,255}|\$\{\w{1,255}\})\\(?![nrt]$)/,
  // Directories above a file name.
  /^\\?[\w-]{1,255}(\\[\w-]{1,255}){1,32}\.[a-z]\w{1,3}$/,
  // A name that starts with r. Text has no carriage return inside a word.
  /\w\\r[a-z]/,
];
/** The start of a path whose backslashes are doubled. A network share then starts with four. */
const DOUBLED_START = /^[^\\]*([^\s=;\\]\\\\|\\\\\\\\)/;

/**
 * Returns whether `written`, the text between double quotes, is a path that reading its escapes would change. `letters`
 * are the characters that form an escape after a backslash. A path whose backslashes are all doubled has one reading,
 * and so has a `\uHHHH` escape. After such a path, an escape counts only if it could start a name, as in "C:\\temp\new".
 */
export function isGarbledPath(written: string, letters: string): boolean {
  if (!written.includes('\\') || !PATH_STARTS.some((start) => start.test(written))) return false;
  let [hasSingle, isChanged] = [false, false];
  const isDoubled = DOUBLED_START.test(written);
  for (const { 1: next = '', index } of written.matchAll(/\\(u[\da-fA-F]{4}|.)/g)) {
    if (next === '"' || next.length > 1) continue;
    if (isDoubled && letters.includes(next) && !/[a-z]/.test(written.charAt(index + 2))) continue;
    hasSingle ||= next !== '\\';
    isChanged ||= next === '\\' || letters.includes(next);
    if (hasSingle && isChanged) return true;
  }
  return false;
}
