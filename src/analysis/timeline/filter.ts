// `term > 4 and role = leader`: a condition on what is marked on a tape, as people write it.
import type { NodeId } from '../../../engine/raft/types.ts';
import { MARK_KINDS, type MarkKind, type Outline, type OutlineMark, type OutlineSpan } from './outline.ts';

/** What a condition can ask about a mark. */
export interface MarkFacts {
  mark: OutlineMark;
  kind: MarkKind;
  /** 0 when the mark is about no node. */
  node: NodeId;
  /** Of the node; without one, the highest of all nodes. */
  term: number;
  /** Of the node at that moment; when it died, its role before. Empty when the mark is about no node. */
  role: string;
}

export type Condition = (facts: MarkFacts) => boolean;

/** The message says what would be valid. */
export class ConditionError extends Error {
  override readonly name = 'ConditionError';
}

const ROLES: Record<Exclude<OutlineSpan['role'], 'gone'>, true> = {
  ...{ leader: true, follower: true, candidate: true, preCandidate: true },
  ...{ starting: true, paused: true, dead: true },
};
const FIELDS = ['term', 'node', 'role'] as const;
const COMPARISONS = {
  '=': (left: number, right: number) => left === right,
  '!=': (left: number, right: number) => left !== right,
  '<': (left: number, right: number) => left < right,
  '<=': (left: number, right: number) => left <= right,
  '>': (left: number, right: number) => left > right,
  '>=': (left: number, right: number) => left >= right,
};
type Comparison = keyof typeof COMPARISONS;

type Names = ReadonlyMap<NodeId, string>;

/**
 * Kinds of marks (`election`, `process`, `fault`, `log`, `members`, `you`, `finding`) and comparisons of `term`, `node` and
 * `role`, joined by `and`, `or`, `not` and parentheses; `and` binds closer than `or`. Nothing at all fits every mark.
 * `names`: of nodes that are not called by their numbers. Throws a ConditionError.
 */
export function parseCondition(text: string, names: Names = new Map()): Condition {
  const words = text.match(/[<>!]=?|=+|[()]|[^\s<>!=()]+/g) ?? [];
  if (words.length === 0) return () => true;
  const parser = new Parser(words, names);
  const condition = parser.either();
  const rest = parser.next();
  if (rest !== undefined) throw new ConditionError(`Expected "and" or "or" before "${rest}".`);
  return condition;
}

/** The facts of each mark, in order of time. */
export function markFacts({ spans, marks }: Outline): MarkFacts[] {
  const now = new Map<NodeId, OutlineSpan>();
  let term = 0;
  let position = 0;
  return [...marks]
    .sort((left, right) => left.at - right.at)
    .map((mark) => {
      // A node's death is at the same time as its span `dead`: the role before it is wanted.
      const isOver = ({ at }: OutlineSpan) => (mark.source === 'process' ? at >= mark.at : at > mark.at);
      for (let span = spans[position]; span !== undefined && !isOver(span); span = spans[++position]) {
        now.set(span.nodeId, span);
        term = Math.max(term, span.term);
      }
      const span = mark.nodeId === null ? undefined : now.get(mark.nodeId);
      const said = mark.source === 'node' && 'term' in mark.event ? mark.event.term : null;
      const isElected = mark.source === 'node' && mark.event.type === 'leaderElected';
      return {
        ...{ mark, kind: mark.kind, node: mark.nodeId ?? 0 },
        term: said ?? span?.term ?? term,
        role: isElected ? 'leader' : (span?.role ?? ''),
      };
    });
}

class Parser {
  readonly #words: readonly string[];
  readonly #names: Names;
  #position = 0;

  constructor(words: readonly string[], names: Names) {
    this.#words = words;
    this.#names = names;
  }

  next(): string | undefined {
    return this.#words[this.#position++];
  }

  either(): Condition {
    let left = this.#both();
    while (this.#takes('or')) {
      const [first, second] = [left, this.#both()];
      left = (facts) => first(facts) || second(facts);
    }
    return left;
  }

  #both(): Condition {
    let left = this.#one();
    while (this.#takes('and')) {
      const [first, second] = [left, this.#one()];
      left = (facts) => first(facts) && second(facts);
    }
    return left;
  }

  #one(): Condition {
    const word = this.next()?.toLowerCase();
    if (word === 'not') {
      const condition = this.#one();
      return (facts) => !condition(facts);
    }
    if (word === '(') {
      const condition = this.either();
      if (!this.#takes(')')) throw new ConditionError('A ")" is missing.');
      return condition;
    }
    const field = FIELDS.find((name) => name === word);
    if (field !== undefined) return this.#comparison(field);
    const kind = MARK_KINDS.find((name) => name === word || `${name}s` === word);
    if (kind !== undefined) return (facts) => facts.kind === kind;
    const found = word === undefined ? 'The condition is incomplete' : `Unknown term "${word}"`;
    throw new ConditionError(`${found}. Use ${MARK_KINDS.join(', ')}, or compare ${FIELDS.join(', ')}.`);
  }

  #comparison(field: (typeof FIELDS)[number]): Condition {
    const sign = this.next() ?? '';
    const comparison = sign === '==' ? '=' : sign;
    if (!isComparison(comparison)) {
      throw new ConditionError(
        `Expected an operator after "${field}": ${Object.keys(COMPARISONS).join(' ')}`,
      );
    }
    const value = this.next() ?? '';
    if (field === 'role') return roleIs(comparison, value);
    const number = field === 'node' ? this.#node(value) : Number(value);
    if (value === '' || !Number.isInteger(number)) {
      const [what, example] =
        field === 'node' && this.#names.size > 0
          ? ['a node', [...this.#names.values()][0]]
          : ['a whole number', 2];
      throw new ConditionError(
        `"${field} ${comparison}" needs ${what}, for example ${field} ${comparison} ${example}`,
      );
    }
    return (facts) => COMPARISONS[comparison](facts[field], number);
  }

  #node(value: string): NodeId {
    const named = [...this.#names].find(([, name]) => name === value);
    return named?.[0] ?? Number(value.replace(/^n/i, ''));
  }

  #takes(word: string): boolean {
    if (this.#words[this.#position]?.toLowerCase() !== word) return false;
    this.#position += 1;
    return true;
  }
}

function roleIs(comparison: Comparison, value: string): Condition {
  // The window writes `Pre-candidate`.
  const role = Object.keys(ROLES).find((name) => name.toLowerCase() === value.toLowerCase().replace('-', ''));
  if (comparison !== '=' && comparison !== '!=') {
    throw new ConditionError('Compare a role with = or !=, for example role = leader');
  }
  if (role === undefined)
    throw new ConditionError(`Unknown role "${value}". Use one of ${Object.keys(ROLES).join(', ')}.`);
  return (facts) => (facts.role === role) === (comparison === '=');
}

function isComparison(word: string): word is Comparison {
  return Object.hasOwn(COMPARISONS, word);
}
