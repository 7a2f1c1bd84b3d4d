// A saved recording has only the keys and client names that its user typed or chose to save.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { CLIENT_FAULTS } from '../../../../engine/protocol/control/client-fault.ts';
import { excerptOf } from '../../../../src/playback/trim-recording.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, run, view, watch } from '../watch-backend.ts';

const SECRET = 'secret-7f3a';

function withCluster(body: () => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster(3, {}, 1, { startsIdle: true }).launch());
    await allUp();
    await body().finally(() => host.close());
  });
}

/** Returns the whole recording, followed by one that starts with a frame of the present view. */
async function saved(withClientNames = false): Promise<string> {
  await sleep(1200);
  const { from, to } = await host.call('tape:outline', undefined);
  const read = (at: number) => host.call('tape:chunk', { at });
  const parts = [from, to].map((start) => excerptOf(read, { from: start, to }, { withClientNames }));
  return (await Promise.all(parts)).flat().join('');
}

async function editInKeys(key: string, revision: number | null): Promise<void> {
  await host.call('keys:write', { key, revision, value: { bytes: 'v', isJson: false }, ttlMs: 600_000 });
  await sleep(300);
  await host.call('keys:copies', { key: null });
  await sleep(200);
  expect(view.keyTtl?.key).toBe(key);
}

test('the cards show the TTL of a key from Keys, and the recording has it only if the key was typed', () =>
  withCluster(async () => {
    await run('set lease 1');
    await editInKeys('lease', null);
    expect(await saved()).toContain('"keyTtl":{"key":"lease"');
    await editInKeys(SECRET, 0);
    expect(await saved(true)).not.toContain(SECRET);
  }));

test.each(CLIENT_FAULTS)('%s in the lane of a program records its name only on request', (fault) =>
  withCluster(async () => {
    const arm = (client: string) => host.call('command', { command: { type: 'clientFault', fault, client } });
    await run('alice: get x');
    await arm('alice');
    await arm(SECRET);
    await run(`${fault} typed-name`);
    // The notice about a fault that never struck describes its selection.
    await run('heal');
    const text = await saved();
    expect(text).not.toContain(SECRET);
    for (const name of ['alice', 'typed-name', 'another program'])
      expect(text).toContain(`"client":"${name}"`);
    expect(await saved(true)).toContain(`"client":"${SECRET}"`);
  }),
);

test('the lost keys of a restored backup are shown, but not recorded', () =>
  withCluster(async () => {
    await editInKeys(SECRET, 0);
    const pieces: (string | null)[] = [];
    while (pieces.at(-1) !== null) pieces.push((await host.call('backup:next', { id: 'backup' })).text);
    for (const text of pieces) await host.call('restore:check', { id: 'check', text });
    await run('fault all sync-lies');
    for (const text of pieces)
      await host.call('restore:write', { id: 'restore', checkId: 'check', text, from: null });
    await run('power-cut all --discard');
    await run('heal');
    await sleep(5000);
    expect(view.dataLoss?.keys).toEqual([SECRET]);
    expect(await saved(true)).not.toContain(SECRET);
  }));
