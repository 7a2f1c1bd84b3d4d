// Translates observations of a third-party Raft program into recording lines.
import type { TapeLine } from '../model/recording-line.ts';
import type { FieldOverride } from './field-overrides.ts';
import { fieldNotices, fieldProblems, type SavesSeen, saveNotices, summarize } from './interpretation.ts';
import { LineWriter } from './line-writer.ts';
import { MessageReader } from './message-reader.ts';
import type { Observation } from './observation.ts';
import { readSaves } from './save-reader.ts';
import { collectSamples } from './save-samples.ts';
import { learnLayout } from './saved-layout.ts';
import { leavesOf } from './values.ts';

/** Reports how a program's messages and saved values were interpreted. */
export interface Interpretation {
  /** The number of calls that were recognized as Raft's. With 0, nothing can be checked. */
  raftCalls: number;
  /** One line, such as `Read as: term = LeaderTerm, vote granted = VoteGrant; saved: term, vote, log`. */
  summary: string;
  /** Complete sentences about whatever was not recognized, with the `--field` option to use. Free of control characters. */
  notices: readonly string[];
  /** The same for fields that the user must name. With any of them, the check is incomplete. */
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
  learnIndexes(tests, reader);
  const sampled = tests.map((test) => ({ test, samples: collectSamples(test, reader) }));
  const layout = learnLayout(sampled.map(({ samples }) => samples));
  const seen: SavesSeen = { count: 0, layout, unreadableLogs: 0 };
  let raftCalls = 0;
  const translated = sampled.map(({ test, samples }) => {
    const saves = layout && readSaves(test, samples, layout, reader.fields);
    seen.count += samples.saves.length;
    if (samples.saves.length > 0 && !saves?.hasLogs) seen.unreadableLogs += 1;
    const writer = new LineWriter(reader, saves);
    const lines: TapeLine[] = [];
    for (const observation of test) writer.write(observation, lines);
    raftCalls += writer.raftCalls;
    return lines;
  });
  const notices = [...fieldNotices(reader), ...saveNotices(seen)];
  return {
    tests: translated,
    interpretation: { raftCalls, summary: summarize(reader, seen), notices, problems: fieldProblems(reader) },
  };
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

  constructor(overrides: readonly FieldOverride[] = []) {
    this.#reader = new MessageReader(overrides);
    this.#writer = new LineWriter(this.#reader);
  }

  translate(observation: Observation): TapeLine[] {
    const lines: TapeLine[] = [];
    this.#writer.write(observation, lines);
    return lines;
  }

  get interpretation(): Interpretation {
    const { raftCalls } = this.#writer;
    return {
      raftCalls,
      summary: summarize(this.#reader),
      notices: fieldNotices(this.#reader),
      problems: fieldProblems(this.#reader),
    };
  }
}
