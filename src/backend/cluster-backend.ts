// The backend of a cluster that it runs itself, as processes or in memory. It uses no Node.js API.

import type { SandboxKind } from '../../engine/protocol/control/stepping.ts';
import type { GoalResult } from '../analysis/model/work-summary.ts';
import type { ClusterHost } from '../cluster/local/cluster-host.ts';
import type { AppInfo } from '../shared/contract.ts';
import type { Lesson } from '../shared/lessons/lesson.ts';
import type { PlacedWork } from '../shared/lessons/place-work.ts';
import type { LessonEvent } from '../shared/lessons/run-lesson.ts';
import { answerCall, type WindowHost } from './backend.ts';
import type { DraftCluster } from './lessons/check-draft.ts';
import type { LessonEnd } from './lessons/perform-lesson.ts';
import type { FindingListener } from './lessons/rehearse-sandbox.ts';
import { createHandlers } from './local/handlers.ts';
import type { ObserverParts } from './local/observer-parts.ts';
import type { PanelHostOptions } from './local/options.ts';
import { closeParts, createParts } from './local/parts.ts';
import type { BackendPlatform } from './local/platform.ts';
import type { ProcessParts } from './local/process-parts.ts';
import type { MadeMove } from './steps/sandbox-moves.ts';
import { TemporaryClusters } from './temporary-clusters.ts';

export interface PanelHost extends WindowHost, Pick<DraftCluster, 'tryOut'> {
  /** Resolves when every node serves or has failed. */
  readonly started: Promise<void>;
  /** Controls and observes the nodes without the checks and confirmations of a window's commands. */
  readonly processes: Pick<ProcessParts, 'supervisor' | 'events'>;
  /** Provides the view and the results without counting as a window. */
  readonly observers: Pick<ObserverParts, 'recorder' | 'faults'>;
  /** Returns the moves in effect with their results. Empty outside a sandbox. */
  madeMoves(): readonly MadeMove[];
  /** Replays a student's moves in each challenge. It needs a new sandbox. */
  checkGoals(lesson: Lesson, goals: PlacedWork['goals']): Promise<GoalResult[]>;
  /** Runs a lesson without a reader. */
  rehearse(
    lesson: Lesson,
    tell: (event: LessonEvent) => void,
    onFinding?: FindingListener,
  ): Promise<LessonEnd>;
}

interface Environment {
  cluster: ClusterHost;
  platform: BackendPlatform;
  /** The value of `AppInfo.platform`. */
  system: string;
  openTemporary: (nodes: number, sandbox: SandboxKind | undefined) => Promise<PanelHost>;
}

/** Starts the nodes of the cluster. Closing the backend closes the cluster's directory. */
export function createClusterBackend(options: PanelHostOptions, environment: Environment): PanelHost {
  const { cluster, platform, openTemporary } = environment;
  const { folder } = cluster;
  const info = appInfo(options, environment);
  const checkGoals: PanelHost['checkGoals'] = async (lesson, goals) => {
    const host = await openTemporary(lesson.nodes, lesson.sandbox || undefined);
    return host.started.then(() => host.checkGoals(lesson, goals)).finally(() => host.close());
  };
  const parts = createParts({ ...options, checkGoals }, cluster, platform, info);
  const started = parts.supervisor.startAll();
  if (!options.startsEmpty) {
    parts.lessons.clean(started);
    if (!options.sandbox) parts.experiment.clean(started);
  }
  void started.then(() => {
    cluster.onNote((text) => {
      parts.recorder.notice(text, null, { isNotable: true });
      options.printNote?.(text);
    });
    return parts.changes.announceMoved(cluster.moved());
  });
  const temporaries = new TemporaryClusters(openTemporary);
  const handlers = createHandlers(parts, info, options.sandbox, ({ nodes, sandbox }) =>
    temporaries.open(nodes, sandbox || undefined),
  );
  const windows = new Set<unknown>();
  let closing: Promise<void> | null = null;
  const closeAll = (): Promise<void> => {
    parts.losses.close(parts.recorder.view());
    const others = temporaries.close();
    return closeParts(parts, folder).finally(() => others);
  };
  return {
    info,
    started,
    processes: parts,
    observers: parts,
    async call(channel, argument) {
      if (closing !== null) throw new Error('Quorumlab is closing.');
      return answerCall(handlers, channel, argument);
    },
    madeMoves: () => parts.steps.moves?.madeSince(0) ?? [],
    checkGoals: (lesson, goals) => parts.lessons.checkGoals(lesson, goals, parts.steps.moves),
    rehearse: (lesson, tell, onFinding) => parts.lessons.rehearse(lesson, parts.steps.moves, tell, onFinding),
    tryOut: (lesson, tell) => parts.lessons.tryOut(lesson, parts.steps.moves, tell),
    onBatch: (listener) => {
      const unsubscribe = parts.recorder.subscribeWindow(listener);
      windows.add(listener);
      return () => {
        unsubscribe();
        windows.delete(listener);
        if (windows.size === 0) parts.demoLoad.forgetWindows();
      };
    },
    openTemporary: (nodes, how) => temporaries.open(nodes, how?.sandbox || undefined),
    close: () => {
      closing ??= closeAll();
      return closing;
    },
    killNow: () => {
      temporaries.killNow();
      parts.supervisor.killAll();
    },
  };
}

function appInfo(
  { version, host, runtime, isStandIn, isAutoplay, isSearchDisabled, sandbox }: PanelHostOptions,
  { cluster: { folder, isInMemory }, system }: Environment,
): AppInfo {
  return {
    name: 'Quorumlab',
    version,
    host,
    platform: system,
    runtime,
    dataDir: folder.path,
    ephemeral: folder.ephemeral,
    ...(isStandIn && { isStandIn }),
    ...(isAutoplay && { isAutoplay }),
    ...(sandbox && { isSandbox: true }),
    ...(isSearchDisabled && { isSearchDisabled }),
    ...(isInMemory && { isInMemory }),
    engine: folder.engine,
    attached: null,
  };
}
