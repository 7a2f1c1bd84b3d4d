// Keeps the recent lines of a recording, so that a finding can be shown with the messages that witness it.
import type { NodeId } from '../../engine/raft/types.ts';
import { type Call, type CallField, updateCall } from '../analysis/model/call.ts';
import type { ClusterItem } from '../analysis/model/cluster-view.ts';
import type { FindingView, StateKind, Witness } from '../analysis/model/finding-view.ts';
import type { TapeLine } from '../analysis/model/recording-line.ts';
import type { NumberedLine, TapeReader } from '../analysis/recording/reader.ts';
import { type Finding, type Hint, RULE_TEXTS } from '../checkers/recording/rules.ts';

/** At least this many lines are kept, and at most twice as many. An older witness is omitted. */
const LINES_KEPT = 100_000;
const WITNESSES_MAX = 30;
const STATE_FIELDS = ['life', 'role', 'term', 'vote', 'last', 'commit', 'applied', 'state'] as const;

interface Generation {
  lines: Map<number, Witness>;
  calls: Map<string, Call>;
}

export class FindingLog {
  readonly #reader: TapeReader;
  #recent: Generation = { lines: new Map(), calls: new Map() };
  #older: Generation = { lines: new Map(), calls: new Map() };
  /** The witnesses of the findings so far, by line number. They outlive the generations. */
  readonly #retained = new Map<number, Witness>();
  /** The latest saved state of each node. */
  readonly #saved = new Map<string | undefined, TapeLine['saved']>();

  constructor(reader: TapeReader) {
    this.#reader = reader;
  }

  /** `items`: the result of `reader.items` for this line. `number` must be the one that the checker receives. */
  add({ number, line }: NumberedLine, items: readonly ClusterItem[]): void {
    if (line.process !== undefined) return;
    if (this.#recent.lines.size >= LINES_KEPT) {
      this.#older = this.#recent;
      this.#recent = { lines: new Map(), calls: new Map() };
    }
    const at = this.#reader.timeOf(line);
    const update = items.find((item) => item.type === 'call')?.call;
    const call = update && (updateCall(this.#recent.calls, update) ?? updateCall(this.#older.calls, update));
    if (line.saved !== undefined) this.#saved.set(line.n, line.saved);
    const saved = this.#saved.get(line.n);
    // The reader assumes that a new term clears the vote, but the saved state can show that the node kept it.
    if (line.answer !== undefined && call?.after?.vote === 0 && saved?.term === call.after.term)
      call.after = { ...call.after, vote: this.nodeId(saved?.vote ?? undefined) ?? 0 };
    this.#recent.lines.set(
      number,
      call === undefined
        ? { at, nodeId: this.nodeId(line.n), kind: kindOf(line), fields: fieldsOf(line) }
        : { at, call },
    );
  }

  /** Returns the violations and then the hints, each in order of time. Call this soon after the checker adds one. */
  views({ findings, hints }: { findings: readonly Finding[]; hints: readonly Hint[] }): FindingView[] {
    const inOrder = (found: readonly (Finding | Hint)[], isHint: boolean) =>
      found.map((each) => this.#view(each, isHint)).sort((left, right) => left.at - right.at);
    return [...inOrder(findings, false), ...inOrder(hints, true)];
  }

  /** Returns the rows for the lines with these numbers, in order of time. */
  witnesses(numbers: readonly number[]): Witness[] {
    const lines = numbers.flatMap((number) => this.retain(number) ?? []);
    const witnesses = new Map<unknown, Witness>();
    for (const line of lines.toSorted((left, right) => left.at - right.at)) {
      // Several lines of one call share a row, which leads to the latest of them.
      if ('call' in line) witnesses.set(line.call.key, { at: line.at, call: { ...line.call } });
      else if (line.fields.length > 0) witnesses.set(line, line);
    }
    return [...witnesses.values()].sort((left, right) => left.at - right.at).slice(-WITNESSES_MAX);
  }

  #view(finding: Finding | Hint, isHint: boolean): FindingView {
    const { rule, message, details = [], count = 1 } = finding;
    const last = finding.witnesses.flatMap((number) => this.retain(number) ?? []).at(-1);
    return {
      rule,
      isHint,
      ...RULE_TEXTS[rule],
      sentences: [`${message}.`, ...details],
      nodeId: this.nodeId(finding.node),
      at: finding.at === undefined ? (last?.at ?? 0) : this.#reader.timeOf({ t: finding.at }),
      count,
      index: finding.index ?? null,
      witnesses: this.witnesses(finding.witnesses),
    };
  }

  /** Keeps a recent line for later calls of `witnesses`. */
  retain(number: number): Witness | undefined {
    const line =
      this.#retained.get(number) ?? this.#recent.lines.get(number) ?? this.#older.lines.get(number);
    if (line !== undefined) this.#retained.set(number, line);
    return line;
  }

  nodeId(name: string | undefined): NodeId | null {
    try {
      return name === undefined ? null : this.#reader.nodeId(name);
    } catch {
      // The checker accepts names that the header does not list.
      return null;
    }
  }
}

function kindOf(line: TapeLine): StateKind {
  const kind = (['saved', 'apply', 'start', 'wait'] as const).find((name) => line[name] !== undefined);
  return kind ?? (line.inferred === true ? 'inferred' : 'reported');
}

function fieldsOf(line: TapeLine): CallField[] {
  const ofTester = line.apply ?? line.start ?? line.wait;
  if (ofTester !== undefined)
    return Object.entries(ofTester).flatMap(([name, value]) =>
      name === 'id' ? [] : [[name, String(value)] as const],
    );
  const state: TapeLine = { t: line.t, ...(line.saved ?? line) };
  const fields: CallField[] = [];
  for (const name of STATE_FIELDS) {
    const value = state[name];
    if (value !== undefined) fields.push([name, String(value ?? 'none')]);
  }
  const run = state.log?.at(-1);
  if (run !== undefined) fields.push(['log', `term ${run[1]} at index ${run[0]}`]);
  return fields;
}
