// The host of a window that shows a user's own Maelstrom programs. The command that starts them is fixed by the caller:
// no call from the window can supply or change it.

import { makeEphemeralFolder } from '../../../../engine/node/disk/ephemeral-folder.ts';
import { removeTree } from '../../../../engine/node/disk/remove-path.ts';
import { answerCall, type CallHandlers, type WindowHost } from '../../../backend/backend.ts';
import { interceptCommand } from '../../../backend/console/intercept-command.ts';
import { commandHandlers, replyTo } from '../../../backend/console/replies.ts';
import type { AppInfo, CallChannel } from '../../../shared/contract.ts';
import { modeOf } from '../../../shared/mode.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import { type LabParts, performInLab } from './lab-console.ts';
import { LabHolds } from './lab-holds.ts';
import { LabLinks } from './lab-links.ts';
import { LabLoad } from './lab-load.ts';
import { LabObserver } from './lab-observer.ts';
import { describeLab, type LabSettings, NEEDS_QUORUMLAB } from './lab-profile.ts';

export interface LabHostOptions {
  program: Pick<AppInfo, 'host' | 'version' | 'runtime'>;
  lab: LabSettings;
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
    demoRate: lab.ratePerSecond,
    view: () => recorder.view(),
  };
  const info: AppInfo = {
    name: 'Quorumlab',
    ...program,
    platform: process.platform,
    dataDir: cluster.directory,
    ephemeral: false,
    addon: describeLab(lab),
    attached: null,
  };
  const handlers = createHandlers(parts, observer, info);
  const removeTimeline = (): void => removeTree(directory);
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
      return answerCall(handlers, channel, argument, NEEDS_QUORUMLAB);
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
  info: AppInfo,
): Partial<CallHandlers<CallChannel>> {
  return {
    'app:info': () => info,
    'cluster:view': parts.view,
    ...commandHandlers(
      async (command, source) =>
        interceptCommand(command, source, info, parts.view()) ??
        replyTo(command, modeOf(info, null), () => performInLab(parts, command)).finally(() =>
          recorder.flush(),
        ),
    ),
    'window:visible': () => undefined,
    'tape:outline': () => timeline.outline(),
    'tape:chunk': ({ at }) => {
      recorder.flush();
      return timeline.chunk(at);
    },
  };
}
