// Lessons that end at unplanned points, on production nodes in memory. The backend and the next lesson must continue.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import type { LessonView } from '../../../../src/analysis/model/cluster-view.ts';
import type { PanelHost } from '../../../../src/backend/cluster-backend.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { eventually } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';

let host: PanelHost;

const { launch, dial } = persistentMemoryCluster();

async function open(): Promise<void> {
  host = await launch();
  await host.started;
}

beforeAll(open);

afterAll(() => host.close());

const shown = async () => (await host.call('cluster:view', undefined)).lesson ?? null;

/** Resolves to the lesson once it waits for its reader, or has ended. */
async function begin(title: string, steps: string): Promise<LessonView> {
  await host.call('lesson:start', { onOwnCluster: true, text: `title: ${title}\nsteps:\n${steps}` });
  // It has said what it will do.
  await host.call('lesson:next', {});
  return eventually(`${title} waits`, async () => {
    const lesson = await shown();
    return lesson?.title === title && (lesson.waitsFor ?? lesson.ended) !== null ? lesson : null;
  });
}

async function run(line: string): Promise<string> {
  const { lines } = await host.call('console:execute', { line, confirmed: true });
  return lines.map(({ text }) => text).join('\n');
}

it('what is typed is judged, also when one node alone is asked', async () => {
  for (const line of ['set colour blue', 'at n2 get colour', 'at n3 get colour']) await run(line);
  const judged = async () => (await host.call('cluster:view', undefined)).judgement?.operations;
  await eventually('three answers', async () => (await judged()) === 3);
});

it('the pace that the cluster has already starts no node anew', async () => {
  const processes = async () =>
    (await host.call('cluster:view', undefined)).nodes.map(({ process }) => process);
  const before = await processes();
  expect(await run('pace 1')).toBe('The slowdown factor is already 1');
  expect(await processes()).toEqual(before);
});

it('a file says what it will do, and does nothing before its reader agrees', async () => {
  await host.call('lesson:start', {
    onOwnCluster: true,
    text: 'title: x\nsteps:\n  - do: [wipe n1, wipe $former]',
  });
  await run('slow n1 n2 5');
  const lesson = await shown();
  expect(lesson?.waitsFor).toBe('next');
  expect(lesson?.lines).toMatchObject([{ text: expect.stringContaining('› wipe n1\n› wipe $former\n') }]);
  await host.call('lesson:stop', undefined);
  expect(await shown()).toBeNull();
  const stoppedAt = Date.now();
  const { nodes } = await eventually('every node reports its faults again', async () => {
    const view = await host.call('cluster:view', undefined);
    return view.nodes.every(({ status }) => status?.at > stoppedAt) ? view : null;
  });
  expect(nodes.flatMap(({ links }) => links)).toHaveLength(1);
  await run('heal');
  await eventually('the nodes report no fault', async () =>
    (await host.call('cluster:view', undefined)).nodes.every(({ links }) => links.length === 0),
  );
});

it('a file that only sets the timing says that all nodes start anew', async () => {
  await host.call('lesson:start', { onOwnCluster: true, text: 'title: x\npace: 2\nsteps:\n  - say: Slow.' });
  expect((await shown())?.lines).toMatchObject([{ text: expect.stringContaining('restarts all nodes') }]);
  await host.call('lesson:stop', undefined);
});

const openWindow = () =>
  createSwitchableHost({ own: host, attach: () => Promise.reject(new Error('unused')) });

it("starts and restarts a built-in lesson on a new cluster at the speed of the user's", async () => {
  const window = openWindow();
  const untilFirstStop = () =>
    eventually('the first stop', async () => {
      const view = await window.call('cluster:view', undefined);
      return view.lesson?.waitsFor ? view : null;
    });
  await run('pace 2');
  await window.call('lesson:start', { name: 'power-cut' });
  const first = window.info;
  expect(first.isStandIn).toBe(true);
  expect((await untilFirstStop()).nodes[0]?.process.pace).toBe(2);
  await window.call('lesson:restart', undefined);
  expect(window.info).not.toBe(first);
  expect((await untilFirstStop()).nodes[0]?.process.pace).toBe(2);
  expect(await shown()).toBeNull();
  await window.call('lesson:stop', undefined);
  await run('pace 1');
});

/** Continues past the notice of a file, and waits for the end. */
async function finish(window) {
  await window.call('lesson:next', {});
  return eventually('the end', async () => {
    const { lesson } = await window.call('cluster:view', undefined);
    if (lesson?.waitsFor) await window.call('lesson:next', {});
    return lesson?.ended ?? lesson?.stall;
  });
}

