// Takes a reader through a lesson on real nodes, and restores the cluster afterwards.

import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Choice } from '../../analysis/model/choice.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import type { LessonNotice, LessonStall, LessonView } from '../../analysis/model/lesson-view.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { plainEvent } from '../../shared/lessons/replied-lines.ts';
import { isStepping } from '../../shared/lessons/run-lesson.ts';
import type { LessonEvent, LessonReader, StallChoice } from '../../shared/lessons/run-types.ts';
import type { Workload } from '../clients/workload.ts';
import { errorWords } from '../cluster/error-text.ts';
import type { Timing } from '../cluster/timing.ts';
import type { Concealment } from '../concealment/concealment.ts';
import type { LessonTranscript } from './lesson-transcript.ts';
import {
  LessonRefused,
  type PerformLessonOptions,
  performLesson,
  removeLessonKeys,
} from './perform-lesson.ts';

export interface ClusterLessonOptions extends PerformLessonOptions {
  engine: ClusterEngine;
  /** Ends all faults. */
  heal: () => Promise<void>;
  workload: Pick<Workload, 'current' | 'stop' | 'ended' | 'appPrefix'>;
  removeNode: (nodeId: NodeId) => Promise<void>;
  concealment: Pick<Concealment, 'begin' | 'end'>;
}

