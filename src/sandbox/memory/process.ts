// A simulated process, from its start to its end. Timers, replies and messages reach it only while it is alive, and wait while
// it is paused.
import type { Random } from '../../../engine/platform/random.ts';
import type { World } from './world.ts';

export class SimulatedProcess {
  readonly #world: World;
  readonly #random: Pick<Random, 'below'>;
  readonly #turnTimeMax: number;
  #isOver = false;
  #isStopped = false;
  /** What has arrived while it was paused, in order. Null when nothing waits. */
  #waiting: (() => void)[] | null = null;
  /** For the next turn of its event loop. */
  #turn: (() => void)[] = [];

  /** `turnTimeMax`: longest wait between an input and the turn that deals with it. */
  constructor(world: World, random: Pick<Random, 'below'>, turnTimeMax: number) {
    this.#world = world;
    this.#random = random;
    this.#turnTimeMax = turnTimeMax;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** From now on nothing reaches the process. */
  end(): void {
    this.#isOver = true;
    this.#waiting = null;
    this.#turn = [];
  }

  stop(): void {
    this.#isStopped = true;
    this.#waiting ??= [];
  }

  /** First handles what has arrived in the meantime, one after the other. */
  resume(): void {
    if (!this.#isStopped) return;
    this.#isStopped = false;
    this.#catchUp();
  }

  #catchUp(): void {
    this.#world.schedule(this.#random.below(3), 'resumed', () => {
      if (this.#isOver || this.#isStopped || this.#waiting === null) return;
      const run = this.#waiting.shift();
      if (run === undefined) {
        this.#waiting = null;
        return;
      }
      run();
      this.#catchUp();
    });
  }

  /** Something comes in from outside. */
  enter(run: () => void): void {
    if (this.#isOver) return;
    if (this.#waiting === null) run();
    else this.#waiting.push(run);
  }

  later(delay: number, kind: string, run: () => void): void {
    this.#world.schedule(delay, kind, () => this.enter(run));
  }

  nextTurn(run: () => void): void {
    if (this.#turn.push(run) > 1) return;
    this.later(this.#random.below(this.#turnTimeMax), 'turn', () => {
      const due = this.#turn;
      this.#turn = [];
      for (const each of due) if (!this.#isOver) each();
    });
  }
}
