// The app's backend and `cluster` with QUORUMLAB_PASSWORD and QUORUMLAB_PEER_SECRET.
import { execFileSync } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { createPanelHost } from '../../../src/backend/local-backend.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { allUp, host, leaderId, view, watch } from '../../src/backend/watch-backend.ts';
import { program } from './harness.ts';
import { runHere } from './run-here.ts';

const secrets = { password: 'the client password', peerSecret: 'the secret of the peers' };

test('the nodes require the password, the window works with it, and no secret is exposed', async () => {
  await watch(
    await createPanelHost({
      lessonsDir: 'lessons',
      launcher: createChildProcessLauncher({ entryPath: await program('engine-node.js') }),
      secrets,
      dataDir: null,
      host: 'browser',
      version: '0.0.0',
      runtime: 'test',
      ports: 'any',
    }),
  );
  onTestFinished(() => host.close());
  await allUp();
  const reply = async (line: string) =>
    (await host.call('console:execute', { line, confirmed: true })).lines.map(({ text }) => text).join();
  expect(await reply('set k v')).toBe('OK');
  // This command uses the node's Redis API.
  await reply('COPY k copy');
  expect(await reply('get copy')).toBe('"v"');

  const get = ['get', 'k', '-e', view.nodes.map(({ process }) => process.clientAddress).join()];
  expect((await runHere(get)).stderr).toContain('the nodes require a password');
  expect((await runHere(get, { env: { QUORUMLAB_PASSWORD: secrets.password } })).stdout).toBe('v\n');

  const pids = view.nodes.map(({ process }) => process.pid).join();
  const visible = execFileSync('ps', ['-ww', '-o', 'args', '-p', pids]) + JSON.stringify(view);
  expect(visible).toContain('--config');
  for (const secret of Object.values(secrets)) expect(visible).not.toContain(secret);

  await reply('step on');
  expect(await reply(`at n${leaderId()} set k w`)).toContain('Pending');
});

test.each([
  [['--engine', 'etcd'], { QUORUMLAB_PASSWORD: 'p' }, 'a local etcd cluster cannot use QUORUMLAB_PASSWORD'],
  [[], { QUORUMLAB_PEER_SECRET: 'short' }, 'Correct QUORUMLAB_PEER_SECRET'],
  [[], { QUORUMLAB_ALTERNATE_PASSWORD: 'p' }, 'requires its main secret'],
])('cluster %j does not start with %j', async (flags, env, reason) => {
  expect(await runHere(['cluster', '--ephemeral', ...flags], { env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(reason),
  });
});
