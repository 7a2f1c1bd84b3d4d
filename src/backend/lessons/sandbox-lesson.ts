// Takes a reader through a sandbox lesson. Every stop is a checkpoint to which the sandbox can return.

import type { Choice } from '../../analysis/model/choice.ts';
import {
  type ChallengePrompt,
  hasRecordedWork,
  type LessonNotice,
  type LessonPrompt,
  type LessonStall,
  type LessonView,
} from '../../analysis/model/lesson-view.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { omitsRejections } from '../../shared/legacy/lesson-v3.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { plainEvent } from '../../shared/lessons/replied-lines.ts';
import { type LessonCluster, LessonRun, type StallChoice } from '../../shared/lessons/run-lesson.ts';
import type { RunMemory } from '../../shared/lessons/run-types.ts';
import {
  challengeEnd,
  type Instruction,
  isStop,
  type Script,
  scriptOf,
  taskPosition,
} from '../../shared/lessons/script.ts';
import type { StoredWork } from '../../shared/lessons/work-format.ts';
import { errorWords } from '../cluster/error-text.ts';
import { replayMoves } from '../steps/replay-link.ts';
import { type MovesMark, portableMove, type SandboxMoves } from '../steps/sandbox-moves.ts';
import { type Attempt, challengePrompt, comparisonPrompt, objectionTo } from './challenge-attempt.ts';
import { beginGoal, isReached, playSolution } from './evaluate-goal.ts';
import type { GoalChecker } from './goal-result.ts';
import type { LessonTranscript } from './lesson-transcript.ts';
import { type PerformLessonOptions, sandboxCluster } from './perform-lesson.ts';
import { awaitSandbox } from './prepare-lesson.ts';
import type { WorkRecord } from './work-record.ts';

export interface SandboxLessonOptions extends PerformLessonOptions {
  moves: SandboxMoves;
  transcript: LessonTranscript;
  record: WorkRecord;
  checkElsewhere: GoalChecker | undefined;
}

interface Checkpoint {
  /** The position of the stop in the script, or -1 before the first instruction. */
  position: number;
  mark: MovesMark;
  memory: RunMemory;
  view: LessonView;
  /** The latest challenge. */
  attempt: Attempt | null;
}

const NO_CHALLENGE = 'The lesson is not at an unsolved challenge.';

export class SandboxLesson {
  readonly #script: Script;
  readonly #moves: SandboxMoves;
  readonly #transcript: LessonTranscript;
  readonly #cluster: LessonCluster;
  readonly #run: LessonRun;
  readonly #record: WorkRecord;
  readonly #objectionTo: (attempt: Attempt) => Promise<string | null>;
  readonly #check: GoalChecker | undefined;
  readonly #closing = new AbortController();
  #origin: Checkpoint | null = null;
  #stops: Checkpoint[] = [];
  /** Null before the first stop, between two stops, and after a failure. */
  #current: Checkpoint | null = null;
  #attempt: Attempt | null = null;
  /** The moves being made are not a new attempt. */
  #isRestoring = false;
  /** The number of revealed hints, by step. */
  readonly #hints = new Map<number, number>();
  #queue: Promise<unknown> = Promise.resolve();
  /** Resolves when the script has reached a stop or has failed. */
  #running: Promise<void> = Promise.resolve();
  #stall: { resolve: (choice: StallChoice) => void; reject: (error: Error) => void } | null = null;
  #onStall: () => void = () => {};

