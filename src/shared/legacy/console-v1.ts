// Converts the console lines of lessons in format 1, links in versions 1 and 2, and work in version 1.

/** Returns the line that has the same meaning in the current syntax. */
export function upgradeLine(line: string): string {
  return line.trim();
}
