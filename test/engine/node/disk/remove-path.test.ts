import fs from 'node:fs';
import { join, sep } from 'node:path';
import { expect, test, vi } from 'vitest';
import { removeFile, removeTree } from '../../../../engine/node/disk/remove-path.ts';
import { imitatePlatform } from '../../../support/imitate-platform.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

/** Creates Zoë/wal/segment in a new directory. */
function makeTree(): { parent: string; tree: string; file: string } {
  const parent = temporaryDirectory();
  const tree = join(parent, 'Zoë');
  const file = join(tree, 'wal', 'segment');
  fs.mkdirSync(join(tree, 'wal'), { recursive: true });
  fs.writeFileSync(file, 'data');
  return { parent, tree, file };
}

const failWith = (code: string) => (): never => {
  throw Object.assign(new Error(code), { code });
};

test('removes a non-ASCII path with a read-only file, and accepts a missing path', () => {
  const { parent, tree, file } = makeTree();
  fs.chmodSync(file, 0o444);
  removeTree(tree);
  expect(fs.readdirSync(parent)).toEqual([]);
  removeTree(tree);
  removeFile(file);
});

test('on Windows, removes a read-only directory', () => {
  const { parent, tree } = makeTree();
  fs.chmodSync(tree, 0o555);
  imitatePlatform('win32');
  removeTree(tree);
  expect(fs.readdirSync(parent)).toEqual([]);
});

// Other systems ignore the type "junction" and create a symbolic link.
test.each([
  ['inside the tree', ''],
  ['that is the path', 'link'],
  ['that is the path, with a trailing separator', `link${sep}`],
])('removes a link %s, and keeps its target', (_, name) => {
  const { tree, file } = makeTree();
  const directory = temporaryDirectory();
  fs.symlinkSync(tree, join(directory, 'link'), 'junction');
  removeTree(join(directory, name));
  expect(fs.existsSync(join(directory, 'link'))).toBe(false);
  expect(fs.readFileSync(file, 'utf8')).toBe('data');
});

test('removes a link whose target is missing', () => {
  const { parent, tree } = makeTree();
  fs.symlinkSync(tree, join(parent, 'link'), 'junction');
  removeTree(tree);
  removeTree(join(parent, 'link'));
  expect(fs.readdirSync(parent)).toEqual([]);
});

test('removeFile rejects a directory', () => {
  const { tree, file } = makeTree();
  expect(() => removeFile(tree)).toThrow(/EISDIR|EPERM/);
  expect(fs.existsSync(file)).toBe(true);
});

test.each([removeFile, removeTree])('on Windows, %o retries a busy file', (remove) => {
  const { file } = makeTree();
  imitatePlatform('win32');
  vi.spyOn(fs, 'unlinkSync').mockImplementationOnce(failWith('EBUSY'));
  remove(file);
  expect(fs.existsSync(file)).toBe(false);
});

test('removes a file that is added during the removal', () => {
  const { parent, tree, file } = makeTree();
  vi.spyOn(fs, 'rmdirSync').mockImplementationOnce((path) => {
    fs.writeFileSync(file, 'late');
    fs.rmdirSync(path);
  });
  removeTree(tree);
  expect(fs.readdirSync(parent)).toEqual([]);
});

test('on Windows, throws if a file stays busy', () => {
  const { tree } = makeTree();
  imitatePlatform('win32');
  const unlink = vi.spyOn(fs, 'unlinkSync').mockImplementation(failWith('EBUSY'));
  expect(() => removeTree(tree)).toThrow('EBUSY');
  unlink.mockRestore();
});
