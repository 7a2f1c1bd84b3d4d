// Describes to the user how a program's messages and saved values were read.
import { FLAGS, type Meaning, plainName } from './field-overrides.ts';
import type { FieldReader } from './field-reader.ts';
import type { MessageReader } from './message-reader.ts';
import type { SavedLayout } from './saved-layout.ts';
import { shortText } from './values.ts';

const LABELS: Readonly<Record<Meaning, string>> = {
  term: 'term',
  replyTerm: 'term in a reply',
  lastLogIndex: 'last log index',
  lastLogTerm: 'last log term',
  voteGranted: 'vote granted',
  preVote: 'pre-vote',
  prevLogIndex: 'previous index',
  prevLogTerm: 'previous term',
  entries: 'entries',
  entryTerm: 'term of an entry',
  leaderCommit: 'commit index',
  success: 'success',
  lastIncludedIndex: 'snapshot index',
  lastIncludedTerm: 'snapshot term',
};

const ELECTION_FIELDS: readonly Meaning[] = ['term', 'voteGranted', 'success'];

export interface SavesSeen {
  count: number;
  layout: SavedLayout | undefined;
  /** The number of tests in which the saved log contradicted its learned layout. */
  unreadableLogs: number;
}

/** Lists the fields whose names differ from those in the paper, and the saved values. */
export function summarize({ fields }: MessageReader, saves?: SavesSeen): string {
  const renamed = [...fields.found]
    .filter(([meaning, paths]) => paths.some((path) => plainName(path) !== nameInPaper(meaning)))
    .map(([meaning, paths]) => `${LABELS[meaning]} = ${paths.map(shortText).join(' or ')}`);
  const usual = fields.found.size === 0 ? 'no Raft fields' : 'the field names of the Raft paper';
  const names = `Read as: ${renamed.join(', ') || usual}`;
  if (saves === undefined) return names;
  const { layout, count } = saves;
  const saved = [layout && 'term', layout?.vote && 'vote', layout?.log && 'log'].filter(Boolean);
  return `${names}; saved: ${saved.join(', ') || (count === 0 ? 'nothing' : 'not recognized')}`;
}

function nameInPaper(meaning: Meaning): string {
  return meaning === 'replyTerm' || meaning === 'entryTerm' ? 'term' : plainName(meaning);
}

export function fieldNotices({ fields, methods }: MessageReader): string[] {
  const notices = fields.unusedOverrides.map(
    ({ meaning, name }) =>
      `--field ${meaning}=${shortText(name)} had no effect, because no recorded message has a suitable field of that name.`,
  );
  if (methods.size > 0 && [...methods.values()].every((kind) => kind === undefined)) {
    const names = [...methods.keys()].slice(0, 8).map(shortText).join(', ');
    notices.push(
      `No call was recognized as part of Raft. The program called ${names}. Name the calls RequestVote, AppendEntries and InstallSnapshot, in any case and with or without underscores.`,
    );
  }
  return [...notices, ...missingFields(fields, false)];
}

/** Lists the fields that the user must name before the check is complete. */
export function fieldProblems({ fields }: MessageReader): string[] {
  const problems = missingFields(fields, true);
  if (fields.unknownVoteFlag === undefined) return problems;
  const name = shortText(fields.unknownVoteFlag);
  return [
    ...problems,
    `The field ${name} of RequestVote may mark a pre-vote, so elections were not checked. Add --field preVote=${name} if true marks a pre-vote, --field preVote=${name}:false if false does, or --field preVote=${name}:never if neither does.`,
  ];
}

/** A program that only elects leaders has no log fields yet, so their absence alone is not a problem. */
function missingFields(fields: FieldReader, isProblem: boolean): string[] {
  return [...fields.candidates].flatMap(([meaning, candidates]) => {
    if (fields.found.has(meaning)) return [];
    const isNeeded = ELECTION_FIELDS.includes(meaning) || fields.found.has('entries');
    if ((isNeeded && meaning !== 'replyTerm' && candidates.size > 0) !== isProblem) return [];
    const options = [...candidates].map(([path, values]) => optionFor(meaning, path, [...values]));
    const advice =
      options.length === 0
        ? 'The messages have no other field that could hold it.'
        : `Name it with ${options.length === 1 ? '' : 'one of: '}${options.join('; ')}.`;
    return `The field for "${LABELS[meaning]}" was not recognized, so the rules that need it were not checked. ${advice}`;
  });
}

function optionFor(meaning: Meaning, path: string, values: readonly unknown[]): string {
  const option = `--field ${meaning}=${shortText(path)}`;
  if (!FLAGS.includes(meaning) || values.every((value) => typeof value === 'boolean')) return option;
  const seen = values.map((value) => shortText(String(value))).sort();
  return `${option}:VALUE, where VALUE means yes (seen: ${seen.join(', ')})`;
}

export function saveNotices({ count, layout, unreadableLogs }: SavesSeen): string[] {
  if (count === 0) return [];
  if (layout === undefined)
    return ['No saved value matches the term in the messages, so the saved state was not checked.'];
  const notices: string[] = [];
  if (layout.vote === undefined)
    notices.push('No saved value matches the votes in the messages, so saved votes were not checked.');
  if (layout.log === undefined)
    notices.push(
      'No saved value matches the log in the messages, so logs were inferred from messages alone.',
    );
  else if (unreadableLogs > 0)
    notices.push(
      `In ${unreadableLogs === 1 ? '1 test' : `${unreadableLogs} tests`}, the saved log did not match the messages, so logs were inferred from messages alone.`,
    );
  return notices;
}
