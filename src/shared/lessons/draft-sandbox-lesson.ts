// Writes the moves of a sandbox as a lesson that expects the state in which they ended.

import { stringify } from 'yaml';
import type { SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { LESSON_FORMAT } from './lesson.ts';
import { parseLesson } from './parse-lesson.ts';
import { sampleText } from './texts.ts';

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

const NO_NARRATION: Narration = {
  title: 'My lesson',
  about: 'The moves of a sandbox and their result.',
  steps: [],
};

interface DraftStep {
  say?: string;
  do?: string[];
  expect?: string[];
}

/** Returns the text of the file. Throws if there is no move, or if a lesson cannot contain one of the moves. */
export function draftSandboxLesson(
  moves: readonly SavedMove[],
  end: ClusterView,
  sandbox: SandboxKind,
  narration: Narration = NO_NARRATION,
): string {
  if (moves.length === 0) throw new Error('The sandbox has no moves to save. Make a move first.');
  const steps: DraftStep[] = [];
  let lines: string[] = [];
  for (const [position, { line, ok }] of moves.entries()) {
    if (line.includes('\n') || sampleText(line) !== line)
      throw new Error(
        `Move ${position + 1} cannot be saved, because it contains a line break or a lesson variable such as $leader. Undo it, and write it differently.`,
      );
    lines.push(line);
    const say = narration.steps.flatMap(({ move, text }) => (move === position + 1 ? text : [])).join(' ');
    if (ok && say === '' && position < moves.length - 1) continue;
    steps.push({ ...(say !== '' && { say }), do: lines, ...(!ok && { expect: ['refused'] }) });
    lines = [];
  }
  const last = moves.at(-1)?.ok ? steps.pop() : undefined;
  steps.push({ ...last, expect: expectationsOf(end) });
  const lesson = {
    title: narration.title,
    about: narration.about,
    format: LESSON_FORMAT,
    nodes: end.nodes.length - countAdded(moves),
    sandbox,
    steps,
  };
  const text = stringify(lesson, { lineWidth: 0 });
  try {
    parseLesson(text);
  } catch (error) {
    throw new Error(`The moves cannot be saved as a lesson: ${(error as Error).message}`);
  }
  return text;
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
