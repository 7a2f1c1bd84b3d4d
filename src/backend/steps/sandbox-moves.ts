// A sandbox as a list of moves. Undo resets the nodes and replays a prefix of the list.

import type { ClusterView } from '../../../engine/analysis/model/cluster-view.ts';
import type { MovesView, PlayedMove, StepOutcome } from '../../../engine/protocol/control/stepping.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { counted } from '../../shared/console/counted.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { RULES_LOCKED } from '../../shared/console/state-obstacle.ts';
import { MOVES_MAX } from '../../shared/console/step-commands.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { Recorder } from '../recorder/recorder.ts';
import { moveLine } from './move-line.ts';
import type { PendingRequests } from './pending-requests.ts';
import {
  advanceSchedule,
  beginSchedule,
  type MoveEffects,
  type Schedule,
  scheduleView,
} from './play-schedule.ts';

/** It is a constant, so that `play` in a lesson makes the same moves in every run. */
const PLAY_SEED = 1;

const AT_FLOOR =
  'There is no move of your own to undo. Choose Back to return to the previous step of the lesson.';

export interface MoveResult {
  reply: ConsoleReply;
  /** What the nodes did with the messages or the timeout of this move. */
  outcomes?: readonly StepOutcome[];
}

export interface SandboxMovesOptions {
  recorder: Pick<Recorder, 'view' | 'publishOnce'>;
  requests: Pick<PendingRequests, 'duringReplay'>;
  /** Resolves when the nodes are idle. If a request becomes pending, it reuses `requestId`. */
  execute: (command: ConsoleCommand, line: string, requestId?: number) => Promise<MoveResult>;
  /** Updates `step` in the view. */
  publish: () => void;
}

/** A move with its result when it was first made. */
export interface MadeMove extends SavedMove {
  command: ConsoleCommand;
  /** Null if the command threw an error. */
  reply: ConsoleReply | null;
  before: MoveState;
  after: MoveState;
}

export type MoveState = Pick<ClusterView, 'nodes' | 'step'>;

/** A state to which the sandbox can return, whatever moves were made or undone since. */
export interface MovesMark {
  readonly position: number;
  readonly moves: readonly Move[];
  readonly identities: readonly Identity[];
}

/** What a lesson allows its reader. */
export interface MoveLimits {
  /** Undo stops at this position. Null while the script itself makes the moves. */
  floor: number | null;
  areRulesLocked: boolean;
}

interface Move extends MadeMove {
  requestId: number | undefined;
  /** The schedule after this move. */
  schedule: Schedule;
}

/** What a replay cannot reproduce, because it contains wall-clock times or unique IDs. */
type Identity = Pick<ClusterView, 'clusterId' | 'feed'>;

