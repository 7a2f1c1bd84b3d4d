// @vitest-environment node
// Long work on keys: which cluster it belongs to, and which files it takes.
import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { watchSaves } from '../../../../src/renderer/actions/files.ts';
import { keyActions } from '../../../../src/renderer/actions/key-actions.ts';
import { createPermit } from '../../../../src/renderer/actions/permission.ts';
import { DIALOG_STATE } from '../../../../src/renderer/store/dialog-state.ts';
import { KEYS_STATE } from '../../../../src/renderer/store/keys-state.ts';
import { Stores } from '../../../../src/renderer/store/stores.ts';
import type { AttachedTo } from '../../../../src/shared/contract.ts';
import { MemoryBridge } from '../memory-bridge.ts';
import { viewAfter } from '../sample-view.ts';

function open() {
  const bridge = new MemoryBridge(viewAfter());
  const stores = new Stores();
  const cluster = { id: 'first' };
  const actions = keyActions({
    ...{ bridge, stores, permit: async () => ({}), attached: () => null, clusterId: () => cluster.id },
  });
  return { bridge, stores, cluster, actions, work: () => stores.of(KEYS_STATE).getState().keyWork };
}

const done = (keys: number) => ({
  ...{ keys, replaced: 0, replacedFirst: [], reached: { done: keys, began: 9 } },
});

test('a restore goes on in its own cluster, and not in one that was reset since', async () => {
  const { bridge, cluster, actions, work } = open();
  const file = new File(['{"a backup":1}'], 'monday.jsonl');
  bridge.answers['restore:write'] = () => ({ ...done(1000), trouble: 'Nobody leads.' });
  await actions.restoreKeys({ file, keys: 5000, takenAt: '', goesOn: false });
  expect(work()?.words).toBe(
    '1,000 of 5,000 keys restored. No existing keys were overwritten. Nobody leads.',
  );
  work()?.goOn?.();
  await expect
    .poll(() => bridge.asked('restore:write'))
    .toMatchObject([{ from: null }, { from: { done: 1000 } }]);
  await expect.poll(() => work()?.goOn).toBeDefined();
  cluster.id = 'second';
  work()?.goOn?.();
  await expect
    .poll(() => work()?.words)
    .toMatch(/2,000 of 5,000 .* The cluster was reset\. Start the operation again\.$/);
  expect(bridge.asked('restore:write')).toHaveLength(2);
  expect(work()?.goOn).toBeUndefined();
});

test('many keys are no longer deleted when the cluster is reset meanwhile: others have their revisions now', async () => {
  const { bridge, cluster, actions, work } = open();
  bridge.answers['keys:delete'] = () => {
    cluster.id = 'second';
    return { deleted: 2000, kept: 0, next: bridge.asked('keys:delete').length < 3 ? 'k' : null };
  };
  await actions.deleteKeys({ filter: '', revision: 80_000, total: 5000 });
  expect(bridge.asked('keys:delete')).toHaveLength(1);
  expect(work()?.words).toContain('The cluster was reset');
});

test('a backup reports its result, and every failed save reports its cause', async () => {
  const link = { download: '', click: () => {} };
  vi.stubGlobal('document', { createElement: () => link });
  const { bridge, actions, work } = open();
  const notify = vi.fn();
  watchSaves(bridge, notify);
  bridge.answers['backup:next'] = () => ({ text: null, keys: 5, keysTotal: 5 });
  await actions.backUpKeys();
  expect(link.download).toMatch(/^quorumlab-\d{4}(-\d\d){5}\.backup\.jsonl$/);
  expect(work()?.words).toBe(`The backup of 5 keys is ready: ${link.download}.`);
  bridge.onSaved({ name: 'another.tape.jsonl', path: '/home/another.tape.jsonl' });
  expect(work()?.words).toContain('is ready');
  bridge.onSaved({ name: link.download, path: null });
  expect(work()?.words).toBe('The backup of 5 keys was not saved.');
  await actions.backUpKeys();
  bridge.onSaved({ name: link.download, path: null, error: 'Writing failed.' });
  expect(work()?.words).toBe('The backup of 5 keys was not saved. Writing failed. Choose another location.');
  await actions.backUpKeys();
  bridge.onSaved({ name: link.download, path: '/home/monday.jsonl' });
  expect(work()?.words).toBe('The backup of 5 keys was saved to /home/monday.jsonl.');
  await actions.backUpKeys();
  bridge.onSaved({ name: link.download, path: '' });
  expect(work()?.words).toBe('The backup of 5 keys was saved.');
  bridge.onSaved({ name: 'my.lesson.yaml', path: null, error: 'The disk is full.' });
  expect(notify.mock.calls).toEqual([
    ['The file was not saved', 'Writing failed. Choose another location.'],
    ['The file was not saved', 'The disk is full. Choose another location.'],
  ]);
  vi.unstubAllGlobals();
});

test('a permission is for the cluster that was shown when it was asked for', async () => {
  const stores = new Stores();
  const theirs = { id: 'one', engine: 'quorumlab', target: '10.0.0.5:7001', canDetach: true } as const;
  let shown = theirs as AttachedTo;
  const permission = createPermit(stores, () => shown)('delete 5 keys');
  shown = { ...theirs, id: 'other' };
  stores.of(DIALOG_STATE).getState().permission?.answer(true);
  expect(await permission).toEqual({ permitted: 'one' });
});

test('a compressed backup is checked and restored as what is in it', async () => {
  const { bridge, stores, actions } = open();
  const text = '{"quorumlab_backup":1}\n';
  bridge.answers['restore:check'] = () => ({ keys: 3, revision: 7, takenAt: '2026-01-01T00:00:00Z' });
  await actions.checkBackup(new File([gzipSync(text)], 'monday.jsonl.gz'));
  expect(bridge.asked('restore:check')).toMatchObject([{ text }, { text: null }]);
  bridge.answers['restore:write'] = () => ({ ...done(3), expired: 2 });
  const { checkedBackup } = stores.of(KEYS_STATE).getState();
  if (checkedBackup !== null) await actions.restoreKeys(checkedBackup);
  expect(bridge.asked('restore:write')).toMatchObject([{ text }, { text: null }]);
  expect(stores.of(KEYS_STATE).getState().keyWork?.words).toContain('2 skipped as expired.');
});

test('a UTF-16 backup is sent in pieces that keep every character intact', async () => {
  const { bridge, actions } = open();
  const text = `["ab","${'😀'.repeat(300_000)}"]\n`;
  bridge.answers['restore:check'] = () => ({ keys: 1, revision: 7, takenAt: '' });
  await actions.checkBackup(new File([Buffer.from(`\ufeff${text}`, 'utf16le')], 'monday.jsonl'));
  const pieces = (bridge.asked('restore:check') as { text: string | null }[]).map((piece) =>
    Buffer.from(piece.text ?? ''),
  );
  expect(pieces.length).toBeGreaterThan(2);
  expect(Buffer.concat(pieces).equals(Buffer.from(text))).toBe(true);
});
