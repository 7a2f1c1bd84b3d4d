/** Quotes the text for a POSIX shell or for the shells of Windows, unless it needs no quotes. */
export function shellWord(text: string, isWindows: boolean = false): string {
  if (isWindows) return /^[\w:./\\-]+$/.test(text) ? text : `"${text}"`;
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
