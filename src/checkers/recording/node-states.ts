// What is known of each node's state. Lines have only what has changed, so this puts them together. After dropped lines,
// what was known is forgotten.
import type { NodeState, TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { NodeLog } from './node-log.ts';

/** What a node has reported so far, and in which lines. */
export interface KnownState {
  /** Without the log. */
  state: Readonly<NodeState>;
  /** For each field, the number of the line that reported it last. */
  lines: Readonly<Partial<Record<keyof NodeState, number>>>;
}

/** A line in which a node reports its state. */
export interface StateReport {
  /** The number of the line, from 1. */
  number: number;
  node: string;
  /** What this line says. */
  stated: Readonly<NodeState>;
  before: KnownState;
  /** What is known now, with this line. */
  now: KnownState;
  /** As it is now. */
  log: NodeLog;
  /** An event of our own nodes: it comes before the status that tells how their logs have grown. */
  isAhead: boolean;
}

const NOTHING: KnownState = { state: {}, lines: {} };
const STATE_FIELDS = [
  'role',
  'term',
  'vote',
  'commit',
  'applied',
  'first',
  'last',
  'log',
  'state',
  'life',
] as const;
/** What a node has on disk. The rest of its state ends with its process. */
const DURABLE_FIELDS = ['term', 'vote', 'first', 'last'] as const;

export class NodeStates {
  readonly #known = new Map<string, KnownState>();
  readonly #logs = new Map<string, NodeLog>();

  /** Null when the line does not report a node's state. */
  read({ number, line }: NumberedLine): StateReport | null {
    if (line.dropped !== undefined) this.forget(line.n);
    if (line.n === undefined || line.process !== undefined) return null;
    const stated = statedIn(line);
    if (stated === null) return null;
    const node = line.n.replace(/^n(?=\d+$)/, '');
    if (stated.life === 'wiped') this.forget(node);
    const before = restarted(this.#known.get(node) ?? NOTHING, stated.life);
    const { log: changes, ...rest } = stated;
    const state: NodeState = { ...before.state, ...rest };
    // A role does not go on in a new term, unless the node says so.
    if (stated.role === undefined && stated.term !== undefined && stated.term !== before.state.term) {
      delete state.role;
    }
    const lines: Record<string, number> = { ...before.lines };
    for (const field in stated) lines[field] = number;
    const log = this.#logs.get(node) ?? new NodeLog();
    this.#logs.set(node, log);
    if (changes !== undefined) {
      state.last = stated.last ?? changes.at(-1)?.[0] ?? (state.first ?? 1) - 1;
      lines.last = number;
      log.change(changes);
    }
    log.setEnds(state.first ?? 1, state.last ?? 0);
    const now = { state, lines };
    this.#known.set(node, now);
    return { number, node, stated, before, now, log, isAhead: line.sequence !== undefined };
  }

  forget(node?: string): void {
    for (const known of [this.#known, this.#logs]) {
      if (node === undefined) known.clear();
      else known.delete(node.replace(/^n(?=\d+$)/, ''));
    }
  }
}

function statedIn(line: TapeLine): NodeState | null {
  const stated: Record<string, unknown> = {};
  let isAny = false;
  for (const field of STATE_FIELDS) {
    if (line[field] === undefined) continue;
    stated[field] = line[field];
    isAny = true;
  }
  return isAny ? stated : null;
}

/** What is still known when `life` says that the node's process is a new one. */
function restarted(known: KnownState, life: NodeState['life']): KnownState {
  if (life === undefined || life === 'paused' || (life === 'up' && known.state.life === 'paused'))
    return known;
  const state = Object.fromEntries(DURABLE_FIELDS.map((field) => [field, known.state[field]]));
  return { state: withoutMissing(state), lines: known.lines };
}

function withoutMissing(state: object): NodeState {
  return Object.fromEntries(Object.entries(state).filter(([, value]) => value !== undefined));
}
