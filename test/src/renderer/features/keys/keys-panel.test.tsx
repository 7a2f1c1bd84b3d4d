// The tab Keys: a conflict is shown instead of overwritten, a node that is behind is seen, and the past has no keys.
import { act, cleanup, fireEvent, screen, waitFor } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { expect, test, vi } from 'vitest';
import { TapeWriter } from '../../../../../src/analysis/recording/writer.ts';
import { KeysPanel } from '../../../../../src/renderer/features/keys/keys-panel.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { DIALOG_STATE } from '../../../../../src/renderer/store/dialog-state.ts';
import { KEYS_STATE } from '../../../../../src/renderer/store/keys-state.ts';
import { Stores } from '../../../../../src/renderer/store/stores.ts';
import { useShortcuts } from '../../../../../src/renderer/workspace/shortcuts.ts';
import type { KeyRecord } from '../../../../../src/shared/key-view.ts';
import { INFO, MemoryBridge } from '../../memory-bridge.ts';
import { notices, openPanel } from '../../open-panel.tsx';
import { START, statusOf, viewAfter } from '../../sample-view.ts';

const ATTACHED = { id: 'theirs', engine: 'etcd', target: 'https://10.0.0.5:2379', canDetach: true } as const;

function Keys() {
  useShortcuts();
  const isReady = useCluster(({ view }) => view !== null);
  return <Tooltip.Provider>{isReady ? <KeysPanel /> : null}</Tooltip.Provider>;
}

/** A node tells that it has applied something. */
function applied(sequence: number) {
  const status = statusOf(1, { sequence });
  const keyspace = { ...status.keyspace, revision: 90_000 + sequence };
  return { type: 'status', status: { ...status, keyspace } } as const;
}

function store() {
  const bridge = new MemoryBridge(viewAfter());
  const recordOf = (bytes: string, revision: number): KeyRecord => ({
    ...{ bytes, valueBytes: bytes.length, isJson: false, revision, expiresAt: null },
  });
  let record = recordOf('blue', 7);
  const old = record;
  bridge.answers['keys:list'] = () => {
    const { bytes: preview, revision, expiresAt } = record;
    const row = { key: 'colour', preview, valueBytes: preview.length, revision, expiresAt };
    return { rows: [row], next: null };
  };
  bridge.answers['keys:read'] = () => record;
  bridge.answers['keys:copies'] = () => ({
    key: 'colour',
    copies: [record, record, old].map((copy, at) => ({ nodeId: at + 1, index: copy.revision, record: copy })),
  });
  bridge.answers['keys:write'] = ({ value, revision }) => {
    const written = revision === record.revision;
    if (written && value !== null) record = recordOf(value.bytes, revision + 1);
    return { written };
  };
  const write = (bytes: string) => {
    record = recordOf(bytes, record.revision + 1);
  };
  return { bridge, write, value: () => record.bytes };
}

test('what somebody else wrote meanwhile is shown, and only replaced on purpose', async () => {
  const { bridge, write, value } = store();
  await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  fireEvent.change(screen.getByRole('textbox', { name: 'Value' }), { target: { value: 'green' } });
  write('black');
  fireEvent.click(screen.getByRole('button', { name: 'Save' }));
  const conflict = await screen.findByRole('alert');
  expect(value()).toBe('black');
  expect(conflict.textContent).toContain('Revision 8 is black');
  fireEvent.click(screen.getByRole('button', { name: 'Overwrite' }));
  await waitFor(() => expect(value()).toBe('green'));
  const behind = await screen.findByText('rev 7, stale');
  expect(behind.closest('li')?.textContent).toContain('blue');
});

test('Edit and Delete use the saved record before any node has reported the save', async () => {
  const { bridge } = store();
  await openPanel(<Keys />, bridge);
  const field = () => screen.getByRole<HTMLTextAreaElement>('textbox', { name: 'Value' });
  fireEvent.click(await screen.findByText('colour'));
  for (const [shown, saved] of [
    ['blue', 'green'],
    ['green', 'red'],
  ]) {
    fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
    expect(field().value).toBe(shown);
    // The read after the save is slow, so the previous record would still be available.
    const read = bridge.answers['keys:read'];
    let reply = () => {};
    const delay = new Promise((resolve) => {
      reply = resolve;
    });
    bridge.answers['keys:read'] = (asked) => delay.then(() => read(asked));
    fireEvent.change(field(), { target: { value: saved } });
    fireEvent.click(screen.getByRole('button', { name: 'Save' }));
    await screen.findByTestId('key');
    expect(screen.queryByRole('button', { name: 'Edit' })).toBeNull();
    reply();
  }
  const write = vi.fn(bridge.answers['keys:write']);
  bridge.answers['keys:write'] = write;
  fireEvent.click(await screen.findByRole('button', { name: 'Delete this key…' }));
  bridge.answers['keys:read'] = () => null;
  fireEvent.click(screen.getByRole('button', { name: 'Delete' }));
  await screen.findByText('This key no longer exists.');
  expect(write.mock.calls).toMatchObject([[{ value: null, revision: 9 }]]);
});

