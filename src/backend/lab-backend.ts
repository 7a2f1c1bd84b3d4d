// The host of a window that shows a user's own Maelstrom programs. The command that starts them is fixed by the caller:
// no call from the window can supply or change it.
import { rmSync } from 'node:fs';
import type { MaelstromCluster } from '../../engine/lab/maelstrom/cluster.ts';
import { makeEphemeralFolder } from '../../engine/node/disk/ephemeral-folder.ts';
import type { AppInfo, CallChannel } from '../shared/contract.ts';
import { answerCall, type CallHandlers, type WindowHost } from './backend.ts';
import { refusalOf } from './lab/lab-commands.ts';
import { executeLabLine, healAll, type LabParts } from './lab/lab-console.ts';
import { LabHolds } from './lab/lab-holds.ts';
import { LabLinks } from './lab/lab-links.ts';
import { LabLoad } from './lab/lab-load.ts';
import { LabObserver } from './lab/lab-observer.ts';

const UNAVAILABLE = 'This action needs Quorumlab nodes. Run "quorumlab panel" to use it.';

export interface LabHostOptions {
  program: Pick<AppInfo, 'host' | 'version' | 'runtime'>;
  lab: NonNullable<AppInfo['lab']>;
}

/** Call this before the cluster starts, so that the host receives every line. Closing the host closes the cluster. */
export function createLabHost(cluster: MaelstromCluster, { program, lab }: LabHostOptions): WindowHost {
  const directory = makeEphemeralFolder();
  const observer = new LabObserver(cluster, directory);
  const { recorder } = observer;
  const parts: LabParts = {
    cluster,
    links: new LabLinks(cluster),
    holds: new LabHolds(cluster, recorder),
    load: new LabLoad(cluster, recorder),
    view: () => recorder.view(),
  };
  const info: AppInfo = {
    name: 'Quorumlab',
    ...program,
    platform: process.platform,
    dataDir: cluster.directory,
    ephemeral: false,
    lab,
    can: ['processes', 'links', 'loss', 'messages', 'steps'],
    attached: null,
  };
  const handlers = createHandlers(parts, observer, { ...info, lab });
  const removeTimeline = (): void => rmSync(directory, { recursive: true, force: true });
  let closing: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    parts.load.close();
    await observer.close();
    removeTimeline();
    await cluster.close();
  };
  return {
    info,
    async call(channel, argument) {
      if (closing !== null) throw new Error('Quorumlab is closing.');
      return answerCall(handlers, channel, argument, UNAVAILABLE);
    },
    onBatch: (listener) => recorder.subscribeWindow(listener),
    close: () => {
      closing ??= close();
      return closing;
    },
    killNow: () => {
      cluster.killNow();
      removeTimeline();
    },
  };
}

function createHandlers(
  parts: LabParts,
  { recorder, timeline }: LabObserver,
  info: AppInfo & Pick<LabHostOptions, 'lab'>,
): Partial<CallHandlers<CallChannel>> {
  const { cluster, links, holds, load, view } = parts;
  const shown = async (work: unknown): Promise<undefined> => {
    await work;
    recorder.flush();
  };
  return {
    'app:info': () => info,
    'cluster:view': view,
    'cluster:heal': () => shown(healAll(parts)),
    'cluster:partition': ({ groups }) => shown(links.partition(groups)),
    'cluster:reset': () => Promise.reject(new Error(refusalOf('reset'))),
    'node:kill': ({ nodeId }) => shown(cluster.kill(nodeId)),
    'node:pause': ({ nodeId }) => shown(cluster.pause(nodeId)),
    'node:resume': ({ nodeId }) => shown(cluster.resume(nodeId)),
    'node:restart': ({ nodeId }) => shown(cluster.restart(nodeId)),
    'fault:applyLink': ({ nodeId, fault }) => shown(links.apply(nodeId, fault)),
    'fault:remove': ({ nodeId, faultId }) => shown(links.remove(nodeId, faultId)),
    'step:perform': (command) => shown(holds.perform(command)),
    'console:execute': ({ line }) => executeLabLine(parts, line),
    'workload:start': ({ ratePerSecond }) => shown(load.start(ratePerSecond)),
    'workload:demo': () => shown(load.start(info.lab.ratePerSecond)),
    'workload:stop': () => shown(load.stop()),
    'window:visible': () => undefined,
    'tape:outline': () => timeline.outline(),
    'tape:chunk': ({ at }) => {
      recorder.flush();
      return timeline.chunk(at);
    },
  };
}
