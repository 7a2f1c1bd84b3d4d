// The options `--field MEANING=NAME[:VALUE]` and `--call KIND=NAME`, which name what was not recognized.

const MEANINGS = [
  'term',
  'replyTerm',
  'lastLogIndex',
  'lastLogTerm',
  'voteGranted',
  'preVote',
  'prevLogIndex',
  'prevLogTerm',
  'entries',
  'entryTerm',
  'leaderCommit',
  'success',
  'lastIncludedIndex',
  'lastIncludedTerm',
] as const;
export type Meaning = (typeof MEANINGS)[number];

/** `ignore` declares that a call carries neither votes nor entries. */
const CALL_MEANINGS = ['RequestVote', 'PreVote', 'AppendEntries', 'InstallSnapshot', 'ignore'] as const;
export type CallMeaning = (typeof CALL_MEANINGS)[number];

export function isCallMeaning(meaning: string): meaning is CallMeaning {
  return (CALL_MEANINGS as readonly string[]).includes(meaning);
}

/** The meanings whose value is yes or no. */
export const FLAGS: readonly Meaning[] = ['voteGranted', 'preVote', 'success'];

export interface FieldOverride {
  meaning: Meaning | CallMeaning;
  /** The program's name for the field or the call. A dot separates the names of nested fields. */
  name: string;
  /** The value that means yes. */
  value?: string;
}

/** Parses the argument of `--field`. Throws an Error whose message is meant for the user. */
export function parseFieldOverride(text: string): FieldOverride {
  const [, word, name, value] = /^([^=]+)=([^:]+)(?::(.+))?$/.exec(text) ?? [];
  if (word === undefined || name === undefined)
    throw new Error('Expected MEANING=NAME or MEANING=NAME:VALUE, such as success=Err:1.');
  const meaning = MEANINGS.find((known) => plainName(known) === plainName(word));
  if (meaning === undefined)
    throw new Error(`Unknown meaning ${JSON.stringify(word)}. Use one of ${MEANINGS.join(', ')}.`);
  if (value === undefined) return { meaning, name };
  if (!FLAGS.includes(meaning))
    throw new Error(`Only ${FLAGS.join(', ')} take a value. Use ${meaning}=NAME without one.`);
  return { meaning, name, value };
}

/** Parses the argument of `--call`. Throws an Error whose message is meant for the user. */
export function parseCallOverride(text: string): FieldOverride {
  const [, word, name] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (word === undefined || name === undefined)
    throw new Error('Expected KIND=NAME, such as AppendEntries=Sync.');
  const meaning = CALL_MEANINGS.find((known) => plainName(known) === plainName(word));
  if (meaning === undefined)
    throw new Error(`Unknown kind ${JSON.stringify(word)}. Use one of ${CALL_MEANINGS.join(', ')}.`);
  return { meaning, name };
}

/** Returns a name in lower case and without separators. */
export function plainName(name: string): string {
  return name.toLowerCase().replace(/[\s_-]/g, '');
}