it("runs a file on a temporary cluster, and on the user's only on request", async () => {
  const window = openWindow();
  const text = 'title: x\nsteps:\n  - do: [set color blue, at $leader set old 1, get other, set k$term 1]';
  await run('set color mine');
  await window.call('lesson:start', { text });
  expect((await window.call('cluster:view', undefined)).lesson?.stop?.prompt.ownClusterOffer).toContain(
    'your values of: color, old, the keys of "set k$term 1".',
  );
  expect(await finish(window)).toMatchObject({ held: true });
  expect(await run('get color')).toBe('"mine"');

  await window.call('lesson:restart', { onOwnCluster: true });
  expect(window.info.isStandIn).toBeUndefined();
  await finish(window);
  await window.call('lesson:stop', undefined);
  expect(await run('get color')).toBe('"blue"');
});

it("does not show the user's cluster between two lessons, or during a restart", async () => {
  const window = openWindow();
  const standIns = [];
  window.onSwitched(() => standIns.push(window.info.isStandIn));
  await window.call('lesson:start', { name: 'power-cut' });
  await window.call('lesson:start', { text: 'title: x\nsteps:\n  - say: One.', replace: true });
  await window.call('lesson:next', {});
  await window.call('lesson:restart', undefined);
  expect(standIns).toEqual([true, true, true]);
  await window.call('lesson:stop', undefined);
});

it.each([
  ['', 'lesson:00001'],
  ['format: 2\n', 'quorumlab:lesson:00001'],
])('a file with "%s" writes %s on a temporary cluster', async (format, key) => {
  const window = openWindow();
  const text = `${format}title: x\nsteps:\n  - expect: n1 stores ${key} = write 1 within 10s`;
  await window.call('lesson:start', { text });
  expect(await finish(window)).toMatchObject({ held: true });
  await window.call('lesson:stop', undefined);
});

it.each(['pause n2', 'partition n3', 'corrupt n2'])(
  'keeps a file on its temporary cluster after "%s"',
  async (line) => {
    const window = openWindow();
    for (const each of ['set a 1', 'delete a', line]) await run(each);
    await window.call('lesson:start', { text: 'title: x\nsteps:\n  - do: power-cut all' });
    await expect(window.call('lesson:restart', { onOwnCluster: true })).rejects.toThrow('cannot start');
    expect(window.info.isStandIn).toBe(true);
    await window.call('lesson:stop', undefined);
    await run('heal --repair');
    await eventually('no damage', async () =>
      (await host.call('cluster:view', undefined)).nodes.every(({ process }) => !process.damage),
    );
  },
);

it('does not begin if a node was paused during the notice', async () => {
  await host.call('lesson:start', { onOwnCluster: true, text: 'title: x\nsteps:\n  - say: All are up.' });
  await run('pause n2');
  await host.call('lesson:next', {});
  expect(await eventually('the end', async () => (await shown())?.ended?.why)).toContain('n2 is paused');
  await host.call('lesson:stop', undefined);
  const { nodes } = await host.call('cluster:view', undefined);
  expect(nodes.map(({ process }) => process.state)).toEqual(['running', 'paused', 'running']);
  await run('resume n2');
});

it('one that has cut all links is healed before its keys are removed, and the next one waits for that', async () => {
  await begin('Apart', '  - do: partition n1 | n2 | n3\n  - say: Nobody leads.');
  const ended = host.call('lesson:stop', undefined);
  await begin('Whole', '  - say: Somebody leads.');
  await ended;
  expect(await shown()).toMatchObject({ title: 'Whole', waitsFor: 'next' });
  await host.call('lesson:stop', undefined);
  expect(await shown()).toBeNull();
  expect(await run('scan quorumlab:lesson:')).toBe('0 keys');
});

const names = async () =>
  (await host.call('cluster:view', undefined)).nodes.map(({ process }) => process.nodeId);

it('one that is ended while it adds a node takes the node away again', async () => {
  const one = '  - say: Three.\n  - do: member add\n  - say: Four.';
  await begin('More', one);
  await host.call('lesson:next', {});
  await eventually('a fourth node', async () => (await names()).length === 4);
  await host.call('lesson:stop', undefined);
  expect(await names()).toEqual([1, 2, 3]);
});

