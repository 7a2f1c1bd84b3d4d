import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import { MemberForwarder } from '../../../../engine/server/json-lines/member-forwarder.ts';

function forwardOne() {
  const written: string[] = [];
  const replies: unknown[] = [];
  const timers: (() => void)[] = [];
  const socket = Object.assign(new EventEmitter(), {
    write: (line: string) => written.push(line),
    destroy: () => socket.emit('close'),
  });
  const after = (_ms: number, run: () => void) => {
    timers.push(run);
    return () => {};
  };
  const options = { clock: { after }, dial: () => socket, password: null, requestTimeoutMs: 100 };
  const connection = { reply: (_slot: number, line: string) => replies.push(JSON.parse(line)) };
  new MemberForwarder(options as never).forward('change\n', 'leader:1', { id: 7, slot: 0, connection });
  return { socket, written, replies, timers };
}

test('a failure before the change is sent is definite', () => {
  const { socket, written, replies } = forwardOne();
  socket.emit('error');
  expect(written).not.toContain('change\n');
  expect(replies).toMatchObject([{ id: 7, code: 'UNAVAILABLE' }]);
});

test('a timeout after the change is sent has an unknown outcome', () => {
  const { socket, written, replies, timers } = forwardOne();
  socket.emit('data', Buffer.from('{"status":"ok"}\n'));
  expect(written).toContain('change\n');
  for (const run of timers) run();
  expect(replies).toMatchObject([{ id: 7, code: 'TIMEOUT', outcome: 'unknown' }]);
});
