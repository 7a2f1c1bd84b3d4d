// A sandbox as a list of moves. A jump shows the saved view of a position, and the nodes catch up by replaying moves.

import type {
  MoveMarker,
  MovesView,
  PlayedMove,
  StepOutcome,
  StepView,
} from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { forbiddenMove } from '../../shared/console/allowed-moves.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { MOVES_MAX } from '../../shared/console/sandbox-limits.ts';
import { RULES_LOCKED } from '../../shared/console/state-obstacle.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import { isKeyCommand } from '../console/console-keys.ts';
import { errorReply, succeeded } from '../console/replies.ts';
import { type JumpCommand, jumpTarget } from './jump-target.ts';
import { moveLine, namedMessageLine, scheduledLine } from './move-line.ts';
import { listMarkers, markersOf } from './move-markers.ts';
import { MoveReplay, type MoveReplayOptions } from './move-replay.ts';
import {
  advanceSchedule,
  beginSchedule,
  type MoveEffects,
  type Schedule,
  scheduleView,
} from './play-schedule.ts';

/** It is a constant, so that `play` in a lesson makes the same moves in every run. */
const PLAY_SEED = 1;

const AT_LIMIT = `The sandbox has reached its limit of ${counted(MOVES_MAX, 'move')}.`;

export interface MoveResult {
  reply: ConsoleReply;
  /** What the nodes did with the messages or the timeout of this move. */
  outcomes?: readonly StepOutcome[];
}

export interface SandboxMovesOptions extends MoveReplayOptions {
  /** Resolves when the nodes are idle. If a request becomes pending, it reuses `requestId`. */
  execute: (command: ConsoleCommand, line: string, requestId?: number) => Promise<MoveResult>;
  /** Returns the current state, which is not published during a replay. */
  stepView: () => StepView;
}

/** A move with its result when it was first made. */
export interface MadeMove extends SavedMove {
  command: ConsoleCommand;
  /** Null if the command threw an error. */
  reply: ConsoleReply | null;
  before: MoveState;
  after: MoveState;
}

export type MoveState = Pick<ClusterView, 'clusterId' | 'nodes' | 'feed' | 'step'>;

/** A state to which the sandbox can return, whatever moves were made or undone since. */
export interface MovesMark {
  readonly position: number;
  readonly moves: readonly Move[];
  readonly views: readonly ClusterView[];
}

/** What a lesson allows its reader. */
export interface MoveLimits {
  /** Undo stops at this position. Null while the script itself makes the moves. */
  floor: number | null;
  areRulesLocked: boolean;
  /** The kinds of move that the challenge allows. By default, it allows all. */
  allow?: readonly string[] | undefined;
}

interface Move extends MadeMove {
  requestId: number | undefined;
  /** The schedule after this move. */
  schedule: Schedule;
  markers: readonly MoveMarker[];
}

