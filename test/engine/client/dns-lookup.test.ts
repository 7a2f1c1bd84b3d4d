// Host names whose lookup hangs, as those of stopped containers do.
import type { LookupAddress } from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { createLookup, lookup, PATIENCE_MS } from '../../../engine/client/dns-lookup.ts';

const at = (address: string): LookupAddress[] => [{ address, family: 4 }];
const failure = (code: string) => Object.assign(new Error(code), { code });

/** A resolver that answers when the test says so. */
function resolver() {
  vi.useFakeTimers();
  const questions: { answer(addresses: LookupAddress[]): void; fail(error: Error): void }[] = [];
  const own = createLookup(() => new Promise((answer, fail) => questions.push({ answer, fail })));
  const find = (host: string) =>
    new Promise((found) => own(host, { all: true }, (error, addresses) => found(error?.code ?? addresses)));
  const learn = (host: string, address: string) => {
    const found = find(host);
    questions.at(-1)?.answer(at(address));
    return found;
  };
  return { questions, find, learn };
}

afterEach(() => void vi.useRealTimers());

it('a name that hangs is asked for once, however many connections want it', async () => {
  const { questions, find } = resolver();
  const attempts = Array.from({ length: 20 }, () => find('dead'));
  expect(questions).toHaveLength(1);
  questions[0]?.fail(failure('EAI_AGAIN'));
  expect(new Set(await Promise.all(attempts))).toEqual(new Set(['EAI_AGAIN']));
  void find('dead');
  expect(questions).toHaveLength(2);
});

it('a name that has moved is found at its new address', async () => {
  const { learn } = resolver();
  await learn('n2', '10.0.0.2');
  expect(await learn('n2', '10.0.0.7')).toEqual(at('10.0.0.7'));
});

it('the last answer serves while the next is late, and a late one serves the next connection', async () => {
  const { questions, find, learn } = resolver();
  const findLate = async () => (await Promise.all([find('n2'), vi.advanceTimersByTimeAsync(PATIENCE_MS)]))[0];
  await learn('n2', '10.0.0.2');
  expect(await findLate()).toEqual(at('10.0.0.2'));
  questions.at(-1)?.answer(at('10.0.0.7'));
  await vi.advanceTimersByTimeAsync(0);
  expect(await findLate()).toEqual(at('10.0.0.7'));
});

it.each([
  ['EAI_AGAIN', at('10.0.0.2')],
  ['ENOTFOUND', 'ENOTFOUND'],
])('after %s a known name is %j', async (code, expected) => {
  const { questions, find, learn } = resolver();
  await learn('n2', '10.0.0.2');
  const found = find('n2');
  questions.at(-1)?.fail(failure(code));
  expect(await found).toEqual(expected);
});

it.each([true, false])('connects by name, with autoSelectFamily %s', async (autoSelectFamily) => {
  const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect({
    host: 'localhost',
    port,
    lookup,
    autoSelectFamily,
    family: autoSelectFamily ? 0 : 4,
  });
  await once(socket.resume(), 'end').finally(() => server.close());
});
