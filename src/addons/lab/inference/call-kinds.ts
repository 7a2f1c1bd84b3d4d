// Decides which of Raft's calls a method is: from `--call`, from its name, or from the fields of its requests.
import { type CallKind, findField, isReplyName, kindOf, plainMethod } from './field-names.ts';
import { type CallMeaning, type FieldOverride, isCallMeaning, type Meaning } from './field-overrides.ts';
import { isList, type Leaves } from './values.ts';

const METHODS_MAX = 256;
const ELECTION_NAME = /vot|elect|ballot|campaign|candida/;
const PRE_VOTE_NAME = /pre|probe|poll|trial|straw|canvass/;

export class CallKinds {
  /** The methods whose kind does not follow from their name. */
  readonly renamed = new Map<string, CallMeaning>();
  readonly #kinds = new Map<string, CallMeaning | undefined>();
  readonly #overrides: { meaning: CallMeaning; name: string }[];
  #onlyVoteMethod: string | undefined;

  constructor(overrides: readonly FieldOverride[]) {
    this.#overrides = overrides.flatMap(({ meaning, name }) =>
      isCallMeaning(meaning) ? [{ meaning, name }] : [],
    );
  }

  /** The `--call` options that name no recorded method. */
  get unusedOverrides(): FieldOverride[] {
    const used = new Set([...this.#kinds.keys()].map(plainMethod));
    return this.#overrides.filter(({ name }) => !used.has(plainMethod(name)));
  }

  /** Takes one request of each method of a finished run. A pre-vote has the fields of a vote, so only this tells them apart. */
  survey(examples: ReadonlyMap<string, Leaves>): void {
    const methods = [...examples]
      .filter(([method, leaves]) => (this.#stated(method) ?? kindOfFields(leaves)) === 'RequestVote')
      .map(([method]) => method);
    this.#onlyVoteMethod = methods.length === 1 ? methods[0] : '';
  }

  /** Returns undefined for a call that was not recognized. */
  of(method: string, leaves: Leaves): CallMeaning | undefined {
    const known = this.#kinds.get(method);
    if (known !== undefined) return known;
    if (!this.#kinds.has(method) && this.#kinds.size >= METHODS_MAX) return undefined;
    const kind = this.#stated(method) ?? this.#inferred(method, leaves);
    this.#kinds.set(method, kind);
    if (kind !== undefined && kind !== kindOf(method)) this.renamed.set(method, kind);
    return kind;
  }

  #stated(method: string): CallMeaning | undefined {
    const name = plainMethod(method);
    return this.#overrides.findLast((own) => plainMethod(own.name) === name)?.meaning ?? kindOf(method);
  }

  #inferred(method: string, leaves: Leaves): CallKind | undefined {
    if (isReplyName(method)) return undefined;
    const kind = kindOfFields(leaves);
    if (kind !== 'RequestVote') return kind;
    const name = plainMethod(method);
    if (PRE_VOTE_NAME.test(name)) return undefined;
    if (this.#onlyVoteMethod !== undefined) return this.#onlyVoteMethod === method ? kind : undefined;
    const isSecond = [...this.#kinds.values()].includes(kind);
    return !isSecond && (name === 'rv' || ELECTION_NAME.test(name)) ? kind : undefined;
  }
}

/** Returns the call whose characteristic fields a request has. */
export function kindOfFields(leaves: Leaves): CallKind | undefined {
  const paths = [...leaves.keys()];
  const numbers = paths.filter((path) => typeof leaves.get(path) === 'number');
  const has = (meaning: Meaning): boolean => findField(meaning, numbers) !== undefined;
  const mentions = (word: RegExp): boolean => paths.some((path) => word.test(path));
  const hasList = [...leaves.values()].some(isList);
  if (mentions(/success|granted/i)) return undefined;
  if (has('prevLogIndex') && has('prevLogTerm') && (hasList || has('leaderCommit'))) return 'AppendEntries';
  if (mentions(/includ|snap/i))
    return has('lastIncludedIndex') && has('lastIncludedTerm') ? 'InstallSnapshot' : undefined;
  if (!has('term')) return undefined;
  if (mentions(/leader/i)) return hasList && mentions(/entries/i) ? 'AppendEntries' : undefined;
  if (hasList || has('leaderCommit')) return undefined;
  return mentions(/candidate/i) || (has('lastLogIndex') && has('lastLogTerm')) ? 'RequestVote' : undefined;
}
