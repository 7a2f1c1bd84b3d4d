// Compares the window with the truth while a random user clicks actions and types commands. The properties are:
// 1. The backend accepts exactly what the command table allows. A typed command asks what its control asks.
// 2. Healthy implies that a write succeeds, and that the cluster works after a restart of all nodes.
// 3. No verdict is green while an acknowledged write is missing. A reported loss is real.
// 4. A wait of 1 s (plus four message delays in Slow) without an acknowledgement is reported as an outage, or as slow
//    writes if it repeats and succeeds. A shorter outage needs a failed write or a new term.
// 5. The offered way out reaches Healthy in a bounded number of steps, and loses nothing without a warning.
// 6. Every text can be derived and is complete.
// 7. The cluster is not shown as blocked while writes succeed.
// 8. The length of an outage lies within the witness's bounds. Recovered is not shown while one is open.
// 9. A fault that lost nothing reports no loss.
// 10. No acknowledged write disappears, and no working cluster becomes unable to start, without a warning.
// 11. Corrupt hits an entry that recovery needs. The entries that a result calls damaged or restored match the disks.
// 12. A lesson loses none of the user's keys. Only a lesson file runs on the user's cluster, and only without damage.
// 13. The result's line fits the strip. The line and the verdicts agree with the nodes' states, also in a replay.
// 14. A partition or link fault outlasts a restart of either end, and the stage shows it until it is healed.
// 15. A node that is killed or frozen from outside opens an incident, and nothing else is reported as such a fault.
// 16. Events, Why? and the drawings agree with the processes and the disks: the latest election, the cause of each election,
//     every duration and lag, and the drawn writes. An action that destroys data has a row of its own.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { DELIVERIES } from './delivery.ts';
import {
  catchUp,
  click,
  FORGET_TERM,
  isolate,
  LONG_TIMEOUTS,
  lesson,
  outside,
  plans,
  REFUSED,
  RELAUNCH,
  replayed,
  runPlan,
  type Step,
  typed,
  WAY_OUT,
  WRITE,
  writesAfter,
} from './user-steps.ts';

/** Limits the time for shrinking. A run that has begun always finishes, because it owns the global clock. */
const SHRINK_MS_MAX = 30_000;

for (const [mode, count] of [
  ['running', 4],
  ['step', 1],
  ['sandbox', 1],
] as const) {
  test.each(seedsFrom(SEED, count * VOLUME))(`the window is true in ${mode} mode (%i)`, async (seed) => {
    const property = fc.asyncProperty(plans(seed, mode), async (plan) => void (await runPlan(plan)));
    const result = await fc.check(property, {
      seed,
      numRuns: 1,
      unbiased: true,
      skipAllAfterTimeLimit: SHRINK_MS_MAX,
    });
    if (!result.failed) return;
    const replay = `QUORUMLAB_SEED=${seed} npm run test:unit -- test/src/window`;
    throw new Error(`seed ${seed}: ${fc.stringify(result.counterexample)}\nReplay: ${replay}`, {
      cause: result.errorInstance,
    });
  });
}

