// A FIFO that is not read stands for a paused terminal: a non-blocking write to either fails with EAGAIN.
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TerminalQueue } from '../../../../src/cli/common/terminal-queue.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

const LINES = Array.from({ length: 2000 }, (_, at) => `${`${at} é`.padEnd(998, '.')}\n`);

function overflow() {
  vi.useFakeTimers();
  const path = join(temporaryDirectory(), 'terminal');
  execFileSync('mkfifo', [path]);
  const descriptor = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => {
    vi.useRealTimers();
    closeSync(descriptor);
  });
  const shown: Uint8Array[] = [];
  const terminal = { descriptor, stream: { write: (bytes: Uint8Array) => shown.push(bytes) } };
  const queue = new TerminalQueue();
  for (const line of LINES) queue.write(terminal, line);
  // This text would fit, but must not overtake the dropped lines.
  queue.write(terminal, 'a\nb\n');
  const read = (): number => {
    const bytes = Buffer.alloc(2 ** 21);
    const length = readSync(descriptor, bytes);
    shown.push(bytes.subarray(0, length));
    return length;
  };
  const keptLines = Math.floor((read() + 2 ** 20) / 1000);
  const notice = `the terminal did not accept output; lines dropped: ${LINES.length + 2 - keptLines}\n`;
  const expected = LINES.slice(0, keptLines).join('') + notice;
  return { queue, terminal, read, expected, text: () => Buffer.concat(shown).toString() };
}

test('1 MiB is kept in order, followed by the number of dropped lines and by later output', () => {
  const { queue, terminal, read, expected, text } = overflow();
  while (vi.getTimerCount() > 0) {
    vi.runOnlyPendingTimers();
    read();
  }
  queue.write(terminal, 'later\n');
  read();
  expect(text()).toBe(`${expected}later\n`);
});

test('the exit writes the queued output and the number of dropped lines', () => {
  const { queue, expected, text } = overflow();
  queue.drain();
  expect(text()).toBe(expected);
});

test('a fatal message follows the number of dropped lines, although the queue is full', () => {
  const { queue, terminal, expected, text } = overflow();
  const message = `${'cannot write the log'.padEnd(2000, '.')}\n`;
  queue.write(terminal, message, true);
  queue.drain();
  expect(text()).toBe(expected + message);
});
