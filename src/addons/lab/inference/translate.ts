// Translates observations of a third-party Raft program into recording lines.
import type { TapeLine } from '../../../analysis/model/recording-line.ts';
import type { FieldOverride } from './field-overrides.ts';
import {
  fieldNotices,
  fieldProblems,
  type SavesSeen,
  savedLogProblems,
  saveProblems,
  summarize,
} from './interpretation.ts';
import { LineWriter } from './line-writer.ts';
import { MessageReader } from './message-reader.ts';
import type { Observation } from './observation.ts';
import { readSaves } from './save-reader.ts';
import { collectSamples } from './save-samples.ts';
import { learnLayout } from './saved-layout.ts';
import { UnknownCalls } from './unknown-calls.ts';
import { type Leaves, leavesOf } from './values.ts';

/** Reports how a program's messages and saved values were interpreted. */
export interface Interpretation {
  /** The number of calls that were recognized as Raft's. With 0, nothing can be checked. */
  raftCalls: number;
  /** One line, such as `Read as: term = LeaderTerm, vote granted = VoteGrant; saved: term, vote, log`. */
  summary: string;
  /** Complete sentences about whatever was not recognized, with the `--field` option to use. Free of control characters. */
  notices: readonly string[];
  /** The same for calls, fields and saves that the rules need. With any of them, the check is incomplete. */
  problems: readonly string[];
}

export interface TranslatedRun {
  /** The lines of each test, without a header. */
  tests: TapeLine[][];
  interpretation: Interpretation;
}

/**
 * Learns the program's conventions from all tests of a run, and then translates each test. A node's name must end in
 * the number by which the program knows it, as in `S0`.
 */
export function translateRun(
  tests: readonly (readonly Observation[])[],
  overrides: readonly FieldOverride[] = [],
): TranslatedRun {
  const reader = new MessageReader(overrides);
  surveyCalls(tests, reader);
  learnIndexes(tests, reader);
  const unknown = new UnknownCalls(reader.kinds);
  const sampled = tests.map((test) => ({ test, samples: collectSamples(test, reader) }));
  const layout = learnLayout(sampled.map(({ samples }) => samples));
  const hasGrants = sampled.some(({ samples }) => samples.hasGrants);
  const seen: SavesSeen = { count: 0, hasGrants, layout, unreadableLogs: 0 };
  let raftCalls = 0;
  const translated = sampled.map(({ test, samples }) => {
    const saves = layout && readSaves(test, samples, layout, reader.fields);
    seen.count += samples.saves.length;
    if (samples.saves.length > 0 && !saves?.hasLogs) seen.unreadableLogs += 1;
    const writer = new LineWriter(reader, saves);
    const lines: TapeLine[] = [];
    for (const observation of test) write(observation, lines, writer, unknown);
    // A save without values shows a later check of the recording that the saved state was not understood.
    const unread =
      layout === undefined ? test.findLast((observation) => observation.kind === 'save') : undefined;
    if (unread !== undefined) lines.push({ t: lines.at(-1)?.t ?? unread.t, n: unread.node, saved: {} });
    raftCalls += writer.raftCalls;
    return lines;
  });
  const notices = fieldNotices(reader);
  const problems = [
    ...unknown.problems,
    ...fieldProblems(reader),
    ...saveProblems(seen),
    ...savedLogProblems(seen, reader),
  ];
  return {
    tests: translated,
    interpretation: { raftCalls, summary: summarize(reader, seen), notices, problems },
  };
}

function write(seen: Observation, lines: TapeLine[], writer: LineWriter, unknown: UnknownCalls): void {
  writer.write(seen, lines);
  const line = lines.at(-1);
  if (seen.kind === 'send' && line?.send === seen.id) unknown.review(seen, line);
}

function surveyCalls(tests: readonly (readonly Observation[])[], reader: MessageReader): void {
  const examples = new Map<string, Leaves>();
  for (const test of tests)
    for (const seen of test)
      if (seen.kind === 'send' && !examples.has(seen.method)) examples.set(seen.method, leavesOf(seen.args));
  reader.kinds.survey(examples);
}

function learnIndexes(tests: readonly (readonly Observation[])[], reader: MessageReader): void {
  for (const test of tests) {
    for (const seen of test) {
      if (reader.knowsIndexes) return;
      if (seen.kind === 'send') reader.readRequest(seen.method, leavesOf(seen.args));
    }
  }
}

/** Translates observations as they occur, in bounded memory. It ignores saved values. */
export class LiveTranslator {
  readonly #reader: MessageReader;
  readonly #writer: LineWriter;
  readonly #unknown: UnknownCalls;

  constructor(overrides: readonly FieldOverride[] = []) {
    this.#reader = new MessageReader(overrides);
    this.#writer = new LineWriter(this.#reader);
    this.#unknown = new UnknownCalls(this.#reader.kinds);
  }

  translate(observation: Observation): TapeLine[] {
    const lines: TapeLine[] = [];
    write(observation, lines, this.#writer, this.#unknown);
    return lines;
  }

  get interpretation(): Interpretation {
    const { raftCalls } = this.#writer;
    return {
      raftCalls,
      summary: summarize(this.#reader),
      notices: fieldNotices(this.#reader),
      problems: [...this.#unknown.problems, ...fieldProblems(this.#reader)],
    };
  }
}
