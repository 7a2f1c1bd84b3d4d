// Runs the steps of a lesson on a cluster, and reports what happens.

import type { ClusterView } from '../../../engine/analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../../engine/analysis/model/console-line.ts';
import { leaderOf } from '../../../engine/analysis/model/leader.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import {
  type ClusterRequests,
  type Expectation,
  highestTerm,
  type Observation,
  parseExpectation,
  type WriteReport,
} from './expectation.ts';
import type { Lesson, Question, Step } from './lesson.ts';
import { NodeHistory } from './node-history.ts';
import { fillCommand, fillText, sampleText } from './texts.ts';

/** The cluster, as far as a lesson needs it. */
export interface LessonCluster extends ClusterRequests {
  view(): ClusterView;
  /** Milliseconds since 1970. */
  now(): number;
  wait(ms: number): Promise<void>;
  execute(line: string): Promise<{ ok: boolean; lines: readonly ConsoleLine[] }>;
  writes(): WriteReport;
  /** So many times slower than usual. Each deadline is as many times longer. */
  pace(): number;
}

/** In the order in which it is told. `step` counts from 1. */
export type LessonEvent = { step: number } & (
  | { type: 'said'; text: string }
  | { type: 'asked'; question: Question }
  /** The same question with its reasons, filled in from what has happened since. */
  | { type: 'answered'; question: Question }
  /** `at`: when the command began. */
  | { type: 'done'; at: number; line: string; ok: boolean; lines: readonly ConsoleLine[] }
  /** `at`: when it was decided. `written`: as in the file, where `outcome.text` has its names filled in. */
  | { type: 'expected'; at: number; written: string; outcome: Outcome }
);

export interface Outcome {
  text: string;
  held: boolean;
  /** From the end of the step's commands until it held, or until it was given up. */
  afterMs: number;
  /** What was seen instead; null when it held. */
  instead: string | null;
}

export type Tell = (event: LessonEvent) => void | Promise<void>;

const LOOK_INTERVAL_MS = 10;

/**
 * Resolves to true when every command was carried out and every expectation held. Ends with the first step that fails. Waits for
 * the promise that `tell` returns, so that a reader can go through the lesson at his own speed.
 */
export async function runLesson(lesson: Lesson, cluster: LessonCluster, tell: Tell): Promise<boolean> {
  return new Run(cluster, tell).take(lesson);
}

class Run {
  readonly #cluster: LessonCluster;
  readonly #tell: Tell;
  /** Leader and term before the last step's commands, and when these were done. */
  #since: Observation['since'];
  #reply: Observation['reply'] = null;
  readonly #history = new NodeHistory();
  /** The id of the last failover before the lesson, of which its texts say nothing. */
  readonly #gapBefore: number;
  /** The last question, as it was asked. Its answer is told after the next step that does something. */
  #open: { step: number; question: Question } | null = null;

  constructor(cluster: LessonCluster, tell: Tell) {
    this.#cluster = cluster;
    this.#tell = tell;
    this.#since = this.#moment();
    this.#gapBefore = cluster.view().failovers.at(-1)?.id ?? 0;
    this.#observe();
  }

