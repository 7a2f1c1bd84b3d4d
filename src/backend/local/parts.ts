// Assembles the three layers of the local backend, and resets and closes their parts.

import { sleep } from '../../../engine/client/timer.ts';
import type { ClusterFolder, ClusterHost } from '../../cluster/local/cluster-host.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { AppInfo } from '../../shared/contract.ts';
import { type ActionParts, createActionParts } from './action-parts.ts';
import { createObserverParts, type ObserverParts } from './observer-parts.ts';
import type { PanelHostOptions } from './options.ts';
import type { BackendPlatform } from './platform.ts';
import { createProcessParts, type ProcessParts } from './process-parts.ts';

const LESSON_ENDS_MS_MAX = 2_000;

export interface Parts extends ProcessParts, ObserverParts, ActionParts {}

/** What a part does during a reset. */
interface ResetSteps {
  /** Runs while the old nodes are still up. */
  before?: (parts: Parts) => void;
  /** Runs after the old nodes have exited and before the new ones start. */
  between?: (parts: Parts, clusterId: string) => void;
  /** Runs when the new nodes have started, or the reset has failed. */
  after?: (parts: Parts) => void;
}

/**
 * The type requires an entry for every part, so a new part cannot be left out. Steps run in this order. An empty entry
 * means that the part holds no state of the cluster, or that it performs the reset.
 */
const RESET: Record<keyof Parts, ResetSteps> = {
  workload: { before: ({ workload }) => workload.abandon() },
  demoLoad: {
    before: ({ demoLoad }) => demoLoad.setPaused('reset', true),
    after: ({ demoLoad }) => demoLoad.setPaused('reset', false),
  },
  experiment: { before: ({ experiment }) => experiment.abandon() },
  // The death of the old leader must not count as a failover.
  faults: { before: ({ faults }) => faults.forget(), between: ({ faults }) => faults.forget() },
  lessons: { before: ({ lessons, steps }) => void (steps.isResettingSandbox || lessons.abandon()) },
  outsiders: { between: ({ outsiders }) => outsiders.forget() },
  clients: { between: ({ clients }) => clients.renew() },
  disks: { between: ({ disks }) => disks.reset() },
  judge: { between: ({ judge }) => judge.forget() },
  steps: { between: ({ steps }) => steps.forget() },
  changes: { between: ({ changes }) => changes.forget() },
  writes: { between: ({ writes }) => writes?.clear() },
  requests: { between: ({ requests }) => requests.clear() },
  recorder: {
    between: ({ recorder, steps }, clusterId) => {
      const { lesson } = recorder.view();
      const keepsLesson = steps.isResettingSandbox && lesson !== null;
      recorder.add({
        type: 'cluster',
        clusterId,
        at: wallClockMs(),
        ...(keepsLesson && { keepsRecording: true }),
      });
      if (keepsLesson) recorder.add({ type: 'lesson', lesson });
    },
  },
  // A lesson that survives the reset keeps its recording.
  tape: { between: ({ tape, recorder }) => void (recorder.view().lesson === null && tape.clear()) },
  typed: { after: ({ typed }) => typed.forget() },
  events: {},
  losses: {},
  concealment: { before: ({ concealment }) => concealment.end() },
  supervisor: {},
  panelConsole: {},
  keys: { between: ({ keys }) => keys.reset() },
  transfers: {},
  watches: {},
};

export function createParts(
  options: PanelHostOptions,
  cluster: ClusterHost,
  platform: BackendPlatform,
  info: AppInfo,
): Parts {
  const processes = createProcessParts(options, cluster);
  const lower = { ...processes, ...createObserverParts(options, cluster.folder, processes, platform) };
  const actions = createActionParts({
    ...lower,
    options,
    cluster,
    platform,
    info,
    reset: (keep) => resetParts(parts, keep),
  });
  const parts: Parts = { ...lower, ...actions };
  // A lesson may teach the timeout, and in memory the seed must decide the election.
  const alwaysKeeps = cluster.isInMemory || options.isStandIn || options.keepsFirstTimeout;
  parts.supervisor.keepsFirstTimeout = () => alwaysKeeps || parts.recorder.view().lesson?.ended === null;
  parts.events.on('cluster', (clusterId) => {
    for (const steps of Object.values(RESET)) steps.between?.(parts, clusterId);
  });
  return parts;
}

/** Deletes all data and starts a new cluster. If the reset is rejected, work in progress continues. */
async function resetParts(parts: Parts, keep = false): Promise<string | null> {
  parts.supervisor.mustNotReset();
  for (const steps of Object.values(RESET)) steps.before?.(parts);
  try {
    return await parts.steps.duringReset(() => parts.supervisor.reset({ keep }));
  } finally {
    for (const steps of Object.values(RESET)) steps.after?.(parts);
  }
}

export async function closeParts(parts: Parts, folder: ClusterFolder): Promise<void> {
  parts.steps.close();
  parts.workload.stop();
  parts.demoLoad.setPaused('closing', true);
  parts.experiment.abandon();
  parts.faults.close();
  parts.disks.close();
  const lessonEnds = parts.lessons.abandon();
  parts.changes.close();
  parts.outsiders.close();
  parts.clients.close();
  parts.keys.reset();
  parts.judge.close();
  // It removes its keys, unless nobody leads.
  await Promise.race([lessonEnds, sleep(LESSON_ENDS_MS_MAX, { ref: false })]);
  await parts.supervisor.stopAll();
  parts.recorder.close();
  parts.concealment.close();
  await parts.tape.close();
  await folder.close();
}
