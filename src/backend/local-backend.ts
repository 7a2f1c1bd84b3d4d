import type { ClusterFolder } from '../../engine/cluster/local/cluster-folder.ts';
import { PROFILES } from '../../engine/protocol/control/engine-profile.ts';
import { abilitiesOf } from '../shared/abilities.ts';
import type { AppInfo } from '../shared/contract.ts';
import { answerCall, type WindowHost } from './backend.ts';
import { openCluster } from './cluster/open-cluster.ts';
import type { LessonRunner } from './lessons/lesson-runner.ts';

import { createHandlers } from './local/handlers.ts';
import type { PanelHostOptions } from './local/options.ts';
import { closeParts, createParts } from './local/parts.ts';
import { callInStepMode } from './steps/step-calls.ts';
import { TemporaryClusters } from './temporary-clusters.ts';

export interface PanelHost extends WindowHost {
  /** Resolves when every node serves or has failed. */
  readonly started: Promise<void>;
  /** Runs a lesson without a reader. */
  rehearse: LessonRunner['rehearse'];
}

/** Starts the cluster. Rejects when the folder is in use or unusable. */
export async function createPanelHost(options: PanelHostOptions): Promise<PanelHost> {
  const cluster = await openCluster(options);
  const { folder } = cluster;
  const parts = createParts(options, cluster);
  const info = appInfo(options, folder);
  const started = parts.supervisor.startAll();
  parts.lessons.clean(started);
  if (!options.sandbox) parts.experiment.clean(started);
  void started.then(() => {
    for (const text of cluster.notes()) parts.recorder.notice(text, null);
    return parts.changes.announceMoved(cluster.moved());
  });
  const handlers = createHandlers(parts, info);
  const temporaries = new TemporaryClusters((nodes, sandbox) =>
    createPanelHost({
      ...options,
      nodes,
      engine: sandbox ? 'quorumlab' : folder.engine,
      sandbox: sandbox || undefined,
      dataDir: null,
      ports: 'any',
      isStandIn: true,
    }),
  );
  const windows = new Set<unknown>();
  let closing: Promise<void> | null = null;
  const closeAll = (): Promise<void> => {
    const others = temporaries.close();
    return closeParts(parts, folder).finally(() => others);
  };
  return {
    info,
    started,
    async call(channel, argument) {
      if (closing !== null) throw new Error('Quorumlab is closing.');
      return callInStepMode(parts.steps, channel, () => answerCall(handlers, channel, argument));
    },
    rehearse: (lesson, tell) => parts.lessons.rehearse(lesson, tell),
    onBatch: (listener) => {
      const unsubscribe = parts.recorder.subscribeWindow(listener);
      windows.add(listener);
      return () => {
        unsubscribe();
        windows.delete(listener);
        if (windows.size === 0) parts.demoLoad.forgetWindows();
      };
    },
    openTemporary: (nodes, how) => temporaries.open(nodes, how?.sandbox === true),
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
  { version, host, runtime, isStandIn, sandbox }: PanelHostOptions,
  folder: ClusterFolder,
): AppInfo {
  return {
    name: 'Quorumlab',
    version,
    host,
    platform: process.platform,
    runtime,
    dataDir: folder.path,
    ephemeral: folder.ephemeral,
    ...(isStandIn && { isStandIn }),
    ...(sandbox && { isSandbox: true }),
    can: abilitiesOf(PROFILES[folder.engine]).filter((ability) => !sandbox || ability !== 'members'),
    attached: null,
  };
}
