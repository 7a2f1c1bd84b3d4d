// Sorts the words after `txn` into the clauses `if`, `then` and `else`.
import { findCommand } from './commands.ts';
import type { Word } from './line.ts';

const CLAUSES = ['if', 'then', 'else'] as const;
type Clause = (typeof CLAUSES)[number];

/** A `keyword` begins a clause or joins two conditions. A `stray` word belongs to no clause. */
export type WordRole = 'keyword' | 'condition' | 'operation' | 'separator' | 'stray';

export function isAnd(word: Word): boolean {
  return syntaxOf(word) === 'and';
}

/** Returns whether the word has the spelling of a keyword. No command has such a name. */
export function spellsKeyword(word: Word): boolean {
  return isAnd(word) || CLAUSES.some((clause) => clause === syntaxOf(word));
}

export class TransactionClauses {
  /** The words of each clause, without the keyword that begins it. */
  readonly words = new Map<Clause, Word[]>();
  #current: Clause | null = null;

  /** Adds the next word, and returns its role. */
  add(word: Word): WordRole {
    const clause = CLAUSES.find((each) => each === syntaxOf(word));
    if (clause !== undefined && this.#canBegin(clause)) {
      this.#begin(clause);
      return 'keyword';
    }
    // Without `if`, `then` is optional.
    if (this.#current === null && findCommand(word.text) !== null) this.#begin('then');
    if (this.#current === null) return 'stray';
    this.words.get(this.#current)?.push(word);
    if (this.#current === 'if') return isAnd(word) ? 'keyword' : 'condition';
    return syntaxOf(word) === ';' ? 'separator' : 'operation';
  }

  /** Each clause can come once, and only in order. Otherwise the word is data, such as a key named `then`. */
  #canBegin(clause: Clause): boolean {
    if (clause === 'if') return this.#current === null;
    return clause === 'then' ? !this.words.has('then') : this.#current === 'then';
  }

  #begin(clause: Clause): void {
    this.#current = clause;
    this.words.set(clause, []);
  }
}

function syntaxOf({ text, quoted }: Word): string {
  return quoted ? '' : text.toLowerCase();
}
