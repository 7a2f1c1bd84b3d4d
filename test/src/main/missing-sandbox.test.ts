// Whether `npm start` can open the desktop window: Electron itself is asked, because a system may allow its sandbox to it alone.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { missingSandbox } from '../../../scripts/electron-runtime.mjs';

const distPath = mkdtempSync(join(tmpdir(), 'quorumlab-electron-'));

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(distPath, { recursive: true, force: true });
});

test.runIf(process.platform === 'linux')('the sandbox is missing when Electron says so', async () => {
  vi.spyOn(process, 'getuid').mockReturnValue(1000);
  const executable = join(distPath, 'electron');
  const remedyAfter = (said: string) => {
    writeFileSync(executable, `#!/bin/sh\necho '${said}'\n`, { mode: 0o755 });
    return missingSandbox({ executable, distPath, source: 'package' });
  };
  expect(await remedyAfter('v33.2.1')).toBeUndefined();
  const denied = '[1:FATAL:setuid_sandbox_host.cc(163)] The SUID sandbox helper binary was found, but';
  expect(await remedyAfter(denied)).toMatch(/\n {2}sudo chown root '.*' && sudo chmod 4755 '.*'$/);
  expect(await remedyAfter('[FATAL:zygote_host_impl_linux.cc] Check failed')).toContain('failed to start');
  const spaced = await missingSandbox({ executable, distPath: '/my files/electron' });
  expect(spaced).toContain('a path with a space');
});
