// The name with which a key command selects its client, as in `alice: get balance`.

/** The source of a regular expression that matches a name. */
export const CLIENT_NAME = String.raw`[A-Za-z][\w-]{0,15}`;

const PREFIX = new RegExp(`^(${CLIENT_NAME}):$`);

/** Returns the name in a word such as `alice:`, or undefined for any other word. */
export function clientNamedBy(word: { text: string; quoted: boolean } | undefined): string | undefined {
  return word === undefined || word.quoted ? undefined : PREFIX.exec(word.text)?.[1];
}

/** Returns the client that sends a key command, or undefined if the command names none. */
export function clientOf(command: { type: string; clientName?: string } | null): string | undefined {
  return command?.clientName;
}
