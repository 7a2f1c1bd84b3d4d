import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { messageKey } from '../../../../engine/protocol/control/recorded-message.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { settingsOf } from '../../../../src/cluster/local/node-settings.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';

test('on a slow device, no message is reported as received before it was sent', async () => {
  const times = { sent: new Map<string, number>(), received: new Map<string, number>() };
  await inVirtualTime(1, async () => {
    const { now } = performance;
    let busyMs = 0;
    performance.now = () => now() + busyMs;
    const epochMs = Date.now();
    Date.now = () => epochMs + performance.now();
    const { launcher, folder, ports } = openMemoryCluster({ nodes: 3, isSandbox: false, seed: 1 });
    folder.recordNode(...folder.nodes.map((node, position) => ({ ...node, ...ports[position] })));
    for (const { nodeId } of ports) {
      const onMessage = (report) => {
        // Handling one report delays the reports that wait behind it.
        busyMs += 5;
        for (const end of (report.events ?? []).flatMap(({ event }) => event.messages ?? [])) {
          const key = messageKey(nodeId, end);
          if (!times[end.direction].has(key)) times[end.direction].set(key, end.at);
        }
      };
      const listener = { onMessage, onSpawned() {}, onLine() {}, onExit() {} };
      launcher.launch({ settings: settingsOf(folder, nodeId), listener });
    }
    await sleep(1000);
    await folder.close();
  });
  expect(times.received.size).toBeGreaterThan(10);
  expect([...times.received].filter(([key, at]) => at < (times.sent.get(key) ?? at))).toEqual([]);
});
