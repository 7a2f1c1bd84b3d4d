// The interfaces between a running lesson, its cluster and its reader.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine, ConsoleReceipt } from '../../analysis/model/console-line.ts';
import type { LessonStall, LessonStop } from '../../analysis/model/lesson-view.ts';
import type { ElectionState } from './elections.ts';
import type { ClusterRequests, Observation, WriteReport } from './expectation.ts';
import type { Question, SavedHistory } from './lesson.ts';
import type { NodeHistory } from './node-history.ts';

export interface LineReply {
  ok: boolean;
  code?: string;
  lines: readonly ConsoleLine[];
  receipt?: ConsoleReceipt | null;
}

/** The cluster, as far as a lesson needs it. */
export interface LessonCluster extends ClusterRequests {
  view(): ClusterView;
  /** Milliseconds since 1970. */
  now(): number;
  wait(ms: number): Promise<void>;
  /** Resolves when the next commands can start. */
  ready?(): Promise<void>;
  /** A named client's command that `isPending` has no time limit, and is canceled when the lesson ends. */
  execute(line: string, isPending?: boolean): Promise<LineReply>;
  writes(): WriteReport;
  /** So many times slower than usual. Each deadline is as many times longer. */
  pace(): number;
}

/** A command of a step whose reply has not been reported yet. */
export interface SentCommand {
  written: string;
  /** The line with its variables replaced. */
  line: string;
  at: number;
  before: ClusterView;
  /** Later commands run before its reply is reported. */
  isLate?: true;
  reply: ReturnType<LessonCluster['execute']>;
}

/** In the order in which it is told. `step` counts from 1. */
export type LessonEvent = { step: number } & (
  | { type: 'said'; text: string }
  | { type: 'asked'; question: Question }
  /** The same question with its reasons, filled in from what has happened since. */
  | { type: 'answered'; question: Question & { answer: NonNullable<Question['answer']> } }
  /** A background or pending command was sent. Its `done` follows with `isLate`. */
  | { type: 'sent'; line: string }
  /** `at`: when the command began. */
  | ({ type: 'done'; isLate?: true; history?: SavedHistory; at: number; line: string } & LineReply)
  /** `at`: when it was decided. `written`: as in the file, where `outcome.text` has its names filled in. */
  | { type: 'expected'; at: number; written: string; outcome: Outcome }
);

export interface Outcome {
  text: string;
  held: boolean;
  /** From the end of the step's commands until it held, or until it was given up. */
  afterMs: number;
  /** What was seen instead; null when it held. */
  instead: string | null;
  /** The checker's finding that satisfied `violates`. */
  found?: string;
  /** Set if the reader chose to continue without it. */
  isSkipped?: true;
}

/** What a run remembers of its earlier instructions. */
export interface RunMemory {
  reply: Observation['reply'];
  history: NodeHistory;
  /** The last question, as it was asked. */
  asked: { step: number; question: Question } | null;
  /** Describes the present state. */
  happened: string | null;
}

/** What the moves since the start of a goal have done. */
export interface GoalProgress
  extends Pick<Observation, 'reply' | 'latestRequest' | 'recoveredIds' | 'claims'> {
  /** The state before the first move. Undefined if there is no move. */
  start: ElectionState | undefined;
}

export type Tell = (event: LessonEvent) => void | Promise<void>;

export type StallChoice = 'retry' | 'skip';

/** The user who follows a lesson in the window. */
export interface LessonReader {
  show(view: string): void;
  /** Resolves when the reader continues, and at once for the end. */
  stop?(stop: ScriptStop): Promise<void>;
  /** Offers Retry and Skip and resolves to the reader's choice. */
  choose(stall: LessonStall): Promise<StallChoice>;
  /** Withdraws an open offer, whose promise then rejects. */
  withdraw(): void;
  /** Called before the commands of a hidden step, and when the reader has left the question that reveals them. */
  conceal?(): void;
  reveal?(): void;
  /** Called when the lesson's client pauses because the reader is away, and when it resumes. */
  noteClientPause?(isPaused: boolean): void;
}

/** The parts of a stop that the script determines. The reader's choice in an answer is not filled in. */
export type ScriptStop = Pick<LessonStop, 'number' | 'happened' | 'prompt' | 'upcoming' | 'hidden'>;
