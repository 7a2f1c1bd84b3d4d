import { expect, test } from 'vitest';
import { rejectMisspelledFlags } from '../../../src/shared/misspelled-flags.ts';

test.each([
  ['--ephemerall', '--ephemeral'],
  ['--ephermal', '--ephemeral'],
  ['--emphermal', '--ephemeral'],
  ['--phemeral', '--ephemeral'],
  ['--Ephemeral', '--ephemeral'],
  ['-ephemeral', '--ephemeral'],
  ['—ephemeral', '--ephemeral'],
  ['--ephem', '--ephemeral'],
  ['--ephemeral=true', '--ephemeral'],
  ['--auto-play', '--autoplay'],
  ['--datadir', '--data-dir'],
  ['--dataDir=/tmp/a', '--data-dir'],
  ['--data_dir', '--data-dir'],
  ['--data-dri', '--data-dir'],
  ['--data-directory=/tmp/a', '--data-dir'],
  ['--data-dir /tmp/a', '--data-dir'],
])('"%s" is rejected as a misspelling of %s', (arg, intended) => {
  expect(() => rejectMisspelledFlags(['electron', '.', arg])).toThrow(
    `unknown option "${arg}". Did you mean ${intended}?`,
  );
});

test.each([
  '--ephemeral --engine etcd',
  '--autoplay tour --autoplay=tour --autoplay-policy=user-gesture-required',
  '--data-dir=/tmp/a --icu-data-dir=/tmp/b',
  '--data-dir -ephemeral',
  '--data-dir ephemeral datadir.lesson.yaml',
  '--user-data-dir=/tmp/a -user-data-dir=/tmp/a --disk-cache-dir=/tmp/a --data-path=/tmp/a --disable-gpu -r --',
])('"%s" is accepted', (line) => {
  expect(() => rejectMisspelledFlags(line.split(' '))).not.toThrow();
});
