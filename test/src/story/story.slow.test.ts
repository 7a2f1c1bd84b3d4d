// Pins the window's texts for common faults. Update the transcripts with `-u`, and read the changes for contradictions.
import { expect, test } from 'vitest';
import { type Scenario, transcriptOf } from './transcript.ts';

const SLOW_PACE = 20;

const SCENARIOS: Record<string, Scenario> = {
  'kill-leader': { lines: ['kill leader', 'heal'] },
  'kill-leader-of-five': { nodes: 5, setup: ['timing paper'], lines: ['kill leader'], slowWaitMs: 20_000 },
  'kill-follower': { lines: ['kill follower', 'heal'] },
  'kill-majority': { lines: ['kill leader', 'kill follower', 'heal'] },
  'pause-leader': { lines: ['pause leader', 'heal'] },
  'partition-leader': { lines: ['partition leader', 'heal'] },
  'partition-follower': { lines: ['partition follower', 'heal'] },
  'deposed-leader': { setup: ['timing paper'], lines: ['partition follower', 'heal'], slowWaitMs: 20_000 },
  'split-vote': { setup: ['timing split-vote'], lines: ['kill leader'], slowWaitMs: 26_000 },
  transfer: { lines: ['step-down'] },
  'cut-links': { lines: ['cut n1 n2', 'cut n2 n3'] },
  'idle-link': { nodes: 5, lines: ['cut n3 n4', 'cut n3 n5'] },
  'full-disk': { isAboutDisks: true, lines: ['fill follower', 'heal', 'fill leader', 'heal'] },
  'full-disks': {
    isAboutDisks: true,
    lines: ['fill n3', 'fill follower', 'power-cut n3 --discard', 'fill leader'],
  },
  'lost-entries': { isAboutDisks: true, lines: ['fault follower sync-lies', 'power-cut follower --discard'] },
  'power-cut': {
    isAboutDisks: true,
    lines: [
      'power-cut follower --discard',
      'heal',
      'fault leader sync-delay 200',
      'power-cut leader --discard',
      'heal',
    ],
  },
  'torn-power-cut': {
    isAboutDisks: true,
    lines: ['fault follower sync-lies', 'power-cut follower 3', 'heal'],
  },
  'disk-faults': {
    isAboutDisks: true,
    lines: [
      'fault leader next-sync-fails',
      'fault follower write-fails',
      'fault follower sync-hangs',
      'fault follower torn-write',
      'fault follower snapshot-fails',
      'corrupt follower',
    ].flatMap((line) => [line, 'heal --repair']),
  },
};

test.each(Object.keys(SCENARIOS))('the texts of %s match the transcript', async (name) => {
  const realTime = await transcriptOf(SCENARIOS[name], 1);
  const slow = await transcriptOf(SCENARIOS[name], SLOW_PACE);
  await expect(`${realTime}\n${slow}`).toMatchFileSnapshot(`transcripts/${name}.txt`);
});
