// Recognizes calls and fields by the words in their names.
import { type Meaning, plainName } from './field-overrides.ts';

export type CallKind = 'RequestVote' | 'PreVote' | 'AppendEntries' | 'InstallSnapshot';

/** Returns the plain name of a method without its service. */
export function plainMethod(method: string): string {
  return plainName(method.slice(method.lastIndexOf('.') + 1));
}

export function isReplyName(method: string): boolean {
  return /(res|resp|response|reply|result|ok|ack|granted)$/.test(plainMethod(method));
}

/** Returns undefined for other calls, including a response that a program sends as a call of its own. */
export function kindOf(method: string): CallKind | undefined {
  const name = plainMethod(method);
  const isHandler = /^(handle|on|process)/.test(name);
  if (isReplyName(method) || name.startsWith('putappend')) return undefined;
  if (/pre(request)?vote/.test(name)) return 'PreVote';
  if (/(request|req|ask)(for)?vote|vote(request|req)/.test(name)) return 'RequestVote';
  if (/^votes?(rpc|handler)?$/.test(name) || (isHandler && name.endsWith('vote'))) return 'RequestVote';
  if (name.includes('snapshot')) return 'InstallSnapshot';
  return /append.|heartbeat|^replicate|^(ae|hb)$/.test(name) ? 'AppendEntries' : undefined;
}

export const REQUEST_MEANINGS: Readonly<Record<CallKind, readonly Meaning[]>> = {
  RequestVote: ['term', 'lastLogIndex', 'lastLogTerm', 'preVote'],
  PreVote: ['term', 'lastLogIndex', 'lastLogTerm'],
  AppendEntries: ['term', 'prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
  InstallSnapshot: ['term', 'lastIncludedIndex', 'lastIncludedTerm'],
};

export const REPLY_MEANINGS: Readonly<Record<CallKind, readonly Meaning[]>> = {
  RequestVote: ['replyTerm', 'voteGranted'],
  PreVote: ['replyTerm', 'voteGranted'],
  AppendEntries: ['replyTerm', 'success'],
  InstallSnapshot: ['replyTerm', 'success'],
};

/** The patterns for each meaning, from the most to the least specific. */
const PATTERNS: Readonly<Record<Meaning, readonly RegExp[]>> = {
  term: [/^term$/, /^(leader|candidate|sender|my|req|request|args)?s?(current|curr?)?term(id|num|number)?$/],
  replyTerm: [
    /^term$/,
    /^(follower|reply|voter|peer|server|receiver|resp|response|my|node)?s?(current|curr?)?term(id|num|number)?$/,
  ],
  lastLogIndex: [
    /^lastlogindex$/,
    /^(?!.*(includ|appl|commit|snap))(.*last.*(index|idx)|(index|idx).*last)/,
    /^log(index|length|len|size)$/,
  ],
  lastLogTerm: [/^lastlogterm$/, /^(?!.*(includ|appl|commit|snap))(.*last.*term|term.*last)/, /^logterm$/],
  voteGranted: [
    /^votegranted$/,
    /^(is)?(vote)?grant(ed)?(vote)?$/,
    /^(is)?(voted?|success|ok|accept(ed)?|agreed?)$/,
  ],
  preVote: [/^(is)?prevote$/],
  prevLogIndex: [
    /^prevlogindex$/,
    /(prev|^pre|before).*(index|idx)|(index|idx).*(before|prev)/,
    /^(prefix|prev)(log)?len(gth)?$/,
  ],
  prevLogTerm: [/^prevlogterm$/, /(prev|^pre|before).*term|term.*(before|prev)/],
  entries: [/^entries$/, /entr(y|ie)|log/, /./],
  entryTerm: [/^term$/, /^(?!.*(snap|prev|last)).*term/],
  leaderCommit: [/^leadercommit(index)?$/, /^(?!.*term).*commit/],
  success: [/^success$/, /^(is|append)?(succ|success|successful|succeed(ed)?|ok|accept(ed)?)$/],
  lastIncludedIndex: [/^lastincluded?(log)?(index|idx)$/, /(last|snap|includ).*(index|idx)/],
  lastIncludedTerm: [/^lastincluded?(log)?term$/, /(last|snap|includ).*term/],
};

/** Returns the path that has this meaning. An ambiguous name is not recognized. */
export function findField(meaning: Meaning, paths: readonly string[]): string | undefined {
  for (const spell of [joinedName, embeddedName, unprefixedName]) {
    for (const pattern of PATTERNS[meaning]) {
      const matches = paths.filter((path) => pattern.test(spell(path)));
      if (matches.length === 1) return matches[0];
    }
  }
  return undefined;
}

function joinedName(path: string): string {
  return plainName(path).replaceAll('.', '');
}

/** Removes a one-letter prefix, as in `cTerm`. The prefix `x` marks the term or index of a conflict. */
function unprefixedName(path: string): string {
  return joinedName(path.replace(/^[a-wyz](?=[A-Z_])/, ''));
}

/** Returns the name of a field in a common header, such as `Base.Term`. The term of an entry keeps its prefix. */
function embeddedName(path: string): string {
  const dot = path.lastIndexOf('.');
  const isHeader = !/snap|log|entr|prev|last|conflict/i.test(path.slice(0, dot + 1));
  return joinedName(isHeader ? path.slice(dot + 1) : path);
}
