// Writes the moves of a sandbox as a lesson that expects the state in which they ended.

import type { SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { COMMAND_TABLE } from '../console/command-table.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import { announcement, type Draft, type DraftStep } from './draft.ts';
import { literalLine } from './literal-line.ts';

export interface SavedMove {
  /** The canonical console line. */
  line: string;
  /** False for a command that failed after it had changed the state. */
  ok: boolean;
}

/** The texts of the lesson. A step ends with its `move`, counted from 1. */
interface Narration {
  title: string;
  about: string;
  steps: readonly { move: number; text: string }[];
}

/** `reply` is that of a key command. */
type DraftedMove = SavedMove & { reply?: readonly ConsoleLine[] | undefined };

/** Without a narration, each fault has a step of its own. Throws if there is no move, or if a lesson cannot contain one. */
export function draftSandboxLesson(
  moves: readonly DraftedMove[],
  end: ClusterView,
  sandbox: SandboxKind,
  narration?: Narration,
): Draft {
  if (moves.length === 0) throw new Error('The sandbox has no moves to save. Make a move first.');
  const steps: DraftStep[] = [];
  let lines: string[] = [];
  let replies: DraftStep['replies'] = {};
  for (const [index, move] of moves.entries()) {
    const line = move.line.includes('\n') ? null : literalLine(move.line);
    if (line === null)
      throw new Error(
        `Move ${index + 1} cannot be saved, because it contains a line break or a lesson variable such as $leader. Undo it, and write it differently.`,
      );
    lines.push(line);
    if (move.reply !== undefined) replies[lines.length] = move.reply;
    const next = moves[index + 1];
    const say = narration?.steps.flatMap((each) => (each.move === index + 1 ? each.text : [])).join(' ');
    const endsStep = say === undefined ? isFault(line) || isFault(next?.line ?? '') : say !== '';
    if (move.ok && !endsStep && next !== undefined) continue;
    const text = say ?? announcement(lines, lines.find(isFault));
    steps.push({
      ...(text !== '' && { say: text }),
      do: lines,
      replies,
      ...(!move.ok && { expect: ['refused'] }),
    });
    [lines, replies] = [[], {}];
  }
  const last = moves.at(-1)?.ok ? steps.pop() : undefined;
  steps.push({ ...last, expect: expectationsOf(end) });
  const { title = 'My lesson', about = 'The moves of a sandbox and their result.' } = narration ?? {};
  return { settings: { title, about, nodes: end.nodes.length - countAdded(moves), sandbox }, steps };
}

/** Returns whether the line acts on a node, a link or a disk, and not on keys, messages or rules. */
function isFault(line: string): boolean {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok || parsed.command === null) return false;
  const { isClient, isStepping } = COMMAND_TABLE[parsed.command.type];
  return !isClient && !isStepping;
}

/** The number of nodes that were added since the last reset. */
function countAdded(moves: readonly SavedMove[]): number {
  const sinceReset = moves.slice(
    moves.findLastIndex(({ line }) => line === 'sandbox reset' || line.startsWith('logs ')) + 1,
  );
  return new Set(sinceReset.flatMap(({ line, ok }) => (ok && line.startsWith('member add ') ? line : [])))
    .size;
}

function expectationsOf({ nodes, step }: ClusterView): string[] {
  const states = nodes.flatMap(({ process: { nodeId, state }, status }) => {
    if (state !== 'running' || status === null) return [];
    const { role, currentTerm, commitIndex } = status.raft;
    const facts = [...(role === 'leader' ? ['leads'] : []), `has term ${currentTerm}`];
    return [...facts, `has commit index ${commitIndex}`].map((fact) => `n${nodeId} ${fact}`);
  });
  const broken = new Set(step?.violations.map(({ rule }) => `violates ${rule}`));
  return [...states, ...(broken.size === 0 ? ['no violation'] : broken)];
}