export class SandboxMoves {
  readonly #options: SandboxMovesOptions;
  #moves: Move[] = [];
  /** By position, as it was when the sandbox left that position. */
  #identities: Identity[] = [];
  /** The number of moves in effect. The others can be redone. */
  #position = 0;
  #isReplaying = false;
  #limits: MoveLimits | null = null;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: SandboxMovesOptions) {
    this.#options = options;
  }

  get isReplaying(): boolean {
    return this.#isReplaying;
  }

  /** The moves in effect, oldest first. */
  get list(): readonly SavedMove[] {
    return this.#moves.slice(0, this.#position);
  }

  get position(): number {
    return this.#position;
  }

  /** The moves in effect after `position`. */
  madeSince(position: number): readonly MadeMove[] {
    return this.#moves.slice(position, this.#position);
  }

  limit(limits: MoveLimits | null): void {
    this.#limits = limits;
    this.#options.publish();
  }

  mark(): MovesMark {
    this.#keepIdentity();
    return { position: this.#position, moves: [...this.#moves], identities: [...this.#identities] };
  }

  /** Later moves cannot be redone afterwards. */
  restore({ position, moves, identities }: MovesMark): Promise<void> {
    return this.inTurn(async () => {
      const isOnPath = this.list.every((move, index) => move === moves[index]);
      this.#moves = [...moves];
      this.#identities = [...identities];
      if (isOnPath && position === this.#position) this.#options.publish();
      else await this.#show(position, !isOnPath || position < this.#position);
    });
  }

  view(): MovesView {
    const count = this.#position;
    return {
      count,
      canUndo: count > (this.#limits === null ? 0 : (this.#limits.floor ?? count)),
      canRedo: count < this.#moves.length,
      ...scheduleView(this.#schedule()),
    };
  }

  /** Runs `work` after the moves that were requested before it, so it never sees a replay in progress. */
  inTurn<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }

  /** Executes a move and appends it. It is executed as its line, so that a link repeats it exactly. */
  make(command: ConsoleCommand, typed: string): Promise<ConsoleReply> {
    // Unlike `sandbox reset`, as which it is kept, `reset` ends a lesson.
    const first = command.type === 'reset' ? command : undefined;
    return this.inTurn(() => this.#append(moveLine(command, typed, this.#options.recorder.view()), first));
  }

  /** Makes the move that the scheduler has due. */
  play(): Promise<PlayedMove & { reply: ConsoleReply }> {
    return this.inTurn(async () => {
      const { due } = this.#schedule();
      if (due === null) throw new Error('Nothing is due, because no node is running. Run "heal" first.');
      return { ...due, reply: await this.#append(due.line) };
    });
  }

  /** Resolves to the line of the move. */
  undo(): Promise<string> {
    return this.inTurn(async () => {
      const move = this.#moves[this.#position - 1];
      if (move === undefined) throw new Error('There is no move to undo.');
      if (this.#position <= (this.#limits?.floor ?? 0)) throw new Error(AT_FLOOR);
      await this.#goTo(this.#position - 1);
      return move.line;
    });
  }

  /** Resolves to the line of the move. */
  redo(): Promise<string> {
    return this.inTurn(async () => {
      const move = this.#moves[this.#position];
      if (move === undefined) throw new Error('There is no move to redo.');
      await this.#goTo(this.#position + 1);
      return move.line;
    });
  }

  #schedule(): Schedule {
    return (
      this.#moves[this.#position - 1]?.schedule ?? beginSchedule(PLAY_SEED, this.#options.recorder.view())
    );
  }

  /** A command that fails is a move only if it has changed the state, as a restart with a corrupt log does. */
  async #append(line: string, first?: ConsoleCommand): Promise<ConsoleReply> {
    const { recorder, execute, publish } = this.#options;
    if (this.#position >= MOVES_MAX)
      throw new Error(
        `The sandbox has reached its limit of ${counted(MOVES_MAX, 'move')}. Undo a move, or run "sandbox" to open a new sandbox.`,
      );
    const command = commandOf(line);
    if (this.#limits?.areRulesLocked && ['rule', 'sandboxReset'].includes(command.type))
      throw new Error(RULES_LOCKED);
    const [before, previous] = [recorder.view(), this.#schedule()];
    const result = execute(first ?? command, line);
    const { reply = null, outcomes = [] } = (await result.catch(() => null)) ?? {};
    const after = recorder.view();
    const ok = reply?.ok === true;
    // The nodes' clocks advance while a request waits for a faulty disk.
    const hasWaited = reply !== null && before.nodes.some(({ disk }) => disk.length > 0);
    if (!ok && !hasWaited && stateOf(before) === stateOf(after)) return (await result).reply;
    const schedule =
      command.type === 'sandboxReset'
        ? beginSchedule(PLAY_SEED, after)
        : advanceSchedule(previous, { line, ...effectsOf(command, outcomes) }, after);
    this.#identities.splice(this.#position, Infinity, { clusterId: before.clusterId, feed: before.feed });
    this.#moves.splice(this.#position, Infinity, {
      line,
      ok,
      command,
      reply,
      before: moveState(before),
      after: moveState(after),
      requestId: reply?.watchId,
      schedule,
    });
    this.#position += 1;
    publish();
    return (await result).reply;
  }

  #keepIdentity(): void {
    const { clusterId, feed } = this.#options.recorder.view();
    this.#identities[this.#position] = { clusterId, feed };
  }

  #goTo(position: number): Promise<void> {
    this.#keepIdentity();
    return this.#show(position, position < this.#position);
  }

  async #show(position: number, needsReset: boolean): Promise<void> {
    const { recorder, requests, publish } = this.#options;
    await requests.duringReplay(() =>
      recorder.publishOnce(async () => {
        this.#isReplaying = true;
        await this.#replay(position, needsReset).finally(() => {
          this.#isReplaying = false;
          publish();
        });
        return this.#identities[position] ?? {};
      }),
    );
  }

  async #replay(position: number, needsReset: boolean): Promise<void> {
    const { execute } = this.#options;
    if (needsReset) {
      const prefix = this.#moves.slice(0, position);
      this.#position = prefix.findLastIndex(({ command }) => command.type === 'sandboxReset') + 1;
      await execute({ type: 'sandboxReset' }, 'sandbox reset');
    }
    for (const { command, line, ok, requestId } of this.#moves.slice(this.#position, position)) {
      this.#position += 1;
      await execute(command, line, requestId).catch((error: Error) => {
        if (!ok) return;
        const number = this.#position--;
        throw new Error(`The replay stopped before move ${number}, "${line}": ${error.message}`);
      });
    }
  }
}

function moveState({ nodes, step }: ClusterView): MoveState {
  return { nodes, step };
}

function commandOf(line: string): ConsoleCommand {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok) throw new Error(parsed.message);
  if (parsed.command === null) throw new Error('A move cannot be empty.');
  return parsed.command;
}

function effectsOf(command: ConsoleCommand, outcomes: readonly StepOutcome[]): Omit<MoveEffects, 'line'> {
  const restarts = command.type === 'timeout' || command.type === 'restart';
  return {
    restarted: restarts && command.target.kind === 'node' ? command.target.nodeId : null,
    delivered: outcomes.flatMap(({ message }) => message ?? []),
  };
}

/** The parts of the view that a failed command can change. */
function stateOf({ nodes, step }: ClusterView): string {
  const states = nodes.map(({ process, status, disk, links }) => {
    const { role, currentTerm, lastIndex, commitIndex } = status?.raft ?? {};
    return [process.state, process.pid, role, currentTerm, lastIndex, commitIndex, disk, links];
  });
  return JSON.stringify([states, step?.held, step?.pending, step?.requests, step?.violations]);
}
