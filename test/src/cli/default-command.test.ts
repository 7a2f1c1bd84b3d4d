import { expect, test } from 'vitest';
import { withCommand } from '../../../src/cli/default-command.ts';

test.each([
  ['', 'panel'],
  ['--ephemeral --port 0', 'panel --ephemeral --port 0'],
  ['--endpoints 7001 --json member list', 'member list --endpoints 7001 --json'],
  ['--json set -- k -h', 'set --json -- k -h'],
  ['-e 7001 del backup', 'del backup -e 7001'],
  ['--endpoints=7001 help delete', 'help delete --endpoints=7001'],
  ['--json --ephemeral', 'panel --json --ephemeral'],
  ['-d 1 set k v -d 2', 'set k v -d 1 -d 2'],
  ['--ca a --key b watch k --key', 'watch k --ca a --key-file b --key'],
  ['--data-dir set', 'panel --data-dir set'],
  ['--help', '--help'],
  ['-V', '-V'],
  ['set k --json', 'set k --json'],
  ['lessons/leader-dies.lesson.yaml --json', 'lesson lessons/leader-dies.lesson.yaml --json'],
  ['lesson leader-dies', 'lesson leader-dies'],
  ['--json recording check a.jsonl', 'recording check a.jsonl --json'],
  ['not-there.yaml', 'not-there.yaml'],
])('quorumlab %s', (given, done) => {
  const words = given.split(' ').filter((word) => word !== '');
  expect(withCommand(words).join(' ')).toBe(done);
});
