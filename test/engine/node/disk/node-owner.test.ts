// The note in a node's folder.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readNodeOwner, writeNodeOwner } from '../../../../engine/node/disk/node-owner.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorumlab-owner-'));
const path = join(folder, 'node.json');
const OWNER = { clusterId: 'abc', nodeId: 1, founders: [1, 2, 3], promiseMs: 0, clockAheadMs: 7_200_000 };

afterAll(() => rmSync(folder, { recursive: true }));

test('no flipped bit makes it the note of somebody else', () => {
  writeNodeOwner(folder, OWNER);
  expect(readNodeOwner(folder)).toEqual(OWNER);
  const sound = readFileSync(path);
  for (let bit = 0; bit < sound.length * 8; bit++) {
    writeFileSync(
      path,
      sound.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)),
    );
    expect(readNodeOwner(folder) ?? OWNER, `bit ${bit}`).toEqual(OWNER);
  }
});

test('one from before there were checksums is read', () => {
  writeFileSync(path, JSON.stringify(OWNER));
  expect(readNodeOwner(folder)).toEqual(OWNER);
});

test.each([
  [{ founders: [1] }, [1]],
  [{ founders: [1], grownTo: [1, 2] }, [1, 2]],
  [{ founders: [1, 2, 3] }, undefined],
  [{ founders: [1], members: null }, undefined],
])('[M11] the voters of %j are %j', (stored, voters) => {
  writeFileSync(path, JSON.stringify({ ...OWNER, ...stored }));
  expect(readNodeOwner(folder).members?.voters).toEqual(voters);
});
