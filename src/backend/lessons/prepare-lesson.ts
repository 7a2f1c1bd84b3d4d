// Waits until the cluster is ready for a lesson's first step: all nodes are up, and the lesson's client is writing.

import type { Timer } from '../../../engine/client/timer.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import type { LessonCluster, LessonReader } from '../../shared/lessons/run-lesson.ts';
import type { WriteChecker } from '../clients/write-checker.ts';

const LEADER_WITHIN_MS = 30_000;
const FIRST_WRITE_WITHIN_MS = 5_000;
/** After this time, a reader is offered Retry and Skip. */
const STALL_AFTER_MS = 10_000;
const RETRY_MS = 200;

interface Preparation {
  cluster: LessonCluster;
  /** Null if the lesson has no background writer. */
  writeChecker: WriteChecker | null;
  reader: LessonReader | undefined;
  /** Aborts when the lesson has ended. */
  signal: AbortSignal;
}

/** Without a reader, rejects after a time limit. If a reader skips, the preparation continues in the background. */
export async function prepareLesson(preparation: Preparation): Promise<void> {
  const { cluster, reader } = preparation;
  const ready = startWriting(preparation);
  if (reader === undefined) return ready;
  for (;;) {
    let timer: Timer | undefined;
    const stalled = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, STALL_AFTER_MS * cluster.pace());
    });
    const choice = stalled.then(() => reader.choose({ kind: 'start' }));
    const result = await Promise.race([ready, choice]).finally(() => {
      clearTimeout(timer);
      reader.withdraw();
    });
    if (result !== 'retry') return;
  }
}

/** Waits until every node of a sandbox has reported its state. A sandbox starts without a leader. */
export async function awaitSandbox(cluster: LessonCluster): Promise<void> {
  const endsAt = cluster.now() + LEADER_WITHIN_MS;
  while (!areAllUp(cluster)) {
    if (cluster.now() > endsAt) throw new Error('The lesson cannot start: a node of the sandbox is down.');
    await cluster.wait(10);
  }
}

function areAllUp(cluster: LessonCluster): boolean {
  return cluster.view().nodes.every(({ process, status }) => process.state === 'running' && status !== null);
}

async function startWriting({ cluster, writeChecker, reader, signal }: Preparation): Promise<void> {
  const waitUntil = async (isTrue: () => boolean, limitMs: number, error: string): Promise<void> => {
    const endsAt = cluster.now() + limitMs * cluster.pace();
    while (!isTrue()) {
      if (reader === undefined && cluster.now() > endsAt) throw new Error(error);
      await cluster.wait(10);
    }
  };
  const isUp = (): boolean => leaderOf(cluster.view()) !== null && areAllUp(cluster);
  await waitUntil(isUp, LEADER_WITHIN_MS, 'The lesson cannot start: a node is down, or there is no leader.');
  if (writeChecker === null) return;
  for (;;) {
    try {
      await writeChecker.removeKeys();
      break;
    } catch (error) {
      if (reader === undefined) throw error;
      await cluster.wait(RETRY_MS);
    }
  }
  signal.throwIfAborted();
  writeChecker.start();
  await waitUntil(
    () => writeChecker.lastAcknowledged !== null,
    FIRST_WRITE_WITHIN_MS,
    'The lesson cannot start: the cluster does not accept writes.',
  );
}