export class ClusterLesson {
  readonly #options: ClusterLessonOptions;
  readonly #done: Promise<void>;
  readonly #transcript: LessonTranscript;
  readonly #timing: ReturnType<PerformLessonOptions['timing']>;
  readonly #nodeIds: readonly NodeId[];
  /** It ran before the lesson, and is the user's. */
  readonly #loadBefore: Workload['current'];
  #goOn: { resolve: () => void; reject: (error: Error) => void } | null = null;
  #stall: { resolve: (choice: StallChoice) => void; reject: (error: Error) => void } | null = null;
  readonly #stopping = new AbortController();
  isUnderWay = true;
  #hasBegun = false;
  /** When the cause that is hidden now began, in Unix milliseconds. */
  #causeAt: number | null = null;
  /** Whether the keys of a load are removed when the lesson ends. */
  #ownsLoadKeys = false;
  /** The cluster as the lesson has left it. What is changed later is the user's, and stays. */
  #atEnd: {
    nodeIds: readonly NodeId[];
    isWhole: boolean;
    load: Workload['current'];
    timing: Timing;
  } | null = null;

  /** With a `notice`, the lesson waits for the reader before its first step. It does not wait before `firstStop`. */
  constructor(
    lesson: Lesson,
    options: ClusterLessonOptions,
    transcript: LessonTranscript,
    notice: LessonNotice | null,
    firstStop = 1,
    isRestoring = false,
  ) {
    this.#options = options;
    this.#timing = options.timing();
    this.#nodeIds = nodeIdsOf(options.view());
    this.#loadBefore = options.workload.current;
    this.#transcript = transcript;
    const { signal } = this.#stopping;
    const reader: LessonReader = {
      show: (requested) => {
        // Only Quorumlab's nodes report the requests that the lanes draw.
        const view = requested === 'clients' && options.engine !== 'quorumlab' ? 'stage' : requested;
        if (!signal.aborted) this.#transcript.show({ show: { at: wallClockMs(), view } });
      },
      stop: async (stop) => {
        signal.throwIfAborted();
        transcript.stopAt(stop);
        if (stop.prompt.kind === 'end') return;
        if (stop.number >= firstStop) return this.#wait();
        transcript.skipQuestion(isRestoring);
        transcript.leaveStop();
      },
      choose: (stall) => this.#choose(stall),
      withdraw: () => this.#withdraw(),
      conceal: () => this.#conceal(),
      reveal: () => this.#reveal(),
      noteClientPause: (isPaused) => {
        if (!signal.aborted) transcript.noteClientPause(isPaused);
      },
    };
    const perform = async () => {
      this.#hasBegun = true;
      this.#ownsLoadKeys = !lesson.isolated;
      signal.throwIfAborted();
      return performLesson(lesson, { ...options, signal, reader }, (event) => this.#tell(event)).finally(
        async () => {
          // Those of a later load are the user's.
          const isLeftToStop = signal.aborted || leaderOf(options.view()) === null;
          if (this.#ownsLoadKeys && !isLeftToStop) await this.#removeKeys();
        },
      );
    };
    if (notice !== null) transcript.showNotice(notice);
    const told = notice === null ? Promise.resolve() : this.#wait();
    this.#done = told.then(perform).then(
      (end) => this.#end({ ...end, why: null }),
      (error: Error) => {
        if (error instanceof LessonRefused) this.#hasBegun = false;
        this.#end({ held: false, why: errorWords(error, options.view()) });
      },
    );
  }

  get isAtNotice(): boolean {
    const { stop, waitsFor } = this.#transcript.view;
    return stop?.number === 0 && waitsFor !== null;
  }

  next(choice: Choice | 'skip' | undefined): void {
    if (!this.#transcript.accept(choice)) return;
    this.#transcript.leaveStop();
    this.#goOn?.resolve();
    this.#goOn = null;
  }

  resolveStall(choice: StallChoice): void {
    if (this.#stall === null) return;
    if (choice === 'skip' && this.#transcript.view.stall?.kind !== 'start') this.#transcript.noteSkip();
    this.#stall.resolve(choice);
    this.#withdraw();
  }

  #conceal(): void {
    this.#stopping.signal.throwIfAborted();
    this.#options.concealment.begin();
    this.#causeAt ??= wallClockMs();
  }

  #reveal(): void {
    if (this.#causeAt === null) return;
    this.#transcript.show({ causeAt: this.#causeAt });
    this.#causeAt = null;
    this.#options.concealment.end();
  }

  async #choose(stall: LessonStall): Promise<StallChoice> {
    this.#stopping.signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      this.#stall = { resolve, reject };
      this.#transcript.show({ stall });
    });
  }

  #withdraw(): void {
    if (this.#stall === null) return;
    this.#stall.reject(new Error('The lesson has continued.'));
    this.#stall = null;
    if (!this.#stopping.signal.aborted) this.#transcript.show({ stall: undefined });
  }

  async stop(): Promise<void> {
    const isActing = this.isUnderWay && this.#transcript.view.waitsFor === null;
    const done = this.abandon();
    if (!this.#hasBegun) return done;
    // Heals first, because the lesson removes its keys at the end, which needs a majority.
    const isHealed = await this.#heal().then(
      () => true,
      () => false,
    );
    await done;
    // The lesson's last command may have been carried out after that.
    if (isActing || !isHealed) await this.#heal();
    await this.#removeKeys();
  }

  /** Keys of a load stay as long as it runs. */
  async #removeKeys(): Promise<void> {
    const { workload } = this.#options;
    const load = this.#ownsLoadKeys && workload.current === null;
    if (load) await workload.ended;
    await removeLessonKeys(this.#options, { load });
    if (load) this.#ownsLoadKeys = false;
  }

  /** Ends the load and the faults that the lesson has left, and removes the nodes that it has added. */
  async #heal(): Promise<void> {
    const { heal, view, removeNode, workload } = this.#options;
    const isUsers = this.#atEnd !== null && this.#atEnd.load !== workload.current;
    if (!isUsers && workload.current !== this.#loadBefore) workload.stop();
    if (!this.#atEnd?.isWhole) await heal();
    const added = nodeIdsOf(view()).filter((id) => !this.#nodeIds.includes(id));
    for (const nodeId of added) if (this.#atEnd?.nodeIds.includes(nodeId) ?? true) await removeNode(nodeId);
  }

  /** Ends the lesson without healing. Resolves when it no longer uses the cluster. */
  abandon(): Promise<void> {
    this.#stopping.abort();
    for (const waiter of [this.#goOn, this.#stall]) waiter?.reject(new Error('The lesson was ended.'));
    return this.#done;
  }

  /** As it was before the lesson set its own, unless the user has changed it since. */
  async restoreTiming(): Promise<void> {
    const { timing, setTiming } = this.#options;
    const isUsers = this.#atEnd !== null && this.#atEnd.timing !== timing();
    if (!isUsers && timing() !== this.#timing) await setTiming(this.#timing);
  }

  #end(ended: NonNullable<LessonView['ended']>): void {
    this.isUnderWay = false;
    if (this.#stopping.signal.aborted) return;
    // An error can end the lesson before its question.
    this.#reveal();
    const { view, workload, timing } = this.#options;
    this.#atEnd = {
      ...{ nodeIds: nodeIdsOf(view()), isWhole: isWhole(view()) },
      ...{ load: workload.current, timing: timing() },
    };
    this.#transcript.end(ended);
  }

  #tell(event: LessonEvent): void {
    this.#stopping.signal.throwIfAborted();
    this.#transcript.add(plainEvent(event));
  }

  #wait(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#goOn = { resolve, reject };
    });
  }
}

/** Nothing is left to heal. */
function isWhole(view: ClusterView): boolean {
  const isWell = ({ process, disk, links }: NodeView) =>
    process.state === 'running' && disk.length + links.length === 0;
  return view.nodes.every(isWell) && !isStepping(view) && view.clientFaults === undefined;
}

export function nodeIdsOf({ nodes }: ClusterView): readonly NodeId[] {
  return nodes.map(({ process }) => process.nodeId);
}