const CASES: Record<string, Step[]> = {
  'two disk faults with Heal all between them': [
    click('bit-flip'),
    click('heal'),
    click('corrupt', 2),
    RELAUNCH,
  ],
  "a power cut that loses another client's writes": [
    click('sync-lies', 3),
    click('powerCutAll'),
    click('heal'),
  ],
  'a loss that only the next launch can detect, and another launch': [
    click('sync-lies', 3),
    click('powerCutAll'),
    RELAUNCH,
    RELAUNCH,
  ],
  'a power cut that lets a term repeat': [
    click('sync-lies', 3),
    click('stepDown'),
    click('stepDown'),
    click('powerCutAll'),
    click('heal'),
    WRITE,
    WRITE,
  ],
  'damage that loses the removal of two nodes': [
    typed('member remove n1'),
    typed('member remove n2'),
    typed('kill n3', 'corrupt n3 2'),
  ],
  'a write between two full disks': [typed('fill follower', 'set a 1', 'fill n1', 'fill n2', 'fill n3')],
  'a rejected write on an idle cluster': [click('kill', 2), WRITE, click('heal')],
  'a rejected write in a launch that never had a leader': [WRITE, click('corrupt', 3), RELAUNCH, WRITE],
  'a lossy link to the only follower': [
    typed(LONG_TIMEOUTS),
    WRITE,
    writesAfter('kill follower', 'lose leader follower 80'),
  ],
  'a follower that must catch up to complete a majority': [typed(LONG_TIMEOUTS), WRITE, catchUp(80)],
  'the isolation of a leader with long timeouts': [
    typed(LONG_TIMEOUTS),
    WRITE,
    writesAfter('partition leader'),
  ],
  'a lossy link in Slow': [typed('pace 20'), WRITE, writesAfter('kill follower', 'lose leader follower 60')],
  'a slow fsync on a majority': [WRITE, writesAfter('fault n1 sync-delay 2000', 'fault n2 sync-delay 2000')],
  'a restart on each side of a partition': [typed('partition n1', 'restart n2'), typed('restart n1')],
  'a restart of each end of a lossy link': [typed('lose n1 n2 20', 'restart n2'), typed('restart n1')],
  'a cut whose ends are both down': [
    typed('cut n1 n2', 'kill n1', 'kill n2'),
    typed('restart n1', 'restart n2'),
  ],
  'an outside kill of the leader': [WRITE, outside('kill', 'leader'), WRITE],
  'an outside kill of all nodes': [WRITE, outside('kill', 'all'), WRITE],
  'an outside kill of a damaged majority': [
    WRITE,
    typed('corrupt n1'),
    typed('corrupt n2'),
    WRITE,
    outside('kill', 'all'),
  ],
  'an outside freeze of the leader': [WRITE, outside('freeze', 'leader'), WRITE],
  'an outside freeze of both followers': [WRITE, outside('freeze', 'followers'), WRITE],
  'an outside freeze of all nodes for 11 s': [WRITE, outside('freeze', 'all', 7000)],
  'step mode with frozen nodes': [outside('freeze', 'all'), click('step'), typed('step off')],
  'refused commands in each mode': [REFUSED, typed('step on'), REFUSED, typed('sandbox'), REFUSED],
  'a change of timing with a damaged majority': [click('corrupt', 2), typed('timing paper')],
  'a harmless fault that follows a loss in step mode': [
    click('sync-lies', 3),
    typed('set lost 1', 'step on'),
    click('powerCutAll'),
    typed('heal'),
    typed('set kept 1', 'dismiss'),
    typed('pause follower'),
  ],
};

test.each(Object.entries(CASES))('the window is true after %s', async (_name, steps) => {
  await runPlan({ seed: 1, nodes: 3, setup: ['load stop'], steps });
});

const STORIES: Record<string, Step[]> = {
  'a term that is won twice': [WRITE, FORGET_TERM, click('killLeader'), click('heal')],
  'a lower term after a higher one': [typed('fault all sync-lies', 'step-down', 'step-down'), FORGET_TERM],
  'partitions that replace each other quickly': [0, 0, 0].map((ms) => isolate('leader', ms)),
  'a partition that isolates the leader for a moment': [
    isolate('leader', 2000),
    isolate('follower', 0),
    typed('step-down'),
  ],
  'the removal of one of two partitioned nodes': [
    typed('member add', 'member add'),
    typed('partition n1 n3'),
    typed('member remove n1'),
  ],
  'a node that is added during a partition': [
    typed('partition n1', 'member add', 'member add'),
    typed('member remove n2'),
    typed('member remove n3'),
  ],
  'a second kill of a node that has found no leader': [
    typed('partition n1', 'kill n1', 'restart n1'),
    WRITE,
    typed('kill n1', 'heal'),
  ],
  'Repair and a wipe': [
    typed('set a 1', 'set b 1', 'corrupt n1 3', 'corrupt n2 3', 'corrupt n3 3'),
    typed('kill n1', 'kill n2', 'kill n3', 'heal'),
    typed('repair'),
    typed('wipe n2'),
  ],
  'a diverged log': [
    typed(
      'fault all sync-lies',
      'set a 1',
      'kill follower',
      'power-cut all --discard',
      'restart n2',
      'restart n3',
    ),
    typed('set b 1'),
    typed('restart n1'),
  ],
  'writes that wait longer than a failover': [
    WRITE,
    writesAfter('kill follower', 'kill follower'),
    WRITE,
    click('heal'),
  ],
  'a failover within slow writes': [
    WRITE,
    writesAfter('fault all sync-delay 2000', 'kill leader'),
    click('heal'),
  ],
  'a write that waits for its fsync after the failover': [
    WRITE,
    writesAfter('fault all sync-delay 600', 'kill leader'),
    click('heal'),
  ],
};

