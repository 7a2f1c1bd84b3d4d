// What the search in linearizability.ts has to know about the object behind a key. States are numbers, and operations with
// the same effect form a class.
import type { Operation } from '../history.ts';
import type { JsonValue } from '../json-values.ts';

export type ModelName = 'register' | 'append' | 'mixed' | 'string';

/** Possible in any state: a write, an append. */
export const ANY_STATE = -1;
/** Does not change the state: a read. */
export const SAME_STATE = -1;
/** The next state depends on the state before: an append. */
export const NEXT_STATE = -2;
/** No state: the operation cannot happen here. */
export const IMPOSSIBLE = -1;

/** What an operation does, whoever called it and when. */
export interface Effect {
  /** The only state in which it can have happened, because it saw that state; or ANY_STATE. */
  readonly needs: number;
  /** The state after it, SAME_STATE or NEXT_STATE. */
  readonly makes: number;
  /** The element of an append, otherwise -1. */
  readonly element: number;
}

/**
 * Whether a former state can come back: by an operation that `makes` it (`byMakers`), never, or in ways that are not
 * counted. The search gives up when a state is gone for good that an operation still needs.
 */
export type ReturnToState = 'byMakers' | 'never' | 'uncounted';

/** The operations of unknown outcome that are not placed yet, by class. */
export interface UnknownSupply {
  readonly classCount: number;
  effectOf(classId: number): Effect;
  /** An operation of the class can be placed now: it was called before the earliest reply that is left. */
  isAvailable(classId: number): boolean;
}

export interface Model {
  readonly initial: number;
  readonly returnToState: ReturnToState;
  /** An operation of unknown outcome is placed only right before one that sees its effect: see RegisterModel. */
  readonly unknownMustBeSeen: boolean;
  effectOf(operation: Operation): Effect;
  /** Called once before the search, with the effects of all operations of known and of unknown outcome. */
  seal(known: readonly Effect[], unknown: readonly Effect[]): void;
  /** Whether an operation of unknown outcome with this effect can matter. Called after `seal`. */
  isUnknownUseful(effect: Effect): boolean;
  /** The state after an append, or IMPOSSIBLE. */
  append(state: number, element: number): number;
  /**
   * Adds to `moves` the classes of unknown outcome to be tried in `state`. `wanted`: the states that operations of known
   * outcome need next.
   */
  findUnknownMoves(state: number, wanted: readonly number[], supply: UnknownSupply, moves: number[]): void;
  valueOf(state: number): JsonValue;
}
