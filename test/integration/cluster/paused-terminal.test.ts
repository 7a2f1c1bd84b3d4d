// `serve` in a pseudo-terminal of util-linux's `script`.
import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { DEADLINE_MS, isAlive, program } from './harness.ts';
import { CliProcess } from './run-cli.ts';
import { serveFixture, until } from './serve-fixture.ts';

test.runIf(process.platform === 'linux')(
  'a node forms a majority while its terminal is paused, and prints its output afterwards',
  async () => {
    const { cwd, client, peer, serve } = await serveFixture();
    const peers = [1, 2].map((id) => `${id}=${peer(id)}/${client(id)}`).join();
    const line = `echo "pid $$"; exec "$NODE" "$CLI" serve --id 1 --data-dir n1 --new-cluster --config settings.json --peers ${peers}`;
    const env = { ...process.env, SHELL: '/bin/sh', NODE: process.execPath, CLI: await program('cli.js') };
    const child = spawn('script', ['-qefc', line, '/dev/null'], { cwd, env });
    const terminal = new CliProcess(child);
    const pid = () => Number(/pid (\d+)/.exec(terminal.stdout)?.[1]);
    onTestFinished(() => {
      if (isAlive(pid())) process.kill(pid(), 'SIGKILL');
      child.kill('SIGKILL');
    });
    await until(() => expect(terminal.stdout).toContain(' is up'));
    child.stdin.write('\x13');

    await serve(2, [1, 2], ['--new-cluster']);
    const writer = createClient({ addresses: [client(1), client(2)], deadlineMs: DEADLINE_MS });
    await writer.set('a', '1').finally(() => writer.close());
    expect(terminal.stdout).not.toContain('leader');

    process.kill(pid(), 'SIGTERM');
    await until(() => expect(fetch(`http://${client(1)}/livez`)).rejects.toThrow());
    child.stdin.write('\x11');
    expect(await terminal.exited()).toMatchObject({ code: 0 });
    expect(terminal.stdout).toMatch(/leader[\s\S]*stopping/);
  },
);
