// Lost reports, unexplained exits and the app's own reads, on production nodes in memory, in virtual time.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { ExitCode, type NodeMessage } from '../../../../engine/protocol/control/control.ts';
import type { ProcessEnd } from '../../../../src/cluster/local/node-launcher.ts';
import { episodesIn } from '../../../../src/renderer/model/playback/feed-episodes.ts';
import { headlineOf } from '../../../../src/renderer/model/text/episodes.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { host, run, view, watch } from '../watch-backend.ts';

const SETTLE_MS = 3000;

interface Channel {
  dropsReports?: boolean;
  eventDelayMs?: number;
  exit(end?: Partial<ProcessEnd>): void;
}

function withChannels(work: (channels: Record<number, Channel>) => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    const { launch, launcher } = persistentMemoryCluster();
    const channels: Record<number, Channel> = {};
    const launchNode = launcher.launch;
    launcher.launch = ({ listener, ...request }) => {
      let ending: Partial<ProcessEnd> | undefined;
      const channel: Channel = {
        exit(end) {
          ending = end;
          node.kill();
        },
      };
      channels[request.settings.nodeId] = channel;
      const onMessage = (message: NodeMessage): void => {
        if (message.type === 'events' && channel.eventDelayMs)
          setTimeout(() => listener.onMessage(message), channel.eventDelayMs);
        else if (!channel.dropsReports) listener.onMessage(message);
      };
      const onExit = (end: ProcessEnd) => listener.onExit({ ...end, ...ending });
      const node = launchNode({ ...request, listener: { ...listener, onMessage, onExit } });
      return node;
    };
    await watch(await launch());
    for (const line of ['load stop', 'set a 1']) await run(line);
    await sleep(SETTLE_MS);
    await work(channels).finally(() => host.close());
  });
}

test.each(['next-sync-fails', 'torn-write'])(
  '%s was hit if its node exits without a reply or report',
  (name) =>
    withChannels(async (channels) => {
      await run('load 20');
      channels[1].dropsReports = true;
      await run(`fault n1 ${name}`);
      await sleep(SETTLE_MS);
      expect(view.faultResult?.faults.map(({ kind, awaits }) => [kind, awaits])).toEqual([
        ['disk', undefined],
      ]);
    }),
);

test.each([ExitCode.dataLost, ExitCode.diskFailed])(
  'exit code %i opens an incident after a healed disk fault',
  (code) =>
    withChannels(async (channels) => {
      for (const line of ['fault n1 sync-delay 100', 'set a 2', 'heal']) await run(line);
      await sleep(SETTLE_MS);
      channels[1].exit({ code, signal: null });
      await sleep(SETTLE_MS);
      expect(view.faultResult?.faults).toMatchObject([{ kind: 'exit', nodeId: 1, code }]);
    }),
);

test.each(['kill leader', 'pause leader', 'partition leader', 'kill follower,kill leader'])(
  'an idle cluster charts no reads after "%s"',
  (lines) =>
    withChannels(async () => {
      for (const line of [...lines.split(','), 'heal']) {
        await run(line);
        await sleep(SETTLE_MS);
      }
      expect(view.samples.map(({ readsPerSecond }) => readsPerSecond).filter(Boolean)).toEqual([]);
    }),
);

test.each([
  ['status', /^n1: fsync was set to fail with EIO, once$/],
  ['set a 2', /^n1: fsync was set to fail with EIO, once$/],
  ['heal', /^n1: fsync was set to fail with EIO, once\. Removed after 3\.00\ss$/],
])('Events describes a failing fsync after "%s", although the events arrive late', (line, expected) =>
  withChannels(async (channels) => {
    channels[1].eventDelayMs = 1500;
    for (const each of ['fault n1 next-sync-fails', line]) {
      await run(each);
      await sleep(SETTLE_MS);
    }
    expect(headlineOf(episodesIn(view.feed).find(({ kind }) => kind === 'fault')).text).toMatch(expected);
  }),
);

test('a failing fsync that has struck is not called removed when a heal ends another fault', () =>
  withChannels(async () => {
    await run('fault n2 sync-delay 200');
    for (const line of ['fault n1 next-sync-fails', 'set a 2', 'heal']) {
      await run(line);
      await sleep(SETTLE_MS);
    }
    const faults = episodesIn(view.feed).filter(({ kind }) => kind === 'fault');
    expect(faults.map((episode) => headlineOf(episode).text)).toEqual([
      expect.stringMatching(/^n2: fsync takes 200 ms longer\. Ended after/),
      'n1: fsync was set to fail with EIO, once',
    ]);
  }));

test.each([
  ['fill n1', /^n1: disk full \(write fails with ENOSPC\)$/],
  ['fault n1 sync-fails,set a 2', /^n1 is down: its disk failed$/],
  ['fault n1 sync-fails,fault n3 sync-fails,load 20', /^n1 and n3 are down: disk failed$/],
  ['fault n1 sync-fails,fault n3 sync-fails,load 20,heal', /^n1 and n3 were down .*: disk failed$/],
])('Events describes the disks after "%s"', (lines, expected) =>
  withChannels(async () => {
    for (const line of lines.split(',')) {
      await run(line);
      await sleep(SETTLE_MS);
    }
    const rows = episodesIn(view.feed).map((episode) => headlineOf(episode).text);
    expect(rows).toContainEqual(expect.stringMatching(expected));
  }),
);

test('a rejected kill adds no result', () =>
  withChannels(async () => {
    await run('stop n1');
    expect(await host.call('console:execute', { line: 'kill n1' })).toMatchObject({ ok: false });
    await sleep(SETTLE_MS);
    expect(view.results).toMatchObject([{ faults: [{ kind: 'stop' }] }]);
  }));