  constructor(lesson: Lesson, options: SandboxLessonOptions) {
    const { signal } = this.#closing;
    this.#script = scriptOf(lesson);
    this.#moves = options.moves;
    this.#moves.keepsRejections = !omitsRejections(lesson);
    this.#record = options.record;
    this.#transcript = options.transcript;
    this.#check = options.checkElsewhere;
    this.#objectionTo = (attempt) => objectionTo(attempt, lesson, options.checkElsewhere);
    this.#cluster = sandboxCluster({ ...options, signal });
    this.#run = new LessonRun(this.#cluster, (event) => this.#transcript.add(plainEvent(event)), {
      show: (view) => this.#transcript.show({ show: { at: wallClockMs(), view } }),
      choose: (stall) => this.#choose(stall),
      withdraw: () => this.#withdraw(),
    });
  }

  get isUnderWay(): boolean {
    return this.#transcript.view.ended === null;
  }

  get stopNumber(): number | undefined {
    return (this.#current ?? this.#stops.at(-1))?.view.stop?.number;
  }

  /** With a `notice`, the lesson waits for the reader before its first step. */
  begin(notice: LessonNotice | null): Promise<void> {
    return this.#inTurn(() => (notice === null ? this.#begin() : this.#transcript.showNotice(notice)));
  }

  next(choice: Choice | 'skip' | undefined): Promise<void> {
    return this.#inTurn(async () => {
      const current = this.#current;
      if (current?.attempt?.solvedBy === null && hasRecordedWork(this.#transcript.view)) {
        const moves = this.#record.solution(current.attempt.instruction.step)?.moves ?? [];
        await replayMoves(moves, this.#moves);
        return this.#refresh();
      }
      if (!this.#transcript.accept(choice)) return;
      await (current === null ? this.#begin() : this.#leave(current));
    });
  }

  /** Continues to the stop with this number. With `moves` for that stop, it restores the work. An unsolved challenge gets its solution. */
  async skipTo(number: number, moves?: StoredWork['current']): Promise<void> {
    const goals = moves === undefined ? {} : this.#record.placed.goals;
    for (const [step, { hints }] of Object.entries(goals)) this.#hints.set(Number(step), hints);
    for (let current = this.#current; current !== null; current = this.#current) {
      if (!this.isUnderWay || (current.view.stop?.number ?? number) >= number)
        return moves === undefined ? undefined : this.#replay(moves);
      this.#transcript.skipQuestion(moves !== undefined);
      if (current.attempt?.solvedBy === null) {
        const solution = moves && this.#record.solution(current.attempt.instruction.step);
        if (solution) await this.#replay(solution.moves);
        if (this.#current === current) await this.solve(moves ? 'restored' : 'skipped');
      } else await this.#inTurn(() => this.#leave(current));
    }
  }

  async returnToSummary(): Promise<void> {
    if (!this.#transcript.view.canReturnToSummary) throw new Error('The lesson has no summary to return to.');
    this.#transcript.show({ canReturnToSummary: false });
    await this.returnToScript();
    await this.skipTo(Number.POSITIVE_INFINITY, []);
  }

  async #replay(moves: StoredWork['current']): Promise<void> {
    if (moves === 'solution') return this.solve('restored');
    this.#isRestoring = true;
    try {
      await this.asReader(() => replayMoves(moves, this.#moves));
    } finally {
      this.#isRestoring = false;
    }
  }

  /** Returns the reader's moves at this stop. At a solved challenge, these are the moves that solved it. */
  currentMoves(): StoredWork['current'] {
    if (this.#current === null) return [];
    const { attempt, position, mark } = this.#current;
    if (this.#script[position]?.type !== 'solved')
      return this.#moves.madeSince(mark.position).map(portableMove);
    return attempt?.solvedBy === 'reader' ? attempt.moves.map(portableMove) : 'solution';
  }

  /** Returns to the question or goal of `step`, or else to the last stop before the present state. */
  back(step?: number): Promise<void> {
    return this.#inTurn(async () => {
      const index =
        step === undefined
          ? this.#stops.length - (this.#current === null ? 1 : 2)
          : this.#stops.findIndex(({ position }) => position === taskPosition(this.#script, step));
      const stop = this.#stops[index];
      if (stop === undefined) throw new Error('The lesson has no earlier step.');
      this.#stops = this.#stops.slice(0, index + 1);
      const { canReturnToSummary, stop: left } = this.#transcript.view;
      await this.#restore(stop);
      if (canReturnToSummary || (left?.prompt.kind === 'end' && left.number === left.count))
        this.#transcript.show({ canReturnToSummary: true });
      await this.#waitAt(stop);
    });
  }

  restart(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#origin === null) return;
      this.#stops = [];
      this.#hints.clear();
      await this.#restore(this.#origin);
      await this.#drive(() => this.#advance(0));
    });
  }

  returnToScript(): Promise<void> {
    return this.asReader(() =>
      this.#current === null ? undefined : this.#moves.restore(this.#current.mark),
    );
  }

  hint(): Promise<void> {
    return this.asReader(() => {
      const { step, challenge } = this.#openChallenge().attempt.instruction;
      this.#hints.set(step, Math.min(challenge.hints.length, (this.#hints.get(step) ?? 0) + 1));
      this.#record.addHints(step, this.#hints.get(step) ?? 0);
    });
  }

  /** Plays the solution. Without one, it skips the challenge and records nothing. */
  solve(cause: 'shown' | 'skipped' | 'restored' = 'shown'): Promise<void> {
    return this.#inTurn(() => {
      const { attempt, position } = this.#openChallenge();
      if (attempt.instruction.challenge.solution.length === 0) {
        this.#attempt = null;
        return this.#leave({
          mark: attempt.start,
          position: challengeEnd(this.#script, attempt.instruction.step),
        });
      }
      if (cause === 'shown') this.#record.showSolution(attempt.instruction.step);
      else this.#record.skip(attempt.instruction.step, 'goal', cause === 'restored');
      return this.#drive(async () => {
        await this.#playSolution(attempt);
        this.#attempt = {
          ...attempt,
          moves: this.#moves.madeSince(attempt.start.position),
          solvedBy: 'solution',
        };
        await this.#advance(position + 1);
      });
    });
  }

  resolveStall(choice: StallChoice): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#stall === null) return;
      if (choice === 'skip') this.#transcript.noteSkip();
      this.#stall.resolve(choice);
      this.#withdraw();
      await this.#untilIdle();
    });
  }

  /** Runs a call of the reader while the script is idle, and then shows its effect on the lesson. */
  asReader<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    return this.#inTurn(async () => {
      try {
        return await work();
      } finally {
        await this.#refresh();
      }
    });
  }

  /** Leaves the sandbox as it is. Resolves when the lesson no longer uses it. */
  abandon(): Promise<void> {
    this.#closing.abort();
    this.#transcript.close();
    this.#current = null;
    this.#stall?.reject(new Interrupted());
    this.#moves.limit(null);
    return this.#running;
  }

  #inTurn<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    // Reading the view sends the pending changes to the windows.
    const result = this.#queue.then(work).finally(() => this.#cluster.view());
    this.#queue = result.catch(() => undefined);
    return result;
  }

  #begin(): Promise<void> {
    return this.#drive(async () => {
      await awaitSandbox(this.#cluster);
      if (this.#moves.position > 0) await this.#cluster.execute('sandbox reset');
      this.#origin = this.#checkpoint(-1);
      await this.#advance(0);
    });
  }

  #leave({ mark, position }: Pick<Checkpoint, 'mark' | 'position'>): Promise<void> {
    return this.#drive(async () => {
      await this.#moves.restore(mark);
      await this.#advance(position + 1);
    });
  }

  /** Gives the sandbox to the script. Resolves at the next stop or stall. */
  #drive(work: () => Promise<void>): Promise<void> {
    if (this.#closing.signal.aborted) return this.#running;
    this.#current = null;
    this.#limit(null);
    this.#transcript.leaveStop(this.#stops.length > 0);
    this.#running = work().catch((error: Error) => {
      if (error instanceof Interrupted) return;
      this.#limit(this.#moves.position);
      this.#transcript.end({ held: false, why: errorWords(error, this.#cluster.view()) });
    });
    return this.#untilIdle();
  }

  #untilIdle(): Promise<void> {
    return new Promise((resolve) => {
      this.#onStall = resolve;
      void this.#running.then(resolve);
    });
  }

  async #advance(from: number): Promise<void> {
    for (const [position, instruction] of this.#script.entries()) {
      if (position < from) continue;
      const prompt = await this.#perform(instruction);
      this.#closing.signal.throwIfAborted();
      if (!isStop(instruction)) continue;
      const stop = this.#run.stopAt(this.#script, position);
      this.#transcript.stopAt({ ...stop, prompt: prompt ?? stop.prompt }, this.#stops.length > 0);
      if (instruction.type === 'end') this.#transcript.end({ held: true, why: null });
      const checkpoint = this.#checkpoint(position);
      this.#stops.push(checkpoint);
      return this.#waitAt(checkpoint);
    }
  }

  /** Resolves to the prompt of a stop that belongs to a challenge. */
  async #perform(instruction: Instruction): Promise<LessonPrompt | null> {
    if (instruction.type === 'challenge') {
      await this.#run.perform(instruction);
      this.#attempt = { ...beginGoal(instruction, this.#run, this.#moves), moves: [], solvedBy: null };
      return this.#challengePrompt(this.#attempt);
    }
    if (instruction.type === 'end') await this.#transcript.gradeGoals(this.#check);
    await this.#run.perform(instruction);
    const attempt = this.#attempt;
    if (!attempt?.solvedBy) return null;
    const { rule } = attempt.instruction.challenge;
    if (instruction.type === 'solved') return this.#challengePrompt(attempt);
    if (instruction.type === 'resume') await this.#playSolution(attempt);
    if (instruction.type !== 'compare' || rule === null) return null;
    this.#forgetState();
    return comparisonPrompt({ ...attempt, solvedBy: attempt.solvedBy }, rule, {
      moves: this.#moves,
      cluster: this.#cluster,
    });
  }

  async #playSolution(attempt: Attempt): Promise<void> {
    await this.#moves.restore(attempt.start);
    this.#run.rewindHistory(attempt.history);
    await playSolution(attempt, this.#run, this.#moves);
  }

  async #challengePrompt(attempt: Attempt): Promise<ChallengePrompt> {
    const { step } = attempt.instruction;
    const prompt = await challengePrompt(attempt, this.#run, this.#hints.get(step) ?? 0);
    const isOpen = attempt.solvedBy === null;
    if (isOpen && this.#record.isGoalChanged(step)) prompt.isChanged = true;
    if (this.#record.isAssisted(step)) return { ...prompt, isAssisted: true };
    return isOpen && this.#record.isSolved(step) ? { ...prompt, wasSolved: true } : prompt;
  }

  /** Shows how far the reader has left the script, or ends a challenge whose goal is reached. */
  async #refresh(): Promise<void> {
    const current = this.#current;
    const stop = current?.view.stop;
    if (current === null || stop === undefined) return;
    const moves = this.#moves.madeSince(current.mark.position);
    if (current.attempt?.solvedBy !== null) return this.#update({ ...stop, ownMoves: moves.length });
    const attempt = { ...current.attempt, moves };
    const prompt = await this.#challengePrompt(attempt);
    if (moves.length === 0) return this.#update({ ...stop, prompt });
    const holds = isReached(prompt.checks);
    const objection = holds ? await this.#objectionTo(attempt) : null;
    const isSolved = holds && objection === null;
    if (objection !== null) this.#record.reject(attempt.instruction.step, moves);
    if (isSolved || !this.#isRestoring)
      this.#record.addMoves(attempt.instruction.step, moves.map(portableMove), isSolved, prompt.goal);
    if (!isSolved) return this.#update({ ...stop, prompt: { ...prompt, objection }, details: [] });
    this.#attempt = { ...attempt, solvedBy: 'reader' };
    await this.#drive(() => {
      this.#forgetState();
      return this.#advance(current.position + 1);
    });
  }

  #update(stop: NonNullable<LessonView['stop']>): void {
    if (!sameJson(stop, this.#transcript.view.stop)) this.#transcript.show({ stop });
  }

  /** Removes the descriptions of a state that the sandbox has left without a command of the script. */
  #forgetState(): void {
    this.#run.memory = { ...this.#run.memory, happened: null };
    this.#transcript.changeStop({ happened: null, details: [] });
  }

  #openChallenge(): { attempt: Attempt; position: number } {
    if (this.#current?.attempt?.solvedBy !== null) throw new Error(NO_CHALLENGE);
    return { attempt: this.#current.attempt, position: this.#current.position };
  }

  #checkpoint(position: number): Checkpoint {
    const { view } = this.#transcript;
    return { position, mark: this.#moves.mark(), memory: this.#run.memory, view, attempt: this.#attempt };
  }

  async #restore({ mark, memory, view, attempt }: Checkpoint): Promise<void> {
    this.#stall?.reject(new Interrupted());
    await this.#running;
    this.#stall = null;
    this.#current = null;
    await this.#moves.restore(mark);
    this.#run.memory = memory;
    this.#attempt = attempt;
    this.#transcript.restore(view);
  }

  async #waitAt(checkpoint: Checkpoint): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#current = checkpoint;
    this.#limit(checkpoint.mark.position);
    await this.#refresh();
  }

  #limit(floor: number | null): void {
    const open = this.#attempt?.solvedBy === null ? this.#attempt.instruction.challenge : null;
    if (!this.#closing.signal.aborted)
      this.#moves.limit({ floor, areRulesLocked: open !== null, allow: open?.allow });
  }

  async #choose(stall: LessonStall): Promise<StallChoice> {
    this.#closing.signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      this.#stall = { resolve, reject };
      this.#limit(this.#moves.position);
      this.#transcript.show({ stall });
      this.#onStall();
    });
  }

  #withdraw(): void {
    if (this.#stall === null) return;
    this.#stall.reject(new Interrupted());
    this.#stall = null;
    this.#limit(null);
    this.#transcript.show({ stall: undefined });
  }
}

/** Ends the script's wait in a stall. */
class Interrupted extends Error {}