  async take(lesson: Lesson): Promise<boolean> {
    for (const [position, step] of lesson.steps.entries()) {
      if (!(await this.#take(step, position + 1))) return false;
    }
    await this.#answer();
    return true;
  }

  async #take({ say, question, do: lines, expect }: Step, step: number): Promise<boolean> {
    if (say !== null) await this.#tell({ step, type: 'said', text: this.#fill(say) });
    if (question !== null) {
      await this.#answer();
      const fill = (text: string) => this.#fill(text);
      const asked = { ...question, ask: fill(question.ask), options: question.options.map(fill) };
      this.#open = { step, question: asked };
      await this.#tell({ step, type: 'asked', question: asked });
    }
    if (lines.length + expect.length === 0) return true;
    const mayBeRefused = expect.some((text) => text.startsWith('refused'));
    if (!(await this.#act(lines, { step, mayBeRefused }))) return false;
    // All at once, because the time of each counts from here.
    const outcomes = await Promise.all(expect.map((text) => this.#judge(text)));
    for (const [position, outcome] of outcomes.entries()) {
      const at = this.#since.at + outcome.afterMs;
      await this.#tell({ step, type: 'expected', at, written: expect[position] ?? '', outcome });
    }
    // The answer tells what was expected, as a fact.
    if (!outcomes.every(({ held }) => held)) return false;
    await this.#answer();
    return true;
  }

  async #act(
    lines: readonly string[],
    { step, mayBeRefused }: { step: number; mayBeRefused: boolean },
  ): Promise<boolean> {
    const begin = this.#moment();
    this.#reply = null;
    for (const [position, written] of lines.entries()) {
      const line = fillCommand(written, this.#observe());
      const at = this.#cluster.now();
      const reply = await this.#cluster.execute(line);
      this.#reply = { ok: reply.ok, text: reply.lines.map(({ text }) => text).join(' ') };
      await this.#tell({ step, type: 'done', at, line, ...reply });
      const isLast = position === lines.length - 1;
      // A line that makes no sense, as when $former is nobody, was not refused by the cluster.
      const isRefusal = mayBeRefused && isLast && parseConsoleLine(line).ok;
      if (!reply.ok && !isRefusal) return false;
    }
    this.#since = { ...begin, at: this.#cluster.now() };
    return true;
  }

  async #judge(written: string): Promise<Outcome> {
    const { at } = this.#since;
    for (;;) {
      // Which node a $name means may be known only now, for example the new leader.
      const text = this.#fill(written);
      const { time, inquire, holds, instead } = expectationOf(text, written);
      // An answer tells about the moment of its question, however long it took.
      const afterMs = this.#cluster.now() - at;
      const problem = (await inquire?.(this.#cluster)) ?? null;
      const seen = { ...this.#observe(), problem };
      const isOver = afterMs >= time.ms * seen.pace;
      const held = holds(seen);
      const isWell = held === true && (time.kind === 'for') === isOver;
      if (isWell) return { text, held: true, afterMs, instead: null };
      if (isOver || (time.kind === 'for' && held === false)) {
        return { text, held: false, afterMs, instead: instead(seen) };
      }
      await this.#cluster.wait(LOOK_INTERVAL_MS);
    }
  }

  async #answer(): Promise<void> {
    const open = this.#open;
    this.#open = null;
    if (open === null) return;
    // The options stay as they were asked.
    const question = { ...open.question, because: this.#fill(open.question.because) };
    await this.#tell({ step: open.step, type: 'answered', question });
  }

  #observe(): Observation {
    const [whole, now, writes] = [this.#cluster.view(), this.#cluster.now(), this.#cluster.writes()];
    const view = { ...whole, failovers: whole.failovers.filter(({ id }) => id > this.#gapBefore) };
    this.#history.observe(view);
    const { former, newest } = this.#history;
    const [pace, problem] = [this.#cluster.pace(), null];
    return {
      view,
      now,
      writes,
      pace,
      problem,
      since: this.#since,
      former,
      newest,
      reply: this.#reply,
    };
  }

  #moment(): Observation['since'] {
    const view = this.#cluster.view();
    const leader = leaderOf(view)?.process.nodeId ?? null;
    const now = this.#cluster.now();
    return { from: now, at: now, leader, term: highestTerm(view) };
  }

  #fill(text: string): string {
    return fillText(text, this.#observe());
  }
}

/** While a $name in the text does not mean exactly one node, the expectation is undecided. */
function expectationOf(text: string, written: string): Expectation {
  const parsed = parseExpectation(text);
  if (!('error' in parsed)) return parsed;
  const usual = parseExpectation(sampleText(written));
  if ('error' in usual) throw new Error(usual.error);
  const instead = () => `no one node is meant by ${written.match(/\$[a-z]+/g)?.join(', ')}`;
  return { text, time: usual.time, holds: () => null, instead };
}
