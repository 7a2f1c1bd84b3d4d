// Drafts of lessons when typed commands and controls alternate, on production nodes in memory.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { isUndisturbed } from '../../../../src/analysis/model/assessment.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { host, leaderId, run, view, watch } from '../watch-backend.ts';

const click = (line) => host.call('command', { command: parseConsoleLine(line).command, confirmed: true });
const healthy = () => waitUntil('the cluster is healthy', () => isUndisturbed(view));

/** Runs the action, and waits until a draft, which samples the cluster every 50 ms, can see the next leader. */
async function failOver(action) {
  const leader = leaderId();
  await action(leader);
  await waitUntil('another node leads', () => ![0, leader].includes(leaderId()));
  const electedAt = view.at;
  await waitUntil('the view is later', () => view.at > electedAt + 100);
}

/** Returns the draft's commands, those that it credits with a new leader, and the actions that it leaves out. */
async function draft() {
  const text = await host.call('lesson:draft', undefined);
  expect(parseLesson(text).title).toBe('My lesson');
  const steps = parse(text).steps.slice(1);
  return {
    lines: steps.flatMap((step) => step.do),
    electing: steps.filter((step) => `${step.expect}`.includes('new leader')).map((step) => step.do.at(-1)),
    omitted: [...text.matchAll(/^# - (?!step \d)(.*)/gm)].map(([, action]) => action),
  };
}

const processes = new Map();
let cluster: ReturnType<typeof persistentMemoryCluster>;

beforeEach(async () => {
  cluster = persistentMemoryCluster();
  const launchNode = cluster.launcher.launch;
  cluster.launcher.launch = (request) => {
    processes.set(request.settings.nodeId, launchNode(request));
    return processes.get(request.settings.nodeId);
  };
  await watch(await cluster.launch());
  await healthy();
});

afterEach(() => host.close());

it('repeats clicks between typed lines', async () => {
  const leader = leaderId();
  await run('set color blue');
  await failOver(() => click(`kill n${leader}`));
  await click(`start n${leader}`);
  const lines = ['set color blue', 'kill leader', 'restart $dead'];
  expect(await draft()).toEqual({ lines, electing: ['kill leader'], omitted: [] });
});

it.each([
  'kill-leader',
  'load 50 --clients 2 --bytes 10 --writes 80',
  'timing --election 300-600 --heartbeat 50 --pre-vote off --fast-detection on --pace 1',
  'fault all sync-delay 5',
])('writes the click "%s" as its line', async (line) => {
  await click(line);
  expect((await draft()).lines).toEqual([line]);
});

it('heals before a change of timing that has ended faults, which it would not do in the lesson', async () => {
  await run('fault all sync-delay 5');
  await waitUntil('the faults are reported', () => view.nodes.every(({ disk }) => disk.length > 0));
  await run('timing etcd');
  await waitUntil('the faults have ended', () => view.nodes.every(({ disk }) => disk.length === 0));
  expect((await draft()).lines).toEqual(['fault all sync-delay 5', 'heal', 'timing etcd']);
});

it('names what it leaves out, and does not credit its effects to a line', async () => {
  await run('status');
  await host.call('keys:write', { key: 'size', value: null, revision: 0 });
  const fault = { ...namedDiskFault('sync-fails'), pathContains: 'segment' };
  await failOver(async () => {
    await host.call('command', {
      command: { type: 'fault', target: { kind: 'leader' }, fault },
      confirmed: true,
    });
    await run('set color blue');
  });
  expect(await draft()).toEqual({
    lines: ['set color blue'],
    electing: [],
    omitted: ['status', 'a custom disk fault', 'changes in the Keys tab'],
  });
});

it('names a fault from outside, and does not expect its failover', async () => {
  await run('set color blue');
  const leader = leaderId();
  await failOver(() => processes.get(leader).kill());
  expect(await draft()).toEqual({
    lines: ['set color blue'],
    electing: [],
    omitted: [`n${leader} exited unexpectedly`],
  });
});

it('names an action that a lesson has performed', async () => {
  await run('set color blue');
  await host.tryOut(parseLesson('title: Other\nisolated: true\nsteps:\n  - do: pause follower'), () => {});
  expect((await draft()).omitted).toEqual([expect.stringMatching(/paus/i)]);
});

it('creates the keys that the commands found, and names those whose values it copies', async () => {
  await host.call('keys:write', { key: 'unused', value: null, revision: 0 });
  const other = new ClusterClient(
    { addresses: view.nodes.map(({ process }) => process.clientAddress) },
    cluster.dial,
  );
  const values = { balance: '100', count: 7, 'doc:1': { cost: '$term' }, secret: 'hunter2', old: 'hunter3' };
  for (const [key, value] of Object.entries(values)) await other.set(key, value);
  await other.set('session', 'a', { ttlMs: 600_000 });
  other.close();
  const lines = [
    'cas balance 100 90',
    'incr count',
    'scan doc:',
    'del secret',
    'set old new',
    'get old count',
    'ttl session',
  ];
  for (const line of lines) await run(line);
  const text = await host.call('lesson:draft', undefined);
  expect(text.match(/^#.*/gm)).toEqual([
    expect.stringContaining('values that you did not type'),
    '# - balance',
    '# - count',
    '# - doc:1',
    expect.stringContaining('placeholders'),
    '# - secret',
    '# - session',
    expect.stringContaining('leaves out'),
    '# - changes in the Keys tab',
  ]);
  expect(text).not.toMatch(/hunter|unused/);
});

/** Each command, with whether it shows the whole value of its key. */
const USES = [
  ['get KEY', true],
  ['get KEY missing', true],
  ['getset KEY new', true],
  ['cas KEY guess new', true],
  ['scan KEY', true],
  ['redis get KEY', true],
  ['redis mget missing KEY', true],
  ['redis getdel KEY', true],
  ['rename KEY KEY:old; get KEY:old', true],
  ['copy KEY KEY:copy; get KEY:copy', true],
  ['append KEY !; get KEY', true],
  ['txn if KEY exists then get KEY', true],
  ['txn if KEY exists then strlen KEY else get KEY', false],
  ['txn if KEY != guess then set other 1', false],
  ['rename KEY KEY:old', false],
  ['copy KEY KEY:copy', false],
  ['append KEY !', false],
  ['strlen KEY', false],
  ['getrange KEY 0 2', false],
  ['setrange KEY 0 x', false],
  ['redis del KEY', false],
  ['redis set KEY new', false],
  ['redis expire KEY 600', false],
  ['exists KEY', false],
  ['keys KEY*', false],
];

async function writeFromOutside(values) {
  const addresses = view.nodes.map(({ process }) => process.clientAddress);
  const other = new ClusterClient({ addresses }, cluster.dial);
  for (const [key, value] of Object.entries(values)) await other.set(key, value);
  other.close();
}

it('copies a value if and only if a reply has shown it', async () => {
  const cases = USES.map(([lines, isShown], at) => ({
    lines,
    isShown,
    key: `k${at}.`,
    value: `secret-${at}.`,
  }));
  await writeFromOutside(Object.fromEntries(cases.map(({ key, value }) => [key, value])));
  let printed = '';
  for (const { lines, key } of cases)
    for (const line of lines.replaceAll('KEY', key).split('; '))
      printed += await run(line).catch(({ message }) => message);
  const text = await host.call('lesson:draft', undefined);
  const setup = parse(text).steps[1].do;
  for (const { lines, isShown, key, value } of cases) {
    expect([printed.includes(value), text.includes(value)], lines).toEqual([isShown, isShown]);
    expect(setup, lines).toContain(`set ${key} "${isShown ? value : 'value'}"`);
  }
});

it('derives a counter from its shown sum, and hides other numbers and the names that were only counted', async () => {
  await writeFromOutside({ a: '41', b: '50', pin: '4711', 'token:9f3a': 'x' });
  for (const line of ['redis incr a', 'redis decrby b 8', 'txn if pin > -1 then set c 1', 'dbsize'])
    await run(line);
  const text = await host.call('lesson:draft', undefined);
  expect(parse(text).steps[1].do).toEqual([
    'set a "41"',
    'set b "50"',
    'set pin "0"',
    'set placeholder:1 "value"',
  ]);
  expect(text).not.toMatch(/4711|9f3a|# - step.*(redis|txn)/);
});

it('closes the connections on which it has read the keys', async () => {
  const connections = () => view.nodes.reduce((sum, { status }) => sum + status.clients.connections, 0);
  const before = connections();
  for (let count = 0; count < 20; count++) await run('incr count');
  const doneAt = view.at;
  await waitUntil('every node has reported again', () =>
    view.nodes.every(({ status }) => status.at > doneAt),
  );
  expect(connections()).toBeLessThan(before + 10);
});

it('waits where a TTL expired', async () => {
  await run('set lock a --ttl 1s');
  await expect.poll(() => run('ttl lock'), { timeout: 20_000, interval: 1200 }).toBe('(nil)');
  await run('set lock b --only-if absent');
  const text = await host.call('lesson:draft', undefined);
  expect(text).toContain('$leader stores no lock within 6s');
  expect(text).not.toMatch(/^#.*(--only-if|instead of \(nil\))/m);
});

it('groups key commands, and expects the last reply', async () => {
  for (const line of ['set sold 0', 'incr sold', 'redis incr sold']) await run(line);
  const { steps } = parse(await host.call('lesson:draft', undefined));
  expect(steps.slice(1)).toMatchObject([{ do: { length: 3 }, expect: ['answer 2'] }]);
});

it('lists each reply that a run of the draft does not repeat', async () => {
  await run('set a 1');
  await writeFromOutside({ a: '2' });
  for (const line of ['cas a 2 3', 'get a']) await run(line);
  const text = await host.call('lesson:draft', undefined);
  expect(text).not.toContain('answer');
  expect(text.match(/^# - .*/gm)).toEqual([
    '# - step 2: "cas a 2 3" failed: Not applied: the current value is "1"',
    '# - step 2: "get a" returned "1" instead of "3"',
  ]);
});

it('repeats a write that waited for a quorum, and restarts the same victim', async () => {
  const [first, second] = [1, 2, 3].filter((id) => id !== leaderId());
  for (const line of [`kill n${first}`, 'set k 1', `kill n${second}`]) await run(line);
  await waitUntil('the leader has stepped down', () => leaderId() === 0);
  const waiting = run('set a 3');
  await waitUntil('the write waits', () => view.writes.at(-1).key === 'a');
  await click(`restart n${second}`);
  await waiting;
  const text = await host.call('lesson:draft', undefined);
  const { steps } = parseLesson(text);
  const lines = ['kill follower', 'set k 1', 'kill follower', 'set a 3', 'restart $dead2'];
  expect(steps.flatMap((step) => step.do)).toEqual(lines);
  expect(steps.at(-1).do[steps.at(-1).background[0] - 1]).toBe('set a 3');
});

it('keeps the names of clients and stale reads, and replaces only the node after "at"', async () => {
  const leader = `n${leaderId()}`;
  await run(`${leader}: set ${leader} 1`);
  await run(`bob: at ${leader} get ${leader} --stale`);
  const text = await host.call('lesson:draft', undefined);
  expect(parseLesson(text).steps.at(-1)).toMatchObject({
    do: [`${leader}: set ${leader} 1`, `bob: at leader get ${leader} --stale`],
    expect: ['answer "1"'],
  });
  expect(text).not.toContain('did not repeat');
});
