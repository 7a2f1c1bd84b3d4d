// Describes to the user how a program's messages and saved values were read.
import { FLAGS, type Meaning, plainName } from './field-overrides.ts';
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
const LOG_FIELDS: readonly Meaning[] = ['success', 'entries', 'entryTerm', 'prevLogIndex'];

export interface SavesSeen {
  count: number;
  /** Whether any node granted a vote. */
  hasGrants: boolean;
  layout: SavedLayout | undefined;
  /** The number of tests in which the saved log contradicted its learned layout. */
  unreadableLogs: number;
}

/** Lists the fields whose names differ from those in the paper, and the saved values. */
export function summarize({ fields, kinds }: MessageReader, saves?: SavesSeen): string {
  const renamed = [...fields.found]
    .filter(([meaning, paths]) => paths.some((path) => plainName(path) !== nameInPaper(meaning)))
    .map(([meaning, paths]) => `${LABELS[meaning]} = ${paths.map(shortText).join(' or ')}`);
  const calls = [...kinds.renamed].map(
    ([method, kind]) => `${kind === 'ignore' ? 'ignored' : kind} = ${shortText(method)}`,
  );
  const usual = fields.found.size === 0 ? 'no Raft fields' : 'the field names of the Raft paper';
  const names = `Read as: ${[...calls, renamed.join(', ') || usual].join(', ')}`;
  if (saves === undefined) return names;
  const { layout, count } = saves;
  const saved = [layout && 'term', layout?.vote && 'vote', layout?.log && 'log'].filter(Boolean);
  return `${names}; saved: ${saved.join(', ') || (count === 0 ? 'nothing' : 'not recognized')}`;
}

function nameInPaper(meaning: Meaning): string {
  return meaning === 'replyTerm' || meaning === 'entryTerm' ? 'term' : plainName(meaning);
}

export function fieldNotices(reader: MessageReader): string[] {
  const { fields, kinds } = reader;
  const notices = fields.unusedOverrides.map(
    ({ meaning, name }) =>
      `--field ${meaning}=${shortText(name)} had no effect, because no recorded message has a suitable field of that name.`,
  );
  for (const { meaning, name } of kinds.unusedOverrides)
    notices.push(
      `--call ${meaning}=${shortText(name)} had no effect, because no recorded call has that name.`,
    );
  return [...notices, ...missingFields(reader, false)];
}

/** Lists the fields that the user must name before the check is complete. */
export function fieldProblems(reader: MessageReader): string[] {
  const { fields, opaqueEntries, ambiguousEntry } = reader;
  const problems = missingFields(reader, true);
  if (opaqueEntries !== undefined)
    problems.push(
      `The field ${shortText(opaqueEntries.path)} of AppendEntries holds ${opaqueEntries.isEncoded ? 'encoded data' : 'values that are not declared as structures'}, so the terms of entries could not be read and the rules that need them were not checked. Send the entries as a list of structures that each have a term, such as []LogEntry in Go.`,
    );
  if (ambiguousEntry !== undefined)
    problems.push(
      `The field ${shortText(ambiguousEntry.path)} of AppendEntries held an entry of term ${ambiguousEntry.term}${ambiguousEntry.term > 0 ? ' without a command' : ''}, which may be a placeholder, so the entries of such requests were not checked. Send a list that is empty in a heartbeat and whose entries have terms from 1.`,
    );
  if (fields.unknownVoteFlag === undefined) return problems;
  const name = shortText(fields.unknownVoteFlag);
  return [
    ...problems,
    `The field ${name} of RequestVote may mark a pre-vote, so elections were not checked. Add --field preVote=${name} if true marks a pre-vote, --field preVote=${name}:false if false does, or --field preVote=${name}:never if neither does.`,
  ];
}

/** A program that only elects leaders has no log fields yet, so their absence alone is not a problem. */
function missingFields({ fields, hasLog }: MessageReader, isProblem: boolean): string[] {
  return [...fields.candidates].flatMap(([meaning, candidates]) => {
    // Each kind of request needs its own term.
    if (meaning !== 'term' && fields.found.has(meaning)) return [];
    const isNeeded = ELECTION_FIELDS.includes(meaning) || fields.found.has('entries');
    const isEssential =
      meaning === 'term' || meaning === 'voteGranted' || (hasLog && LOG_FIELDS.includes(meaning));
    if ((isEssential || (isNeeded && meaning !== 'replyTerm' && candidates.size > 0)) !== isProblem)
      return [];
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

export function saveProblems({ count, hasGrants, layout }: SavesSeen): string[] {
  if (count === 0 || !hasGrants || layout?.vote !== undefined) return [];
  return [
    layout === undefined
      ? 'No saved value matches the term in the messages unambiguously, so the saved state was not checked. The nodes may not save their term when it changes or as an integer, or the run may be too short to tell it from another value.'
      : "No saved value matches the votes in the messages unambiguously, so saved votes were not checked. The nodes may not save their vote when they cast it or as the candidate's index in peers, or the run may be too short to tell it from another value.",
  ];
}

/** A program that has replicated no entries has no log to save. */
export function savedLogProblems({ layout, unreadableLogs }: SavesSeen, { hasLog }: MessageReader): string[] {
  if (layout === undefined || !hasLog || unreadableLogs === 0) return [];
  const mismatch =
    layout.log === undefined
      ? 'No saved value matches the log in the messages unambiguously'
      : `In ${unreadableLogs === 1 ? '1 test' : `${unreadableLogs} tests`}, the saved log did not match the messages`;
  return [
    `${mismatch}, so saved entries were not checked. The nodes may not save their log when it changes or as a list of entries with the index of any snapshot, or the run may be too short to identify that index.`,
  ];
}
