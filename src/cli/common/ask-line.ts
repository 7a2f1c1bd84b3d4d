// Asks a question at the terminal.
import { createInterface } from 'node:readline';
import { writeError } from './terminal.ts';

/** Returns the answer in lower case and without surrounding white space. It is empty if the input has ended. */
export async function askLine(question: string): Promise<string> {
  if (process.stdin.readableEnded) return '';
  const lines = createInterface({ input: process.stdin, terminal: false });
  writeError(question);
  try {
    for await (const line of lines) return line.trim().toLowerCase();
    return '';
  } finally {
    lines.close();
  }
}