test.each([
  ['no TTL', null, 'Another client deleted the key, or set a TTL that has since expired.'],
  ['an elapsed TTL', 1, 'The TTL has run out: the key expired, unless it was deleted first.'],
  ['a remaining TTL', 9e12, 'The key was deleted, or it expired earlier than expected.'],
])('the editor explains the absence of a key with %s', async (_, expiresAt, text) => {
  const { bridge } = store();
  bridge.answers['keys:read'] = () => ({ bytes: 'a', valueBytes: 1, isJson: false, revision: 7, expiresAt });
  const { happen } = await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  bridge.answers['keys:read'] = () => null;
  happen(applied(9));
  expect((await screen.findByRole('alert')).textContent).toBe(`${text}Discard editSave without a TTL`);
});

test('a save that commits after its timeout is not attributed to another client', async () => {
  const { bridge, write } = store();
  bridge.answers['keys:write'] = () => Promise.reject(new Error('Timed out.'));
  const { happen } = await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  fireEvent.change(screen.getByRole('textbox', { name: 'Value' }), { target: { value: 'green' } });
  fireEvent.click(screen.getByRole('button', { name: 'Save' }));
  await screen.findByText('Timed out.');
  write('green');
  happen(applied(9));
  await screen.findByText('Your save was not confirmed in time, but revision 8 has its value.');
  expect(screen.queryByText('Timed out.')).toBeNull();
});

test('a save that fails while another tab is open keeps its error', async () => {
  const { bridge } = store();
  let fail = (_: Error) => {};
  bridge.answers['keys:write'] = () =>
    new Promise((_, reject) => {
      fail = reject;
    });
  const { stores } = await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  press('Save');
  await screen.findByText(/^Saving…/);
  await waitFor(() => expect(bridge.asked('keys:write')).toHaveLength(1));
  cleanup();
  await act(async () => fail(new Error('Timed out.')));
  expect(notices).toEqual([expect.stringMatching(/save of colour did not complete.*Timed out/)]);
  await openPanel(<Keys />, bridge, stores);
  expect(await screen.findByText('Timed out.')).toBeTruthy();
});

test.each([
  { own: null, theirs: 8, button: 'Save without a TTL', shown: /^none$/, ttlMs: null },
  { own: 8, theirs: null, button: 'Save without a TTL', shown: /^none$/, ttlMs: null },
  { own: 8, theirs: 12.5, button: 'Overwrite', shown: /^12 ?h/, ttlMs: undefined },
])('a TTL of $own h, which another client sets to $theirs h, is saved as it is shown', async (each) => {
  const { bridge } = store();
  const holds = (revision: number, hours: number | null) => {
    const expiresAt = hours === null ? null : Date.now() + hours * 3_600_000;
    bridge.answers['keys:read'] = () => ({ bytes: 'a', valueBytes: 1, isJson: false, revision, expiresAt });
  };
  holds(7, each.own);
  const { happen } = await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  holds(8, each.theirs);
  happen(applied(9));
  const button = await screen.findByRole('button', { name: each.button });
  expect(screen.getByLabelText<HTMLInputElement>('TTL').placeholder).toMatch(each.shown);
  fireEvent.click(button);
  await waitFor(() => expect(bridge.asked('keys:write').map(({ ttlMs }) => ttlMs)).toEqual([each.ttlMs]));
});

test.each([true, false])('only a temporary cluster is marked as temporary: %s', async (isTemporary) => {
  const { bridge } = store();
  bridge.answers['app:info'] = () => ({ ...INFO, ephemeral: false, ...(isTemporary && { isStandIn: true }) });
  await openPanel(<Keys />, bridge);
  await screen.findByText('colour');
  expect(screen.queryByText('Temporary cluster: will not be kept') !== null).toBe(isTemporary);
});

