// What a parent process and a node in step mode say to each other. All of it is JSON.
import type { NodeId } from '../../raft/types.ts';
import type { HeldMessage, StepOutcome } from './stepping.ts';

/** A peer message that a node has handed to its parent process instead of sending it. */
export interface CapturedMessage extends Omit<HeldMessage, 'id'> {
  /** The message in the wire format, as Base64. */
  frame: string;
}

/** The node replies when it has processed the request, synced its log and reported its status. */
export type StepRequest =
  | { kind: 'enter' }
  /** `frames`: the held messages for this node, which it processes first. */
  | { kind: 'leave'; frames: readonly string[] }
  | { kind: 'deliver'; frame: string }
  | { kind: 'timeout' }
  /** In step mode the core learns of connections from the parent, because sockets report them in no fixed order. */
  | { kind: 'connected' | 'disconnected'; peer: NodeId }
  | { kind: 'quiesce' };

export type Explanation = Pick<StepOutcome, 'text' | 'rule' | 'effect' | 'decisions' | 'assertion'>;
