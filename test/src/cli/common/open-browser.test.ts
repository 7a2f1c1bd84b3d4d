import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openBrowser } from '../../../../src/cli/common/open-browser.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

test('the browser does not inherit ELECTRON_RUN_AS_NODE', async () => {
  const bin = temporaryDirectory();
  const script = `#!/bin/sh\necho "$1 [$ELECTRON_RUN_AS_NODE] $DISPLAY" > "${bin}/seen"`;
  for (const name of ['xdg-open', 'open']) writeFileSync(join(bin, name), script, { mode: 0o755 });
  const { isTTY } = process.stdout;
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('PATH', bin).stubEnv('DISPLAY', 'none').stubEnv('ELECTRON_RUN_AS_NODE', '1');
  process.stdout.isTTY = true;
  openBrowser('address');
  process.stdout.isTTY = isTTY;
  await expect.poll(() => readFileSync(join(bin, 'seen'), 'utf8')).toBe('address [] none\n');
});