it('a node that was added after its end stays, and one that it added itself is gone when the next one begins', async () => {
  await begin('Short', '  - do: ping');
  await run('member add');
  await host.call('lesson:stop', undefined);
  const [, , , added] = await names();
  expect(added).toBeDefined();
  await run(`member remove n${added}`);
  expect((await begin('More', '  - do: member add')).ended?.held).toBe(true);
  await begin('Three', '  - say: Somebody leads.');
  expect(await names()).toEqual([1, 2, 3]);
  await host.call('lesson:stop', undefined);
});

it('what is broken, slowed and loaded after its end stays so when it is closed', async () => {
  expect((await begin('Over', '  - do: [load 20, slow n1 n2 5, load stop, heal]')).ended?.held).toBe(true);
  for (const line of ['pace 2', 'slow n1 n2 5', 'load 20 --writes 0']) await run(line);
  const state = async () => {
    const { nodes, workload } = await host.call('cluster:view', undefined);
    return [workload.running, ...nodes.map(({ process, links }) => [process.at, links.length])];
  };
  const before = await state();
  await host.call('lesson:stop', undefined);
  expect(await state()).toEqual(before);
  const pace = async () => (await host.call('cluster:view', undefined)).nodes[0]?.process.pace;
  expect(await pace()).toBe(2);
  for (const line of ['load stop', 'pace 1']) await run(line);
  expect(await pace()).toBeUndefined();
});

it('a load that ran before it goes on when it is closed, and so do faults that were made after its end', async () => {
  const state = async () => {
    const { nodes, workload } = await host.call('cluster:view', undefined);
    return [workload.running, workload.ratePerSecond, ...nodes.map(({ links }) => links.length)];
  };
  await run('load 20 --writes 0');
  await begin('Under way', '  - do: slow n1 n2 5\n  - say: It is slow.');
  await host.call('lesson:stop', undefined);
  expect(await state()).toEqual([true, 20, 0, 0, 0]);
  await begin('Over', '  - do: ping');
  await run('slow n1 n2 5');
  await host.call('lesson:stop', undefined);
  expect(await state()).toEqual([true, 20, 1, 0, 0]);
  await run('heal');
  await begin('Its own', '  - do: load 30 --writes 0');
  await host.call('lesson:stop', undefined);
  expect(await state()).toEqual([false, 30, 0, 0, 0]);
});

it('one that ends without a leader has its keys removed once the cluster is healed', async () => {
  expect((await begin('Dark', '  - do: power-cut all')).ended?.tally?.lost).toBeNull();
  await host.call('lesson:stop', undefined);
  expect(await run('scan quorumlab:lesson:')).toBe('0 keys');
});

it('one that loses a write was not as expected, unless its file says that it loses some', async () => {
  const losing = '  - expect: writes within 5s\n  - do: delete quorumlab:lesson:00001';
  const { ended, lines } = await begin('Loses', losing);
  expect(ended).toMatchObject({ held: false, tally: { lost: 1 } });
  expect(lines.at(-1)).toMatchObject({ kind: 'expected', text: 'nothing lost', held: false });
  await host.call('lesson:stop', undefined);
  const meant = await begin('Means it', `${losing}\nloses: true`);
  expect(meant.ended).toMatchObject({ held: true, tally: { lost: 1 } });
  await host.call('lesson:stop', undefined);
});

it("keys of a load that was started after the lesson's end stay", async () => {
  await begin('Loaded', '  - do: [load 200]\n    expect: writes within 5s\n  - do: load stop');
  expect(await run('scan quorumlab:load:')).toBe('0 keys');
  await run('set quorumlab:load:1 later');
  await host.call('lesson:stop', undefined);
  expect(await run('get quorumlab:load:1')).toBe('"later"');
});

it("a lesson's load writes no key of the user, and its keys are removed", async () => {
  await run('delete quorumlab:load:1');
  await begin('Loads', '  - do: load 200\n    expect: writes within 5s\n  - say: It continues.');
  await eventually('a key of its load', async () => (await run('scan quorumlab:load:')) !== '0 keys');
  expect([await run('scan load:'), await run('scan lesson:')]).toEqual(['0 keys', '0 keys']);
  await host.call('lesson:stop', undefined);
  expect(await run('scan quorumlab:load:')).toBe('0 keys');
});

it('keys are equal whatever their values are', async () => {
  const [node] = (await host.call('cluster:view', undefined)).nodes;
  const client = new ClusterClient({ addresses: [node?.process.clientAddress ?? ''] }, dial);
  await client.set('big', 2n ** 70n);
  client.close();
  const { ended } = await begin('Equal', '  - expect: keys equal within 10s');
  expect(ended?.held).toBe(true);
  await host.call('lesson:stop', undefined);
});

