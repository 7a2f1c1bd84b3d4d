// The sizes and rules that a sandbox can have.
import { EXTENSIONS, SAFETY_RULES } from '../../../engine/protocol/control/stepping.ts';

export const SANDBOX_NODES = { min: 3, max: 7, usual: 3 } as const;
/** The number of moves that a sandbox holds. It bounds the time of an undo. */
export const MOVES_MAX = 2000;
export const SANDBOX_RULES = [...SAFETY_RULES, ...EXTENSIONS] as const;
