// The rows of the result's Why?, in recordings and on production nodes in memory.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { sleep } from '../../../../../engine/client/timer.ts';
import { ExitCode } from '../../../../../engine/protocol/control/control.ts';
import { readTape } from '../../../../../src/analysis/recording/reader.ts';
import type { NodeProcess } from '../../../../../src/cluster/local/node-launcher.ts';
import { Playback } from '../../../../../src/playback/playback.ts';
import { replayStripOf } from '../../../../../src/renderer/features/results/strip-content.ts';
import { persistentMemoryCluster } from '../../../backend/memory-launches.ts';
import { host, leaderId, view, watch } from '../../../backend/watch-backend.ts';
import { whyOf } from '../../../window/texts.ts';
import { inVirtualTime } from '../../../window/virtual-time.ts';

/** Covers an election. */
const SETTLE_MS = 3000;

test.each([
  ['cut-off', /^n2 partitioned from n1 and n3/],
  ['beside-etcd', /^n2 was down .*killed by SIGKILL/],
])('the failover of the recording %s begins with its cause', (name, cause) => {
  const file = readFileSync(`src/renderer/public/recordings/${name}.tape.jsonl.gz`);
  const playback = new Playback(readTape(gunzipSync(file).toString()));
  const last = playback.viewAt(playback.to);
  const [first, second] = whyOf(last, replayStripOf(last, playback.to));
  expect(first).toMatch(cause);
  expect(second).toMatch(/^n3 elected leader/);
});

test.each([
  [ExitCode.dataLost, 'its data directory or log was deleted or replaced'],
  [ExitCode.programmerError, 'an assertion failed'],
])('the row of an exit with code %i has its cause', (code, cause) =>
  inVirtualTime(1, async () => {
    const { launch, launcher } = persistentMemoryCluster();
    const processes = new Map<number, NodeProcess>();
    const launchNode = launcher.launch;
    // A killed process seems to exit with the code.
    launcher.launch = ({ listener, ...request }) => {
      const onExit = (end) => listener.onExit({ ...end, code, signal: null });
      const process = launchNode({ ...request, listener: { ...listener, onExit } });
      processes.set(request.settings.nodeId, process);
      return process;
    };
    await watch(await launch());
    await sleep(SETTLE_MS);
    const follower = (leaderId() % 3) + 1;
    processes.get(follower).kill();
    await sleep(SETTLE_MS);
    const [row] = whyOf(view);
    await host.close();
    expect(row).toContain(`n${follower} is down: ${cause}`);
  }),
);