it('a command that times out offers Retry and Skip with a plain message', async () => {
  await host.call('lesson:start', {
    onOwnCluster: true,
    text: 'title: x\nsteps:\n  - do: [pause n2, at n2 get a, resume n2]',
  });
  await host.call('lesson:next', {});
  const stall = await eventually('a stall', async () => (await shown())?.stall ?? null);
  expect(stall).toMatchObject({
    line: 'at n2 get a',
    error: 'The cluster did not complete the request in time.',
  });
  await host.call('lesson:resolve', { choice: 'skip' });
  const ended = await eventually('the end', async () => (await shown())?.ended ?? null);
  expect(ended).toMatchObject({ held: false, hasSkips: true });
  await host.call('lesson:stop', undefined);
});

it('runs a sandbox lesson beside the own cluster, across a reset, and returns afterward', async () => {
  const window = openWindow();
  const text = `title: x
sandbox: true
steps:
  - do: [timeout n1, settle, set x 1, settle]
    expect: n1 n2 n3 have log 1
  - do: [sandbox reset, rule one-vote off, timeout n1, timeout n2, settle]
    expect: [n1 n2 n3 have an empty log, violates oneLeaderATerm]`;
  await window.call('lesson:start', { text });
  expect(window.info.isSandbox).toBe(true);
  await window.call('lesson:next', {});
  const end = await eventually('the end or a stall', async () => {
    const { lesson } = await window.call('cluster:view', undefined);
    return lesson?.ended ?? lesson?.stall;
  });
  expect(end).toEqual({ held: true, why: null });
  await window.call('lesson:stop', undefined);
  expect(window.info.isSandbox).toBeUndefined();
});

it('stops its writer in step mode, and leaves step mode at its end', async () => {
  const steps =
    '  - do: [step on, settle, set stepped 1]\n    expect: pending\n  - do: settle\n    expect: nothing pending';
  const { ended } = await begin('Stepped', steps);
  expect(ended).toMatchObject({ held: true, tally: { lost: 0 } });
  expect((await host.call('cluster:view', undefined)).step ?? null).toBeNull();
  await host.call('lesson:stop', undefined);
  await run('delete stepped');
});

it('a reset that is refused leaves it as it is', async () => {
  await begin('Undisturbed', '  - say: Somebody leads.');
  const slowed = run('pace 2');
  expect(await run('reset')).toContain('being reset');
  await slowed;
  expect(await shown()).toMatchObject({ title: 'Undisturbed', waitsFor: 'next' });
  await host.call('lesson:stop', undefined);
});

it('one about a node that has left does not begin', async () => {
  // A membership change is refused until the cluster has a leader.
  await eventually('n3 is removed', async () => (await run('member remove n3')).includes('was removed'));
  await eventually('a node is added', async () => (await run('member add')).includes('has caught up'));
  const started = host.call('lesson:start', {
    onOwnCluster: true,
    text: 'title: x\nsteps:\n  - do: restart n3',
  });
  await expect(started).rejects.toThrow('about n3, which has left');
});

it('a reset ends it, and what was typed before is forgotten', async () => {
  await run('set colour blue');
  await begin('Interrupted', '  - say: Somebody leads.');
  await run('reset');
  expect(await shown()).toBeNull();
  await expect(host.call('lesson:draft', undefined)).rejects.toThrow('Nothing was typed');
  await begin('After it', '  - say: Somebody leads.');
  await host.call('lesson:stop', undefined);
});

it.each([
  ['Open', '  - say: Somebody leads.'],
  ['Dark', '  - do: power-cut all\n  - say: Nobody leads.'],
])('its keys are gone also when the panel is closed meanwhile: %s', async (title, steps) => {
  await begin(title, steps);
  await host.close();
  await open();
  await eventually('no keys', async () => (await run('scan quorumlab:lesson:')) === '0 keys');
});

it('keys of "Kill the leader" are gone too when the panel was closed meanwhile', async () => {
  await eventually('the leader can be killed', () =>
    host.call('command', { command: { type: 'killLeader' } }).then(({ ok }) => ok || null),
  );
  const keys = () => run('scan quorumlab:kill-the-leader:');
  await eventually('it writes', async () => (await keys()) !== '0 keys');
  await host.close();
  await open();
  await eventually('no keys', async () => (await keys()) === '0 keys');
});
