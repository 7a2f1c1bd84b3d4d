// Properties of the sandbox on seeded random schedules.
import { expect, it } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { BEARABLE_DISK_FAULTS } from '../../../../engine/protocol/control/faults.ts';
import { EDITABLE_RULES, EXTENSIONS, SAFETY_RULES } from '../../../../engine/protocol/control/stepping.ts';
import { RULE_DEFINITIONS } from '../../../../src/sandbox/rule-language/editable-rules.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';

const seeds = (count: number) => seedsFrom(SEED, count * VOLUME);
const ALL_RULES = [...SAFETY_RULES, ...EXTENSIONS];

/** Even seeds start here, because random moves rarely get as far as a membership change. */
const WITH_LEARNER = 'timeout n1, settle, set x 0, settle, member add, settle';

/** Returns a command that may be rejected. Only the listed rules are switched. */
async function randomLine({ view }: Sandbox, random: Random, rules: readonly string[]): Promise<string> {
  const { nodes, step } = await view();
  const node = () => `n${random.pick(nodes).process.nodeId}`;
  const newest = `n${nodes.at(-1)?.process.nodeId}`;
  const id = step?.held.length ? random.pick(step.held).id : 1;
  const choices: [weight: number, line: string][] = [
    [20, `deliver ${id}`],
    [10, 'play'],
    [8, 'deliver all'],
    [8, 'settle'],
    [8, `timeout ${node()}`],
    [8, `set x ${random.below(1000)}`],
    [4, `at ${node()} set x ${random.below(1000)}`],
    [4, `at ${node()} get x`],
    [1, `at ${node()} ping`],
    [1, `at ${node()} set t v --ttl 5ms`],
    [4, `drop ${id}`],
    [2, `duplicate ${id}`],
    [2, `${random.pick(['kill', 'power-cut', 'pause'])} ${node()}`],
    [3, `${random.pick(['restart', 'resume'])} ${node()}`],
    [2, `partition ${node()}`],
    [3, 'heal'],
    [2, `${random.pick(['stop', 'step-down', 'campaign', 'snapshot'])} ${node()}`],
    [2, `fault ${node()} ${random.pick(BEARABLE_DISK_FAULTS)}`],
    [1, 'get a b c d e x'],
    [3, `retry ${node()}`],
    [3, `snapshot ${node()}`],
    [2, 'member add'],
    [3, `member promote ${newest}`],
    [1, `member remove ${node()}`],
    [2, `member replace ${node()} ${newest}`],
    [3, `rule ${random.pick(rules)} ${random.pick(['on', 'off'])}`],
  ];
  return random.pick(choices.flatMap(([weight, line]) => Array<string>(weight).fill(line)));
}

it.each(seeds(2))(
  'the same moves give the same state, without the rejected commands (seed %i)',
  async (seed) => {
    const [first, second, random] = [await openSandbox(), await openSandbox(), new Random(seed)];
    if (seed % 2 === 0) for (const sandbox of [first, second]) await sandbox.run(WITH_LEARNER);
    for (let count = 0; count < 80; count++) {
      const line = await randomLine(first, random, ALL_RULES);
      const before = (await first.view()).step?.moves?.count;
      await first.execute(line);
      if ((await first.view()).step?.moves?.count !== before) await second.execute(line);
      expect(await second.state(), line).toEqual(await first.state());
    }
  },
);

it.each(seeds(2))('undo restores each earlier state, and redo each later one (seed %i)', async (seed) => {
  const [sandbox, random] = [await openSandbox(), new Random(100 + seed)];
  const snapshot = async () => {
    const { feed, clusterId } = await sandbox.view();
    return { ...(await sandbox.state()), feed, clusterId };
  };
  if (seed % 2 === 0) await sandbox.run(WITH_LEARNER);
  const prepared = (await sandbox.view()).step?.moves?.count ?? 0;
  const snapshots = [];
  while (snapshots.length < 20) {
    const before = await snapshot();
    await sandbox.execute(
      random.chance(0.03) ? 'sandbox reset' : await randomLine(sandbox, random, ALL_RULES),
    );
    if ((await sandbox.view()).step?.moves?.count !== prepared + snapshots.length) snapshots.push(before);
  }
  const last = await snapshot();
  for (const expected of snapshots.toReversed()) {
    await sandbox.run('undo');
    expect(await snapshot()).toEqual(expected);
  }
  for (const expected of [...snapshots.slice(1), last]) {
    await sandbox.run('redo');
    expect(await snapshot()).toEqual(expected);
  }
});

it.each(seeds(2))('no edited rule stops a node (seed %i)', async (seed) => {
  const [sandbox, random] = [await openSandbox(3, seed % 2 === 0 || 'paper'), new Random(300 + seed)];
  await sandbox.run(WITH_LEARNER);
  for (let count = 0; count < 100; count++) {
    const rule = random.pick(EDITABLE_RULES);
    const { mistakes, parameters, returnsNumber } = RULE_DEFINITIONS[rule];
    const number = parameters.find((name) => !/^(is|has)/.test(name)) ?? '1';
    const extremes = returnsNumber
      ? ['99', '-1', `${number} + 1`]
      : ['true', 'true', 'false', `${number} % 2 == 1 / 0`];
    const sources = [...extremes, random.pick(mistakes).expression];
    if (count % 5 === 0) await sandbox.run(`rule ${rule} = ${JSON.stringify(random.pick(sources))}`);
    const line = await randomLine(sandbox, random, EXTENSIONS);
    if (/^(stop|fault|member re)/.test(line)) continue;
    await sandbox.execute(line);
    if (/^(kill|power-cut)/.test(line)) await sandbox.execute(line.replace(/^\S+/, 'restart'));
    const down = (await sandbox.view()).nodes
      .map(({ process }) => process)
      .filter(({ state }) => state !== 'running' && state !== 'paused');
    expect(down, line).toEqual([]);
  }
});

it('finds no violation while all safety rules are on', async () => {
  let committed = 0;
  for (const seed of seeds(4)) {
    const [sandbox, random] = [await openSandbox(seed % 3 === 0 ? 5 : 3), new Random(200 + seed)];
    if (seed % 2 === 0) await sandbox.run(WITH_LEARNER);
    for (let count = 0; count < 150; count++)
      await sandbox.execute(await randomLine(sandbox, random, EXTENSIONS));
    const { step, nodes } = await sandbox.view();
    expect(step?.violations, `seed ${seed}`).toEqual([]);
    committed += Math.max(...nodes.map(({ status }) => status?.raft.commitIndex ?? 0));
  }
  // Schedules that commit nothing would prove little.
  expect(committed).toBeGreaterThan(8 * VOLUME);
});
