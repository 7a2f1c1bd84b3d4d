// The order of the system calls that make the app's markers durable.
import fs from 'node:fs';
import { expect, test, vi } from 'vitest';
import { nodePlatform } from '../../../../src/backend/local/node-platform.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

test.each(['demoMarker', 'lossMarker'] as const)('%s fsyncs each change, and nothing else', (name) => {
  const marker = nodePlatform(temporaryDirectory(), 'lessons')[name];
  const fsyncs: object[] = [];
  vi.spyOn(fs, 'fsyncSync').mockImplementation((fd) => {
    const stats = fs.fstatSync(fd);
    fsyncs.push({ target: stats.isDirectory() ? 'directory' : `${stats.size} bytes`, stored: marker.read() });
  });
  for (const text of [null, 'on', 'on', 'cleaning', null, null]) marker.write(text);
  expect(fsyncs).toEqual([
    { target: '2 bytes', stored: null },
    { target: 'directory', stored: 'on' },
    { target: '8 bytes', stored: 'on' },
    { target: 'directory', stored: 'cleaning' },
    { target: 'directory', stored: null },
  ]);
});