test('the story is true after two outages in one result', async () => {
  const steps = [isolate('leader', 2000), isolate('leader', 2000), click('heal')];
  await runPlan({ seed: 1, nodes: 3, setup: ['load 20'], steps });
});

for (const load of ['load stop', 'load 20'])
  test.each(Object.entries(STORIES))(`with ${load}, the story is true after %s`, async (_name, steps) => {
    await runPlan({ seed: 1, nodes: 3, setup: [load], steps });
  });

/** The order of the reply, the report and the exit matters only for a fault that ends its node. */
const MOMENTS = [
  ...['Kill', 'Slow fsync', 'Disk full', 'Corrupt record'].flatMap((fault) =>
    ['prompt reports', 'a late report of the election'].map((order) => [fault, order]),
  ),
  ...['Failing fsync', 'Power cut'].flatMap((fault) =>
    Object.keys(DELIVERIES).map((order) => [fault, order]),
  ),
  ['Kill', 'a late exit'],
];

const IDLE_MOMENTS = [...new Set(MOMENTS.map(([fault]) => fault))].flatMap((fault) =>
  ['each status before its events', 'each status after its events'].map((order) => [fault, order]),
);

for (const role of ['leader', 'follower'] as const) {
  test.each(IDLE_MOMENTS)(
    `with Load off, the result of %s on the ${role} is true at every moment, with %s`,
    async (fault, order) => {
      const steps = [WRITE, replayed(fault, role, DELIVERIES[order])];
      await runPlan({ seed: 1, nodes: 3, setup: ['load stop'], steps });
    },
  );

  test.each(MOMENTS)(
    `the result of %s on the ${role} is true at every moment, with %s`,
    async (fault, order) => {
      await runPlan({
        seed: 1,
        nodes: 3,
        setup: ['load 20'],
        steps: [replayed(fault, role, DELIVERIES[order])],
      });
    },
  );
}

const USED_CASES: Record<string, Step[]> = {
  'a lesson file that cuts the power after fsync has lied': [
    click('sync-lies', 3),
    typed('set unsynced 1'),
    typed('fault n1 clear', 'fault n2 clear', 'fault n3 clear'),
    lesson('own', 3),
  ],
};

test.each(Object.entries(USED_CASES))(
  'the window is true on a used cluster after %s',
  async (_name, steps) => {
    await runPlan({ seed: 1, nodes: 3, isUsed: true, setup: ['load stop'], steps });
  },
);

test('the window is true after an idle node waits for a lost entry that the leader lacks', async () => {
  const steps = [
    click('sync-lies', 2, 437),
    click('powerCut', 2, 2837),
    click('sync-lies', 2, 2809),
    click('any', 1, 4295),
    click('sync-lies', 5, 5240),
    click('restart', 1, 8553),
    click('heal'),
    click('sync-lies', 5, 731),
    click('powerCut', 5, 1797),
    click('heal'),
  ];
  await runPlan({ seed: 810_054, nodes: 3, setup: ['load stop'], steps });
});

test('a power cut on the only node with a lying fsync asks first', async () => {
  const steps = [
    click('powerCut', 1, 1687),
    click('sync-lies', 1, 4258),
    click('powerCut', 2, 4461),
    click('heal'),
  ];
  await runPlan({ seed: 8_400_048, nodes: 3, setup: ['load stop'], steps });
});

test('an acknowledgement between two long waits separates their outages', async () => {
  const steps = [lesson('leader-dies', 2), typed(LONG_TIMEOUTS), WRITE, catchUp(50)];
  await runPlan({ seed: 102_029, nodes: 3, isUsed: true, setup: ['load 5 --clients 1'], steps });
});

