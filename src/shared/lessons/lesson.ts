// A lesson as data. The window takes its reader through the steps, and `quorumlab lesson` runs them as a test, both on a real
// cluster.

import type { SandboxKind, SandboxRule } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Choice } from '../../analysis/model/choice.ts';
import type { LessonPart } from '../../analysis/model/lesson-view.ts';
import { CHART_IDS } from '../charts.ts';
import { DISK_SUBJECT_IDS } from '../disk-subjects.ts';

/** The values of `show`, besides the name of a node. */
export const VIEWS = [
  'stage',
  'console',
  'keys',
  'log',
  ...DISK_SUBJECT_IDS,
  'messages',
  'members',
  'metrics',
  'write',
  'clients',
  'nodes',
  'election',
  ...CHART_IDS,
] as const;

/** The value of `format` in a new lesson. */
export const LESSON_FORMAT = 4;

export interface Lesson {
  /** The format of the file, which is 1 if it names none. Its lines and `sandbox` have been converted to the current format. */
  format: number;
  title: string;
  /** What it shows, in a sentence. */
  about: string;
  /** The number of nodes at the start. */
  nodes: number;
  /** The cluster is made so many times slower. Null: its speed stays as it is. */
  pace: number | null;
  /** Fixed election timeouts in milliseconds, to be multiplied by the pace. Other nodes draw theirs at random. */
  timeouts: Readonly<Record<NodeId, number>>;
  /** Short texts for the nodes' cards, by the name of the node, such as `n1`. */
  labels?: Readonly<Record<string, string>>;
  /** It is about lost writes. Otherwise one that is lost fails the lesson. */
  loses: boolean;
  /** The lesson runs in a new sandbox, which starts in step mode and has no background writer. */
  sandbox: SandboxKind | false;
  /** The lesson runs in real time on a new temporary cluster, and has no background writer. */
  isolated?: true;
  /** The checksums of earlier versions whose work links this lesson accepts. */
  earlierChecksums?: readonly string[];
  /** The file omits the solutions, the answers and their explanations. */
  solutions?: false;
  /** A challenge lists its conditions even without the solutions. */
  conditions?: true;
  steps: readonly Step[];
}

/** Returns whether the reader must not see the expectations of a goal, which can reveal its solution. */
export function hidesConditions({ solutions, conditions }: Lesson): boolean {
  return solutions === false && conditions !== true;
}

/** The parts of a step happen in this order: show, say, question, do or challenge, expect, happened. */
export interface Step {
  /** In the file, from 1. */
  line: number;
  /** The view that the window opens: one of VIEWS, or a node, which may be a `$name`. */
  show: string | null;
  /** With `new`, the clients' lanes begin a new period at the step's commands. */
  period?: string;
  /** May hold `$names`: see texts.ts. */
  say: string | null;
  question: Question | null;
  /** Console lines, one after the other. */
  do: readonly string[];
  /** The window shows only the symptoms, from the step's commands until the question of a later step is answered. */
  hidden?: true;
  /** The positions in `do`, from 1, of the commands whose replies are awaited only after the step's other commands. */
  background?: readonly number[];
  /** The named clients whose last command in `do` stays pending after the step. */
  pending?: readonly string[];
  /** In format 1, the lines of the step before their conversion. */
  written?: Record<'do' | 'solution' | 'expect', readonly string[]>;
  /** As they are written: parseExpectation. */
  expect: readonly string[];
  /** Describes the state after the commands. May hold `$names`. */
  happened?: string;
  /** The parts of the window that appear with `happened`, or without it at the start of the step. */
  introduce?: readonly LessonPart[];
  /** The reader makes the moves, until `expect` holds. */
  challenge?: Challenge;
  /** The grader's history after the step's first reset, which a page without solutions cannot derive. */
  history?: SavedHistory;
}

/** The fields of a NodeHistory. */
export type SavedHistory = Record<'leader' | 'former' | 'newest', NodeId | null>;

export interface Challenge {
  goal: string;
  /** The rule that the challenge turns off. Afterwards, the reader's moves are repeated with it on. */
  rule: SandboxRule | null;
  /** The kinds of move that the reader may make. Absent if the goal allows all. */
  allow?: readonly string[];
  hints: readonly string[];
  /** Console lines. Empty in a lesson without solutions. */
  solution: readonly string[];
}

export interface Question {
  ask: string;
  options: readonly string[];
  /** The reader can choose several options. */
  multiple?: true;
  /** Null in a lesson without solutions, where `because` is empty. */
  answer: Choice | null;
  because: string;
}
