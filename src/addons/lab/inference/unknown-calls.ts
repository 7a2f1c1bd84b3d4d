// Keeps track of the calls that were not recognized, and marks those that cannot affect Raft.

import { shellWord } from '../../../../engine/protocol/bytes/shell-word.ts';
import type { TapeLine } from '../../../analysis/model/recording-line.ts';
import { isHarmless } from '../../../checkers/messages/calls.ts';
import { type CallKinds, kindOfFields } from './call-kinds.ts';
import { type CallKind, isReplyName } from './field-names.ts';
import { ENVELOPE } from './field-reader.ts';
import type { SendObservation } from './observation.ts';
import { isList, type Leaves, leavesOf, shortText } from './values.ts';

const METHODS_MAX = 8;
/** The Maelstrom runner gives this name to a reply without a request, and reports it itself. */
const UNPAIRED_REPLY = 'unpaired reply';
const CLIENT_TYPE = /^(read|write|cas|error)(_ok)?$/;

export class UnknownCalls {
  readonly #kinds: CallKinds;
  readonly #methods = new Map<string, { resembles: CallKind | undefined; isReply: boolean }>();

  constructor(kinds: CallKinds) {
    this.#kinds = kinds;
  }

  /** Takes each request with its line, and declares the line harmless if it is. */
  review({ method, args }: SendObservation, line: TapeLine): void {
    if (isRead(line) || isHarmless(line) || method === UNPAIRED_REPLY) return;
    const leaves = leavesOf(args);
    const kind = this.#kinds.of(method, leaves);
    if (kind === 'ignore' || (kind === undefined && isUnrelated(method, leaves)))
      line.body = { ignored: true };
    else if (kind === undefined && this.#methods.size < METHODS_MAX && !this.#methods.has(method))
      this.#methods.set(method, { resembles: kindOfFields(leaves), isReply: isRaftReply(method, leaves) });
  }

  get problems(): string[] {
    return [...this.#methods].map(([method, { resembles, isReply }]) => {
      const name = shortText(method);
      const cause = `The call ${name} was not recognized, so the rules that need every vote and acknowledgment were not checked.`;
      if (isReply)
        return `${cause} It seems to be a reply that is sent as a call of its own. Only a reply to the request itself can be checked.`;
      const option = (meaning: string): string => `--call ${shellWord(`${meaning}=${name}`)}`;
      if (resembles === 'RequestVote')
        return `${cause} Add ${option('RequestVote')} if it asks for a vote, or ${option('PreVote')} if it asks for a pre-vote.`;
      return `${cause} If it is one of Raft's calls, add ${option('AppendEntries')}, or the same with RequestVote, PreVote or InstallSnapshot. If it carries neither votes nor entries, add ${option('ignore')}.`;
    });
  }
}

function isRead({ body }: TapeLine): boolean {
  return typeof body === 'object' && body !== null && 'term' in body;
}

function isRaftReply(method: string, leaves: Leaves): boolean {
  const paths = [...leaves.keys()].join(' ');
  return /term/i.test(paths) && (isReplyName(method) || /success|granted/i.test(paths));
}

/** Whether a message has no room for a term, or wraps a client's operation without one. */
function isUnrelated(method: string, leaves: Leaves): boolean {
  const fields = [...leaves].filter(([path]) => !ENVELOPE.has(path));
  if (/vot|elect|log|entr|commit|repl[ie]c/i.test(method)) return false;
  if (fields.some(([path, value]) => isList(value) || /term|epoch|index|entr|commit/i.test(path)))
    return false;
  return (
    fields.every(([, value]) => typeof value === 'string' && !/\d+ (bytes|items)/.test(value)) ||
    fields.some(([path, value]) => /(^|\.)key$/i.test(path) || CLIENT_TYPE.test(String(value)))
  );
}