test('what is being written stays while other keys and other tabs are looked at', async () => {
  const { bridge } = store();
  const stores = (await openPanel(<Keys />, bridge)).stores;
  const value = () => screen.getByRole<HTMLTextAreaElement>('textbox', { name: 'Value' });
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  fireEvent.change(value(), { target: { value: 'half a sentence' } });
  fireEvent.click(screen.getByRole('button', { name: 'New key' }));
  fireEvent.change(value(), { target: { value: 'another one' } });
  fireEvent.click(screen.getByText('colour', { selector: '.key-row *' }));
  expect(value().value).toBe('half a sentence');
  cleanup();
  await openPanel(<Keys />, bridge, stores);
  expect(value().value).toBe('half a sentence');
  fireEvent.click(screen.getByRole('button', { name: 'New key' }));
  expect(value().value).toBe('another one');
  fireEvent.click(screen.getByRole('button', { name: 'Cancel' }));
  fireEvent.click(screen.getByRole('button', { name: 'Cancel' }));
  expect(await screen.findByRole('button', { name: 'Edit' })).toBeTruthy();
});

test('a value is edited in a form that keeps each of its bytes', async () => {
  const { bridge, write, value } = store();
  write('two\r\nlines');
  await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  const field = screen.getByRole<HTMLTextAreaElement>('textbox', { name: 'Value' });
  expect(field.value).toBe('74 77 6f 0d 0a 6c 69 6e 65 73');
  expect(screen.getByRole('status').textContent).toContain('would change its carriage returns');
  fireEvent.click(screen.getByRole('button', { name: 'Text' }));
  expect(screen.getByText('Converting to that format would change the value.')).toBeTruthy();
  fireEvent.change(field, { target: { value: 'ff 0d 0' } });
  expect(screen.getByRole<HTMLButtonElement>('button', { name: 'Save' }).disabled).toBe(true);
  fireEvent.change(field, { target: { value: 'ff 0d 0a' } });
  fireEvent.click(screen.getByRole('button', { name: 'JSON' }));
  expect(field.value).toBe('ff 0d 0a');
  fireEvent.click(screen.getByRole('button', { name: 'Save' }));
  await waitFor(() => expect(value()).toBe('\xff\r\n'));
});

test('another form shows a value otherwise, and does not change what is stored', async () => {
  const { bridge, write } = store();
  write('"abc"');
  await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  const field = screen.getByRole<HTMLTextAreaElement>('textbox', { name: 'Value' });
  fireEvent.click(screen.getByRole('button', { name: 'JSON' }));
  fireEvent.change(field, { target: { value: 'ab' } });
  fireEvent.click(screen.getByRole('button', { name: 'Hex' }));
  expect(field.value).toBe('61 62');
  fireEvent.click(screen.getByRole('button', { name: 'Text' }));
  fireEvent.click(screen.getByRole('button', { name: 'JSON' }));
  fireEvent.change(field, { target: { value: '"abc"' } });
  fireEvent.click(screen.getByRole('button', { name: 'Save' }));
  await waitFor(() =>
    expect(bridge.asked('keys:write')).toEqual([
      { key: 'colour', value: { bytes: '"abc"', isJson: false }, revision: 8, ttlMs: null },
    ]),
  );
});