test('a failover without writes does not hide earlier slow writes', async () => {
  const steps = [
    click('heal', 1, 184),
    click('sync-lies', 2, 5294),
    click('powerCutAll', 5, 6647),
    click('heal', 1, 1018),
    typed('cut n2 n1 --one-way'),
    typed('restart n1'),
    writesAfter('fault n1 sync-delay 2000', 'fault n2 sync-delay 2000'),
  ];
  await runPlan({ seed: 102_114, nodes: 3, setup: ['load stop'], steps });
});

test('a slow write that follows slow writes and an idle period is no outage', async () => {
  const steps = [
    lesson('leader-dies', 2),
    click('heal', 1, 1247),
    REFUSED,
    writesAfter('fault n1 sync-delay 2000', 'fault n2 sync-delay 2000'),
    click('sync-lies', 5, 4891),
    WRITE,
  ];
  await runPlan({ seed: 1_110_309, nodes: 3, isUsed: true, setup: ['load stop'], steps });
});

test('a retried write that the re-elected leader acknowledges ends the outage', async () => {
  const steps = [writesAfter('kill follower', 'lose leader follower 70')];
  await runPlan({ seed: 3_170_037, nodes: 3, isUsed: true, setup: ['load 5 --clients 1'], steps });
});

test('over lossy links, another client can write while a write of the app has timed out', async () => {
  const steps = [
    outside('freeze', 'all', 1000),
    typed('kill leader'),
    click('corrupt', 1, 3574),
    click('snapshot', 1, 1201),
    click('powerCutAll', 5, 9153),
    WAY_OUT,
    catchUp(80),
    click('any', 1, 3480),
    click('bit-flip', 1, 4347),
    click('snapshot', 5, 9546),
    click('kill', 1, 1699),
    typed('pace 5'),
    WRITE,
    writesAfter('lose n1 n2 60', 'lose n1 n3 60', 'lose n2 n3 60'),
  ];
  await runPlan({ seed: 4_170_227, nodes: 3, setup: ['load 5 --clients 1'], steps });
});

test('in Slow, a write that opens a session is answered one round trip after the outage', async () => {
  const steps = [click('powerCutAll'), typed('pace 20'), WRITE, catchUp(50)];
  const setup = ['load stop'];
  await runPlan({ seed: 1_494_169_748, nodes: 3, isUsed: true, allowsSessionDelay: true, setup, steps });
});

test('a reply that the load discards after a timeout does not end the outage', async () => {
  const steps = [typed('pace 20'), WRITE, catchUp(50)];
  await runPlan({ seed: 14_000_063, nodes: 5, setup: ['load 5 --clients 1'], steps });
});

test('writes of the load can time out on slow disks while another client succeeds', async () => {
  const steps = [
    typed('pace 20'),
    WRITE,
    writesAfter('fault n1 sync-delay 2000', 'fault n2 sync-delay 2000'),
    click('sync-lies', 1, 0),
    lesson('flipped-bit', 0, 'close'),
    outside('freeze', 'all', 1000),
  ];
  const opening = [lesson('leader-dies', 2, 'close')];
  await runPlan({ seed: 1_927_172_391, nodes: 3, opening, setup: ['load 5 --clients 1'], steps });
});

test('a write from step mode waits for its paused node while another client succeeds', async () => {
  const steps = [typed('set x 1'), click('any', 1, 0)];
  await runPlan({ seed: 1_927_172_145, nodes: 3, isUsed: true, setup: ['load stop', 'step on'], steps });
});

test('a negative value of a key is a complete text', async () => {
  const setup = ['load stop', 'sandbox', 'timeout n1', 'settle', 'set x 0', 'settle'];
  await runPlan({ seed: 1_927_172_093, nodes: 3, setup, steps: [typed('incr stock -1'), typed('settle')] });
});

test('a plan gives the same transcript each time', async () => {
  const plan = {
    seed: SEED,
    nodes: 3,
    setup: ['load 5 --clients 1'],
    steps: [click('corrupt'), click('powerCutAll')],
  };
  expect(await runPlan(plan)).toEqual(await runPlan(plan));
});
