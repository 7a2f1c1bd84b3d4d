// The result of an etcd leader's graceful shutdown, which a signal to the PID on its card starts.
import { expect, onTestFinished, test } from 'vitest';
import { createPanelHost } from '../../../src/backend/local-backend.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { allUp, host, leaderId, node, run, view, watch } from '../../src/backend/watch-backend.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { program } from '../cluster/harness.ts';

test.each(['SIGTERM', 'SIGINT'])('the result of %s includes the transfer of leadership', async (signal) => {
  await watch(
    await createPanelHost({
      lessonsDir: 'lessons',
      launcher: createChildProcessLauncher({ entryPath: await program('engine-node.js') }),
      engine: 'etcd',
      dataDir: null,
      host: 'browser',
      version: '0.0.0',
      runtime: 'test',
    }),
  );
  onTestFinished(() => host.close());
  await allUp();
  await run('set color blue');
  const leader = leaderId();

  process.kill(node(leader).status.process.pid, signal);
  await waitUntil('the exit has a result', () => view.faultResult?.faults[0].kind === 'exit');
  await waitUntil('another member leads', () => ![0, leader].includes(leaderId()));
  await waitUntil('the failover has ended without a write', () => view.failovers[0]?.toLeader > 0);
  const election = view.feed.findLast(({ event }) => event?.type === 'leaderElected');
  expect(view.failovers).toMatchObject([{ fromLeader: leader, toLeader: election.nodeId }]);
  expect(view.failovers[0].firstAcknowledgedAt).toBeGreaterThanOrEqual(election.at);
  await run('set color red');
  expect(stripOf(view).headline).toBe(`Leader n${leader} exited with code 0. n${leaderId()} took over.`);
  const shutdowns = view.feed.filter(({ event }) => event?.type === 'stopping');
  expect(shutdowns).toMatchObject([{ nodeId: leader, event: { reason: signal } }]);
  expect(view.faultResult.startedAt).toBe(shutdowns[0].at);
});