async function edit(text: string) {
  const opened = store();
  opened.write(text);
  await openPanel(<Keys />, opened.bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  return { ...opened, field: screen.getByRole<HTMLTextAreaElement>('textbox', { name: 'Value' }) };
}

const press = (...names: string[]) => {
  for (const name of names) fireEvent.click(screen.getByRole('button', { name }));
};

test.each([[['JSON']], [['JSON', 'Text']], [['Hex', 'JSON', 'Hex']]])(
  'switching to %j keeps the spaces of JSON text',
  async (forms) => {
    const { bridge } = await edit('{"a": 1,  "b": "x y"}');
    press(...forms, 'Save');
    await waitFor(() =>
      expect(bridge.asked('keys:write')).toMatchObject([{ value: { bytes: '{"a": 1,  "b": "x y"}' } }]),
    );
  },
);

test('incomplete hex does not become text', async () => {
  const { field } = await edit('hi');
  press('Hex');
  fireEvent.change(field, { target: { value: '68 69 2' } });
  press('Text');
  expect(screen.getByRole('button', { name: 'Hex' }).ariaPressed).toBe('true');
  expect(screen.getByRole('status').textContent).toContain('Invalid hex');
});

test.each([
  ['90', 90_000],
  ['5 min', 300_000],
  ['none', null],
])('the TTL %j is saved as %j, and an invalid one is not', async (value, ttlMs) => {
  const { bridge } = await edit('hi');
  for (const typed of ['soon', value]) {
    fireEvent.change(screen.getByLabelText('TTL'), { target: { value: typed } });
    press('Save');
  }
  await waitFor(() => expect(bridge.asked('keys:write')).toMatchObject([{ ttlMs }]));
});

test('Esc asks before it discards a draft, and a double click on Save does not open Delete', async () => {
  const { field, value } = await edit('hi');
  fireEvent.change(field, { target: { value: 'hello' } });
  fireEvent.keyDown(field, { key: 'Escape' });
  fireEvent.keyDown(await screen.findByRole('alertdialog'), { key: 'Escape' });
  expect(screen.queryByRole('alertdialog')).toBeNull();
  press('Save');
  fireEvent.click(await screen.findByRole('button', { name: 'Delete this key…' }), { detail: 2 });
  expect([value(), screen.queryByRole('alertdialog')]).toEqual(['hello', null]);
});

test('while a value is being saved nothing can be typed that would be lost', async () => {
  const { bridge } = store();
  let answer = (_: { written: boolean }) => {};
  bridge.answers['keys:write'] = () =>
    new Promise((resolve) => {
      answer = resolve;
    });
  await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  const field = () => screen.getByRole<HTMLTextAreaElement>('textbox', { name: 'Value' });
  const isOff = (name: string) => screen.getByRole<HTMLButtonElement>('button', { name }).disabled;
  fireEvent.click(screen.getByRole('button', { name: 'Save' }));
  expect([field().readOnly, ...['Save', 'Cancel', 'JSON'].map(isOff)]).toEqual([true, true, true, true]);
  await waitFor(() => expect(bridge.asked('keys:write')).toHaveLength(1));
  await act(async () => answer({ written: false }));
  expect([field().readOnly, ...['Save', 'Cancel', 'JSON'].map(isOff)]).toEqual([false, false, false, false]);
});

test('what was being written is not for the keys of another cluster', async () => {
  const { bridge } = store();
  const { happen } = await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Edit' }));
  fireEvent.click(screen.getByRole('button', { name: 'New key' }));
  happen({ type: 'cluster', clusterId: 'another', at: START });
  expect(await screen.findByRole('button', { name: 'Edit' })).toBeTruthy();
  expect(screen.queryByRole('textbox', { name: 'Value' })).toBeNull();
});

test('a key is deleted as it was when that was asked for', async () => {
  const { bridge, write } = store();
  const { happen } = await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Delete this key…' }));
  write('black');
  happen(applied(9));
  await screen.findAllByText(/revision 8/);
  fireEvent.click(screen.getByRole('button', { name: 'Delete' }));
  await waitFor(() =>
    expect(bridge.asked('keys:write')).toEqual([{ key: 'colour', value: null, revision: 7 }]),
  );
});

test('marks the copy of a node that lacks a change as stale', async () => {
  const { bridge, write } = store();
  write('red');
  await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  expect(await screen.findByText('rev 7, stale', {}, { timeout: 4000 })).toBeTruthy();
  expect(screen.getAllByText('rev 8')).toHaveLength(2);
});

test('how many keys there are is not said by a node that is cut off', async () => {
  const { bridge } = store();
  const { happen } = await openPanel(<Keys />, bridge);
  const keyspace = { keys: 500, bytes: 9000, revision: 20 };
  happen({ type: 'status', status: { ...statusOf(3, { sequence: 9 }), keyspace } });
  expect(screen.getByTestId('keys-total').textContent).toBe('3 keys');
});

test('the past has no keys', async () => {
  const { bridge } = store();
  const writer = new TapeWriter(START);
  const lines = [{ tape: 1, nodes: [], startedAt: START }, writer.frame({ ...viewAfter(), at: START })];
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  bridge.answers['tape:chunk'] = () => ({ from: START, to: null, text });
  const { tape, host } = await openPanel(<Keys />, bridge);
  await act(() => host.pass(1000));
  await act(async () => {
    await tape.goTo(START);
    host.frame();
  });
  expect(await screen.findByText('Keys are not available during playback')).toBeTruthy();
});

test('a pattern is looked for in a cluster of somebody else only when a person asks', async () => {
  const { bridge } = store();
  bridge.answers['app:info'] = () => ({ ...INFO, attached: ATTACHED });
  const { happen } = await openPanel(<Keys />, bridge);
  fireEvent.change(screen.getByRole('textbox', { name: /Filter/ }), { target: { value: '*our' } });
  await screen.findByText('colour');
  const asked = () =>
    bridge.asked('keys:list').filter((call) => (call as { filter: string }).filter === '*our').length;
  expect(asked()).toBe(1);
  vi.useFakeTimers();
  happen(applied(9));
  for (let step = 0; step < 3; step++) await act(async () => vi.advanceTimersByTime(1_000));
  vi.useRealTimers();
  expect(asked()).toBe(1);
  fireEvent.click(screen.getByRole('button', { name: 'Refresh' }));
  await waitFor(() => expect(asked()).toBe(2));
});

test('a key that one deletes in a cluster of somebody else goes from the list of a pattern too', async () => {
  const { bridge } = store();
  bridge.answers['app:info'] = () => ({ ...INFO, attached: ATTACHED });
  const { stores } = await openPanel(<Keys />, bridge);
  fireEvent.change(screen.getByRole('textbox', { name: /Filter/ }), { target: { value: '*our' } });
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: 'Delete this key…' }));
  bridge.answers['keys:write'] = () => {
    bridge.answers['keys:list'] = () => ({ rows: [], next: null });
    return { written: true };
  };
  fireEvent.click(screen.getByRole('button', { name: 'Delete' }));
  await waitFor(() => expect(stores.of(DIALOG_STATE).getState().permission).not.toBeNull());
  await act(async () => stores.of(DIALOG_STATE).getState().permission?.answer(true));
  expect(await screen.findByText('No keys match')).toBeTruthy();
});

