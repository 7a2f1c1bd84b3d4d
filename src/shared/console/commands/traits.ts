// What a command requires and does.

import type { Capability } from '../../../../engine/protocol/control/engine-profile.ts';

export interface CommandTraits {
  /** The command needs only a client connection, so it works on an attached cluster. */
  isClient?: true;
  needs?: Capability;
  /** Set if Raft time must pass, unless the command is a move in a sandbox. The text is the subject of the error. */
  needsTime?: string;
  needsStepMode?: true;
  /** Set if the command works only in a sandbox. The text is the error elsewhere. */
  needsSandbox?: string;
  /** The process states of the target node in which the command works. `alive` includes paused and starting. */
  needsNode?: 'running' | 'alive' | 'paused' | 'any';
  /** A sandbox records the command, and can undo it and put it in a link. */
  isMove?: true;
  /** The name of the move in a goal's `allow`, if it is not the type. A move that only reads is `read`. */
  moveKind?: string;
  /** The command changes the rules or the starting state, so an unsolved challenge refuses it. */
  isLockedInChallenge?: true;
  /** The command leaves the cluster or discards the result of an incident, so a visitor of autoplay cannot run it. */
  isLockedInAutoplay?: true;
  /** The command goes to another position in the history, so it cannot be part of a challenge's solution. */
  seeks?: true;
  /** The target node loses its memory, and reads its files at its next start. */
  endsProcess?: true;
  /** A refusal depends on the nodes' periodic reports, which may not show the previous command yet. */
  readsReports?: true;
  isStepping?: true;
  readsOnly?: true;
  /** A lesson that is drafted from the console omits the command. */
  isUndrafted?: true;
}

export const QUERY = { isClient: true, readsOnly: true, isUndrafted: true } as const;

/** The end of a `needsSandbox` text. */
export const OPEN_ONE = 'Run "sandbox" to open one.';
