// The result after a reset or wipe that could not delete a file, on real nodes.
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createPanelHost } from '../../../src/backend/local-backend.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { program } from './harness.ts';

test.each(['reset', 'wipe n2'])(
  'the result offers to repeat a failed %s, also after a relaunch',
  async (line) => {
    const dataDir = temporaryDirectory();
    const launcher = createChildProcessLauncher({ entryPath: await program('engine-node.js') });
    const launch = async () => {
      const options = { launcher, dataDir, ports: 'any', lessonsDir: 'lessons', host: 'browser' };
      const launched = await createPanelHost({ ...options, version: '0.0.0', runtime: 'test' });
      await launched.started;
      return launched;
    };
    let backend = await launch();
    onTestFinished(() => backend.close());
    const strip = async () => stripOf(await backend.call('cluster:view', undefined));
    const failure = {
      headline: `The command “${line}” could not delete all data.`,
      remedies: [{ label: `Repeat ${line}` }],
    };

    const { unlinkSync } = fs;
    const unlink = vi.spyOn(fs, 'unlinkSync').mockImplementation((path) => {
      if (path === join(dataDir, 'n2', 'node.json')) throw Object.assign(new Error(), { code: 'EPERM' });
      unlinkSync(path);
    });
    const reply = await backend.call('console:execute', { line, confirmed: true });
    unlink.mockRestore();
    expect(reply.ok).toBe(false);
    expect(await strip()).toMatchObject(failure);

    await backend.close();
    backend = await launch();
    expect(await strip()).toMatchObject(failure);
    const [{ command }] = (await strip()).remedies;
    expect(await backend.call('command', { command, confirmed: true })).toMatchObject({ ok: true });
    expect((await strip()).headline).not.toContain('could not delete');
  },
);