test('a restore whose page has gone is gone on with by the next one', async () => {
  const { bridge } = store();
  const file = new File(['{"a backup":1}'], 'monday.jsonl');
  const check = async ({ stores }: { stores: Stores }, goesOn: boolean) => {
    const checkedBackup = { file, keys: 5000, takenAt: '2026-01-01', goesOn };
    await act(async () => stores.of(KEYS_STATE).setState({ checkedBackup }));
    return screen.getByRole('alertdialog').textContent;
  };
  const restore = async (opened: { stores: Stores }, goesOn = false) => {
    const said = await check(opened, goesOn);
    fireEvent.click(screen.getByRole('button', { name: 'Restore' }));
    return said;
  };
  const reached = { done: 2000, began: 9 };
  const half = { keys: 2000, replaced: 1, replacedFirst: ['colour'], reached };
  bridge.answers['restore:write'] = ({ text }) => (text === null ? new Promise(() => {}) : half);
  expect(await restore(await openPanel(<Keys />, bridge))).not.toContain('already restored');
  await waitFor(() => expect(bridge.asked('restore:write')).toHaveLength(2));
  cleanup();
  const next = await openPanel(<Keys />, bridge);
  expect(screen.getByRole('status').textContent).toContain(
    '2,000 of 5,000 keys restored. 1 overwritten: colour. To resume, select monday.jsonl again.',
  );
  bridge.answers['restore:write'] = () => ({ keys: 3000, replaced: 0, replacedFirst: [], reached });
  expect(await check(next, false)).not.toContain('already restored');
  expect(await restore(next, true)).toContain('The restore resumes after the 2,000 already restored.');
  expect(await screen.findByText(/^5,000 of 5,000 keys restored\. 1 overwritten/)).toBeTruthy();
  expect(bridge.asked('restore:write').at(-1)).toMatchObject({ from: reached });
  expect(new Stores().of(KEYS_STATE).getState().begunRestore).toBeNull();
});

test.each([
  ['a value that has changed', 'Edit', {}],
  ['a large value', 'Edit TTL', { valueBytes: 1_000_000 }],
])('a new TTL for %s is saved without the value', async (_, button, size) => {
  const { bridge, write } = store();
  const read = bridge.answers['keys:read'];
  bridge.answers['keys:read'] = () => ({ ...read(), ...size });
  const save = vi.fn(() => ({ written: true }));
  bridge.answers['keys:write'] = save;
  await openPanel(<Keys />, bridge);
  fireEvent.click(await screen.findByText('colour'));
  fireEvent.click(await screen.findByRole('button', { name: button }));
  fireEvent.change(screen.getByRole('textbox', { name: 'TTL' }), { target: { value: '1 h 30 min' } });
  write('black');
  fireEvent.click(screen.getByRole('button', { name: 'Save' }));
  await screen.findByTestId('key');
  expect(save.mock.calls).toEqual([[{ key: 'colour', revision: null, ttlMs: 5_400_000 }]]);
});