export class SandboxMoves {
  readonly replay: MoveReplay;
  /** Whether a request that a node rejects is a move even if it changes nothing, so that a goal can count its reply. */
  keepsRejections = false;
  readonly #options: SandboxMovesOptions;
  #moves: Move[] = [];
  /** By position, as it was when the sandbox left that position. */
  #views: ClusterView[] = [];
  /** Null after a new move. They are not listed for the intermediate states of a link. */
  #markers: readonly MoveMarker[] | null = null;
  /** The number of moves in effect. The others can be redone. */
  #position = 0;
  /** The position of the nodes while they catch up. Infinity if they have executed moves that are not in the list. */
  #replayed = 0;
  #limits: MoveLimits | null = null;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: SandboxMovesOptions) {
    this.#options = options;
    this.replay = new MoveReplay(options);
  }

  get isReplaying(): boolean {
    return this.replay.isRunning;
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
    this.#saveView();
    return { position: this.#position, moves: [...this.#moves], views: [...this.#views] };
  }

  /** Later moves cannot be redone afterwards. */
  restore({ position, moves, views }: MovesMark): Promise<void> {
    return this.inTurn(async () => {
      const isOnPath = this.list.every((move, index) => move === moves[index]);
      this.#moves = [...moves];
      this.#views = [...views];
      this.#markers = listMarkers(moves);
      const from = isOnPath ? this.#position : Infinity;
      this.#position = position;
      if (from === position) this.#options.publish();
      else await this.#catchUp(from);
    });
  }

  view(): MovesView {
    if (!this.isReplaying) this.#markers ??= listMarkers(this.#moves);
    const count = this.#position;
    const floor = this.#limits === null ? 0 : (this.#limits.floor ?? count);
    return {
      count,
      canUndo: count > floor,
      canRedo: count < this.#moves.length,
      history: { total: this.#moves.length, floor, markers: this.#markers ?? [] },
      ...scheduleView(this.#schedule()),
    };
  }

  /** Runs `work` after the moves that were requested before it, so it never sees a replay in progress. */
  inTurn<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    return this.#enqueue(() => (this.isReplaying ? this.replay.idle().then(work) : work()));
  }

  /** Like `inTurn`, but later jumps do not wait while the nodes catch up for `work`. */
  async read<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    await this.replay.idle();
    return this.inTurn(work);
  }

  /** Returns the view between two moves. It does not wait for a replay. */
  async windowView(): Promise<ClusterView> {
    const { recorder } = this.#options;
    return this.isReplaying ? recorder.windowView() : this.#enqueue(() => recorder.windowView());
  }

  #enqueue<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }

  /** Executes a move and appends it. It is executed as its line, so that a link repeats it exactly. */
  make(command: ConsoleCommand, typed: string): Promise<ConsoleReply> {
    if (command.type === 'logs') return this.#makeHidden(command);
    // Unlike `sandbox reset`, as which it is kept, `reset` ends a lesson.
    const first = command.type === 'reset' ? command : undefined;
    return this.inTurn(() => this.#append(moveLine(command, typed, this.#options.recorder.view()), first));
  }

  /** Makes a move whose intermediate states the windows do not receive. */
  async #makeHidden(command: ConsoleCommand): Promise<ConsoleReply> {
    let reply = succeeded([]);
    await this.load([command], async (item, _, make) => {
      reply = await make(item, '').catch(errorReply);
    });
    return reply;
  }

  /** Makes the move that the scheduler has due. */
  play(): Promise<PlayedMove & { reply: ConsoleReply }> {
    return this.inTurn(async () => {
      const { due } = this.#schedule();
      if (due === null) throw new Error('Nothing is due, because no node is running. Run "heal" first.');
      return { ...due, reply: await this.#append(due.line) };
    });
  }

  /** Calls `each` for every item, with a function that makes a move. Only the final state is published. */
  load<Item>(
    items: readonly Item[],
    each: (item: Item, index: number, make: SandboxMoves['make']) => Promise<void>,
  ): Promise<void> {
    const make: SandboxMoves['make'] = async (command, typed) =>
      this.#append(moveLine(command, typed, this.#options.recorder.view()));
    let done = 0;
    return this.inTurn(() =>
      this.replay.run({
        progress: () => (done < items.length ? { done, total: items.length } : null),
        advance: () => each(items[done] as Item, done++, make),
      }),
    );
  }

  /** Resolves to a summary when the windows have the new view. A replay in progress continues to the new position. */
  jump(command: JumpCommand): Promise<string> {
    return this.#enqueue(async () => {
      const { recorder } = this.#options;
      const position = this.#position;
      const floor = this.#limits?.floor ?? 0;
      const { target, summary } = jumpTarget(command, this.#moves, { position, floor });
      if (target === position) return summary;
      this.#saveView();
      this.#position = target;
      if (!this.isReplaying)
        this.#catchUp(position).catch(({ message }: Error) => recorder.notice(message, null));
      const { lesson } = recorder.windowView();
      const saved = this.#views[target];
      if (saved?.step) recorder.hold({ ...saved, lesson, step: { ...saved.step, moves: this.view() } });
      // A lesson checks the nodes themselves after each command.
      if (lesson !== null) await this.replay.idle();
      return summary;
    });
  }

  #schedule(): Schedule {
    return (
      this.#moves[this.#position - 1]?.schedule ??
      beginSchedule(PLAY_SEED, this.#views[0] ?? this.#options.recorder.view())
    );
  }

  /** A command that fails is a move if it has changed the state, as a restart with a corrupt log does. See `keepsRejections`. */
  async #append(line: string, first?: ConsoleCommand): Promise<ConsoleReply> {
    const { execute, publish } = this.#options;
    const command = commandOf(line);
    const isFull = this.#position >= MOVES_MAX;
    if (isFull && command.type !== 'sandboxReset')
      throw new Error(`${AT_LIMIT} Undo a move, or run "sandbox reset" to start again.`);
    if (this.#limits?.areRulesLocked && COMMAND_TABLE[command.type].isLockedInChallenge)
      throw new Error(RULES_LOCKED);
    const forbidden = forbiddenMove(command, this.#limits?.allow);
    if (forbidden !== null) throw new Error(forbidden);
    const [before, previous] = [this.#currentView(), this.#schedule()];
    const result = execute(first ?? command, line);
    const { reply = null, outcomes = [] } = (await result.catch(() => null)) ?? {};
    const after = this.#currentView();
    const ok = reply?.ok === true;
    // The nodes' clocks advance while a request waits for a faulty disk.
    const hasWaited = reply !== null && before.nodes.some(({ disk }) => disk.length > 0);
    const isKept = this.keepsRejections && reply !== null && isRequest({ command });
    if (!ok && !hasWaited && !isKept && stateOf(before) === stateOf(after)) return (await result).reply;
    const schedule =
      command.type === 'sandboxReset' || command.type === 'logs'
        ? beginSchedule(PLAY_SEED, after)
        : advanceSchedule(
            previous,
            { line: scheduledLine(command, line, before), ...effectsOf(command, outcomes) },
            after,
          );
    this.#views[this.#position] = before;
    // A reset of a full sandbox replaces all moves of the user.
    if (isFull) this.#position = Math.min(this.#limits?.floor ?? 0, MOVES_MAX - 1);
    this.#views.splice(this.#position + 1, Infinity, after);
    this.#moves.splice(this.#position, Infinity, {
      line,
      ok,
      command,
      reply,
      before: this.#views[this.#position] ?? before,
      after,
      requestId: reply?.watchId,
      schedule,
      markers: markersOf(this.#position + 1, before, after),
    });
    this.#position += 1;
    this.#markers = null;
    publish();
    if (!isFull || reply === null) return (await result).reply;
    const text = `${AT_LIMIT} The moves before the reset were discarded.`;
    return { ...reply, lines: [...reply.lines, { tone: 'note', text }] };
  }

  #currentView(): ClusterView {
    const { recorder, stepView } = this.#options;
    return this.isReplaying ? { ...recorder.view(), step: stepView() } : recorder.view();
  }

  #saveView(): void {
    this.#views[this.#position] = this.#options.recorder.windowView();
  }

  /** Takes the nodes from the position `from` to the current position, which can change meanwhile. */
  #catchUp(from: number): Promise<void> {
    this.#replayed = from;
    return this.replay.run({
      progress: () => {
        const [done, total] = [this.#replayed, this.#position];
        return done === total ? null : { done: done > total ? 0 : done, total };
      },
      advance: () => this.#replayNext(),
      // A replay cannot reproduce wall-clock times or unique IDs.
      changes: () => {
        const { clusterId, feed } = this.#views[this.#position] ?? this.#options.recorder.view();
        return { clusterId, feed };
      },
    });
  }

  async #replayNext(): Promise<void> {
    const { execute } = this.#options;
    const move = this.#moves[this.#replayed];
    if (move === undefined || this.#replayed > this.#position) {
      this.#replayed = this.madeSince(0).findLastIndex(({ command }) => command.type === 'sandboxReset') + 1;
      await execute({ type: 'sandboxReset' }, 'sandbox reset');
      return;
    }
    await execute(move.command, move.line, move.requestId).catch((error: Error) => {
      if (!move.ok) return;
      this.#position = this.#replayed;
      throw new Error(
        `The replay stopped before move ${this.#replayed + 1}, "${move.line}": ${error.message}`,
      );
    });
    this.#replayed += 1;
  }
}

/** Returns the move as work and lessons store it. It names a message by its meaning, because an edit of a lesson shifts the IDs. */
export function portableMove({ command, line, ok, before }: MadeMove): SavedMove {
  return { line: namedMessageLine(command, before.step?.held) ?? line, ok };
}

/** Returns whether the move is a client's read or write. */
export function isRequest({ command }: Pick<MadeMove, 'command'>): boolean {
  return ['at', 'retry'].includes(command.type) || isKeyCommand(command);
}

export function commandOf(line: string): ConsoleCommand {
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
