import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commandDirectory, importPathOf } from '../../../../../src/addons/lab/go/command-directory.ts';

let root: string;

beforeAll(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'quorumlab-directory-')));
  mkdirSync(join(root, 'lab', 'raft'), { recursive: true });
  writeFileSync(join(root, 'lab', 'go.mod'), 'module 6.5840\n');
  writeFileSync(join(root, 'go.work'), 'use ./lab\n');
  symlinkSync(join(root, 'lab'), join(root, 'link'), 'junction');
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

it.each([
  ['go test -C link/raft', 'lab/raft'],
  ['go test -C=lab/raft', 'lab/raft'],
  ['go test ./lab/raft', 'lab/raft'],
  ['go test ./lab/...', 'lab'],
  ['make -Clab', 'lab'],
  ['make --directory=lab', 'lab'],
  ['make --directory lab -C raft', 'lab/raft'],
  ['go test -run Cleanup', '.'],
])('"%s" builds in %s', (command, directory) => {
  expect(commandDirectory(command.split(' '), root)).toBe(join(root, directory));
});

it('derives an import path from go.mod', () => {
  expect(importPathOf(join(root, 'lab', 'raft'))).toBe('6.5840/raft');
});
