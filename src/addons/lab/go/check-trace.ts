// Translates the trace of a run into one recording for each test, and checks the recordings.
import { createReadStream } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { TapeHeader, TapeLine } from '../../../analysis/model/recording-line.ts';
import { judgeTape, type TapeVerdict } from '../../../checkers/recording/check-recording.ts';
import type { FieldOverride } from '../inference/field-overrides.ts';
import { type Interpretation, translateRun } from '../inference/translate.ts';
import { LineSplitter } from './lines.ts';
import { type ObservedTest, observeTest } from './observe-test.ts';
import type { GoOutcome } from './test-output.ts';
import { type TestTrace, TraceReader } from './trace-reader.ts';

const LINE_LENGTH_MAX = 16 * 1024 * 1024;
/** Tests are translated together until their traces reach this size, which bounds the memory. */
const BATCH_BYTES_MAX = 32 * 1024 * 1024;

export interface CheckedTest extends Omit<ObservedTest, 'observations'> {
  name: string;
  outcome: GoOutcome;
  isTruncated: boolean;
  header: TapeHeader;
  lines: readonly TapeLine[];
  /** Null if the test has no calls that were recognized as Raft's. */
  verdict: TapeVerdict | null;
  interpretation: Interpretation;
}

async function* readTests(path: string): AsyncGenerator<TestTrace> {
  const splitter = new LineSplitter(LINE_LENGTH_MAX);
  const reader = new TraceReader();
  // An unterminated last line comes from a killed writer and is ignored.
  for await (const chunk of createReadStream(path, { highWaterMark: 256 * 1024 }))
    yield* splitter.push(chunk).flatMap((line) => reader.read(line));
  yield* reader.end();
}

type PendingTest = ObservedTest & Pick<CheckedTest, 'name' | 'outcome' | 'isTruncated'>;

export async function* checkTrace(
  path: string,
  fields: readonly FieldOverride[],
  takeOutcome: (test: string) => GoOutcome,
): AsyncGenerator<CheckedTest> {
  let batch: PendingTest[] = [];
  let bytes = 0;
  for await (const { name, isTruncated, events, bytes: size } of readTests(path)) {
    if (batch.length > 0 && bytes + size > BATCH_BYTES_MAX) {
      yield* checkBatch(batch, fields);
      batch = [];
      bytes = 0;
    }
    batch.push({ name, outcome: takeOutcome(name), isTruncated, ...observeTest(events) });
    bytes += size;
  }
  if (batch.length > 0) yield* checkBatch(batch, fields);
}

async function* checkBatch(
  batch: readonly PendingTest[],
  fields: readonly FieldOverride[],
): AsyncGenerator<CheckedTest> {
  const { tests, interpretation } = translateRun(
    batch.map((test) => test.observations),
    fields,
  );
  for (const [index, { observations: _, ...test }] of batch.entries()) {
    // Parallel runs block when their output is not read.
    await setImmediate();
    const lines = tests[index] ?? [];
    const header: TapeHeader = {
      tape: 1,
      title: test.name,
      nodes: [...test.nodes],
      startedAt: test.startedAt,
      observed: test.observed,
    };
    // The tester's error can confirm a violation.
    const ending: TapeLine[] = test.isTruncated ? [] : [{ t: test.durationMs, outcome: test.outcome }];
    const verdict =
      test.calls > 0 && interpretation.raftCalls > 0
        ? judgeTape({ header, lines: [...lines, ...ending].map((line, at) => ({ number: at + 2, line })) })
        : null;
    yield { ...test, header, lines, verdict, interpretation };
  }
}
