import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.ts';

test('a fatal V8 error in a node is reported by its exit, and throws nothing in the main process', async () => {
  const child = new EventEmitter();
  vi.doMock('electron', () => ({ utilityProcess: { fork: () => child } }));
  onTestFinished(() => vi.doUnmock('electron'));
  const { createUtilityLauncher } = await import('../../../src/main/utility-launcher.ts');
  const onExit = vi.fn();
  createUtilityLauncher({ entryPath: 'node.js' }).launch({
    settings: { nodeId: 1 },
    logPath: join(temporaryDirectory(), 'n1.log'),
    listener: { onExit },
  });
  child.emit('error', 'FatalError', 'location', 'report');
  child.emit('exit', 134);
  await expect.poll(() => onExit.mock.calls).toMatchObject([[{ code: null, signal: 'SIGABRT' }]]);
});
