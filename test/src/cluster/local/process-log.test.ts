// What a node prints is kept, where that can be done.
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { logProcess } from '../../../../src/cluster/local/process-log.ts';

test('where a file stands in the place of its folder, the process is listened to all the same', async () => {
  const error = new PassThrough();
  const heard = new Promise((resolve) => {
    const log = logProcess(`${import.meta.filename}/n1.log`, { out: null, error }, (line) => {
      log.close();
      resolve(line);
    });
  });
  error.write('the port is taken\n');
  expect(await heard).toBe('the port is taken');
});

test('output that arrives after the exit is read, even if the listeners were removed', async () => {
  const error = new PassThrough();
  const log = logProcess(`${import.meta.filename}/n1.log`, { out: null, error }, () => {});
  const drained = log.drain();
  error.removeAllListeners();
  setImmediate(() => error.end('power cut\n'));
  await drained;
  log.close();
  expect(log.tail()).toBe('power cut');
});
