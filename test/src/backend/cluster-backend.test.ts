// The backend of production nodes on the memory host: the console, the recorder and the incident reducer.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { openMemoryBackend } from './memory-launches.ts';
import { allUp, batches, host, run, view, watch } from './watch-backend.ts';

beforeAll(async () => {
  await watch(await openMemoryBackend());
  await allUp();
});

afterAll(() => host.close());

function leader(): { nodeId: number; term: number } {
  const node = leaderOf(view);
  if (node?.status == null) throw new Error('nobody leads');
  return { nodeId: node.process.nodeId, term: node.status.raft.currentTerm };
}

it.each([
  ['mset b:1 x "b 2" y', 'OK, 2 keys', ': b:1, "b 2"'],
  ['txn bulk-set b:1=1 b:2=2 b:3=3 b:4=4', 'bulk-set: OK, 4 keys', ': b:1, b:2, b:3, …'],
])(
  'the reply to %s names its first keys beside the text that lessons compare',
  async (line, text, suffix) => {
    const { lines } = await host.call('console:execute', { line });
    expect(lines.at(-1)).toMatchObject({ text, suffix });
  },
);

it('the console speaks every key command with the cluster', async () => {
  expect(await run('set greeting "hello world"')).toBe('OK');
  expect(await run('get greeting')).toBe('"hello world"');
  expect(await run('get nothing')).toBe('(nil)');
  expect(await run('strlen greeting')).toBe('11');
  expect(await run('cas lock me --absent')).toBe('OK');
  await expect(run('cas lock you --absent')).rejects.toThrow('Not applied: the current value is "me"');
  expect(await run('incr visits')).toBe('1');
  expect(await run('incr visits 41')).toBe('42');
  await expect(run('incr greeting')).rejects.toThrow(/INVALID_ARGUMENT/);
  expect(await run('bulk-set a:1=x a:2=y')).toBe('OK, 2 keys');
  expect(await run('scan a:')).toBe('a:1  "x"\na:2  "y"\n2 keys');
  expect(await run('scan a: --limit 1')).toMatch(/1 key; more keys exist/);
  expect(await run('del a:1 a:2')).toBe('delete a:1: OK\ndelete a:2: OK');
  await expect(run('del a:1')).rejects.toThrow('Not applied: the key does not exist');
  expect(await run('ping')).toBe('PONG');
  expect(await run('help cas')).toContain('cas <key> [expected] <new> [--absent]');
  expect(await run('help')).toContain('partition');
});

it('an entry says what it holds and how far it has come', async () => {
  expect(await run('set colour black')).toBe('OK');
  const { nodeId } = leader();
  const { lastIndex } = await host.call('node:entries', { nodeId, from: 1, count: 1 });
  const { entries } = await host.call('node:entries', { nodeId, from: lastIndex, count: 1 });
  expect(entries[0]).toMatchObject({ index: lastIndex, kind: 'command', words: 'set "colour" = "black"' });
  expect(entries[0]?.life.applied).toBeGreaterThan(0);
  await expect(host.call('node:entries', { nodeId, from: 1, count: 1000 })).rejects.toThrow('count');
});

it('the console gives keys an end, does transactions, and watches what happens', async () => {
  expect(await run('set session ada --ttl 1h')).toBe('OK');
  expect(await run('ttl session')).toMatch(/^(1h|59m 5\ds)$/);
  expect(await run('persist session')).toBe('OK');
  expect(await run('ttl session')).toBe('no TTL');
  expect(await run('expire session 2m')).toBe('OK');
  await expect(run('expire nothing 2m')).rejects.toThrow('the key does not exist');
  await expect(run('set session bob --only-if absent')).rejects.toThrow('the existing data is unchanged');

  const watch = await host.call('console:execute', { line: 'watch tx:' });
  expect(watch).toMatchObject({ ok: true, watchId: expect.any(Number) });
  const seen = () =>
    batches.flatMap(({ items }) =>
      items.flatMap((item) =>
        item.type === 'watch' && item.watchId === watch.watchId ? item.lines.map(({ text }) => text) : [],
      ),
    );
  expect(await run('txn if tx:a missing then set tx:a 1; incr tx:n 2 else get tx:a')).toBe(
    'then: the conditions hold\nset tx:a: OK\nincr tx:n: 2',
  );
  expect(await run('txn if tx:a missing then set tx:a 1 else get tx:a; ttl tx:a')).toBe(
    'else: a condition does not hold\nget tx:a: "1"\nttl tx:a: no TTL',
  );
  await run('del tx:a');
  await waitUntil('the watch has seen it', () => seen().length >= 3);
  expect(seen()).toEqual([
    expect.stringMatching(/^@\d+ +put +tx:a {2}"1"$/),
    expect.stringMatching(/^@\d+ +put +tx:n {2}2$/),
    expect.stringMatching(/^@\d+ +delete +tx:a$/),
  ]);
  expect(await run(`unwatch ${watch.watchId}`)).toBe('Stopped 1 watch');
  await waitUntil('the end of the watch is reported', () => seen().at(-1) === 'The watch has ended');
  await expect(run(`unwatch ${watch.watchId}`)).rejects.toThrow(/There is no watch/);
});

it("a bare watch hides the app's keys and says so", async () => {
  const { watchId, lines } = await host.call('console:execute', { line: 'watch' });
  expect(lines[0].text).toContain('except quorumlab:*');
  for (const key of ['quorumlab:a', 'quorumlab:b', 'own']) await run(`set ${key} 1`);
  const seen = () =>
    batches.flatMap(({ items }) => items).flatMap((item) => (item.watchId === watchId ? item.lines : []));
  await waitUntil('the change is listed', () => seen().some(({ text }) => text.includes('own')));
  expect(seen().map(({ tone }) => tone)).toEqual(['table']);
  await run('unwatch');
  for (const key of ['quorumlab:a', 'quorumlab:b', 'own']) await run(`del ${key}`);
});

it('a receipt names the leader, the term, and an index that rises', async () => {
  const first = await host.call('console:execute', { line: 'set k 1' });
  const second = await host.call('console:execute', { line: 'set k 2' });
  expect(first.receipt).toMatchObject({ node: leader().nodeId, term: leader().term });
  expect(second.receipt?.index).toBeGreaterThan(first.receipt?.index ?? Infinity);
  expect(await run('status')).toMatch(
    new RegExp(`n${leader().nodeId} is the leader in term ${leader().term}; 3 of 3`),
  );
});

it('killing the leader under load: one gap between acknowledgements, and never a dead leader in any picture', async () => {
  const before = leader();
  const start = structuredClone(view);
  const from = batches.length;
  const gapsBefore = view.failovers.length;
  await run('load 300 --clients 8 --bytes 32');
  await expect(run('load max --clients 1000 --bytes 1048576')).rejects.toThrow(
    'at most 32 clients, or smaller values',
  );
  await waitUntil('the load runs', () => view.workload.acknowledged > 100);
  await run('kill leader');
  const ended = () => view.failovers[gapsBefore]?.gapMs != null;
  await waitUntil('clients can write again', ended);
  const acknowledged = view.workload.acknowledged;
  await waitUntil('the load continues', () => view.workload.acknowledged > acknowledged + 100);
  await run('load stop');

  const gap = view.failovers[gapsBefore];
  expect(gap).toMatchObject({
    fromLeader: before.nodeId,
    fromTerm: before.term,
    measuredFrom: 'acknowledgement',
  });
  expect(gap?.gapMs).toBeGreaterThan(1);
  expect(gap?.toTerm).toBeGreaterThan(before.term);
  expect(gap?.toLeader).not.toBe(before.nodeId);
  expect(view.workload.failed).toBe(0);

  let picture = start;
  const leaders = new Map<number, number>();
  for (const batch of batches.slice(from)) {
    picture = reduceBatch(picture, batch);
    for (const { process, status } of picture.nodes) {
      if (status?.raft.role !== 'leader') continue;
      expect(process.state).toBe('running');
      const { currentTerm } = status.raft;
      expect(leaders.get(currentTerm) ?? process.nodeId).toBe(process.nodeId);
      leaders.set(currentTerm, process.nodeId);
    }
  }
  expect(leaders.size).toBeGreaterThanOrEqual(2);
  await run('heal');
  await allUp();
});

it('the node that was away catches up after its restart', async () => {
  const follower = view.nodes.find(({ status }) => status?.raft.role === 'follower')?.process.nodeId ?? 0;
  await run(`kill n${follower}`);
  await run('set while-away yes');
  await run(`restart n${follower}`);
  const indexOf = (id: number) =>
    view.nodes.find(({ process }) => process.nodeId === id)?.status?.raft.lastApplied ?? 0;
  const leaderIndex = indexOf(leader().nodeId);
  await waitUntil('it has applied what the leader has', () => indexOf(follower) >= leaderIndex);
});

it('an idle cluster gets its gap measured by probes that leave no entry behind', async () => {
  await allUp();
  const gapsBefore = view.failovers.length;
  const before = leader();
  const keys = await run('scan');
  await waitUntil(
    'no client has written lately',
    () => view.at - (view.samples.findLast(({ writesPerSecond }) => writesPerSecond > 0)?.at ?? 0) > 1000,
  );
  const lastIndex = () => leaderOf(view)?.status?.raft.lastIndex ?? 0;
  const indexBefore = lastIndex();
  await run(`kill n${before.nodeId}`);
  const ended = () => view.failovers[gapsBefore]?.gapMs != null;
  await waitUntil('a probe is acknowledged', ended);
  expect(view.failovers[gapsBefore]).toMatchObject({ measuredFrom: 'loss', fromLeader: before.nodeId });
  expect(await run('scan')).toBe(keys);
  await waitUntil('the next leader tells its log', () => lastIndex() > indexBefore);
  // Whoever wins an election writes one entry, and nothing else does. A split vote is a term without a winner.
  expect(lastIndex() - indexBefore).toBeLessThanOrEqual(leader().term - before.term);
  await run('heal');
  await allUp();
});

it('kill the leader: says who leads and for how long writes stopped, and reads every acknowledged one back', async () => {
  await allUp();
  const keys = await run('scan');
  const { nodeId, term } = leader();
  await run('kill-leader');
  const ended = () => view.experiment?.stage === 'done' || view.experiment?.stage === 'stopped';
  await waitUntil('it has counted', ended);
  expect(view.experiment).toEqual({ stage: 'done' });
  // The kill joins the incident of an earlier test if that cluster had not yet recovered.
  expect(view.faultResult?.faults.at(-1)).toMatchObject({ kind: 'kill', nodeId });
  expect(view.faultResult?.verdict).toMatchObject({
    availability: { kind: 'gap' },
    loss: { kind: 'checked', lost: 0 },
  });
  expect(leader().term).toBeGreaterThan(term);
  expect(await run('scan')).toBe(keys);
  await expect(run('kill-leader')).rejects.toThrow('no quorum without');
  await run('heal');
  await allUp();
});

it('says what became of a campaign, cuts off whoever leads, and knows which entries there are', async () => {
  await allUp();
  const { nodeId } = leader();
  const follower = nodeId === 1 ? 2 : 1;
  await expect(run(`campaign n${follower}`)).rejects.toThrow('while the leader is healthy');
  await run('partition leader');
  await waitUntil('the others have a leader', () => (leaderOf(view)?.process.nodeId ?? nodeId) !== nodeId);
  await run('heal');
  await expect(run(`corrupt n${follower} 999999`)).rejects.toThrow(
    /the log has no entry 999999: it contains entries 1 to \d+$/,
  );
  await allUp();
});

it('a reset under load empties the cluster, draws a new id and forgets the failovers', async () => {
  const { clusterId } = view;
  await run('load 1000 --clients 16');
  await waitUntil('the load runs', () => view.workload.acknowledged > 100);
  await run('reset');
  await allUp();
  expect(view.clusterId).not.toBe(clusterId);
  expect(view.failovers).toEqual([]);
  expect(await run('scan')).toBe('0 keys');
  // The new tape has all of the new cluster, also an election before the last node was up.
  const { marks } = await host.call('tape:outline', undefined);
  expect(marks.filter((mark) => mark.source === 'process' && mark.process.state === 'starting')).toHaveLength(
    3,
  );
});

it('what the host shows is what a window has put together from batches', async () => {
  expect(batches.map(({ sequence }) => sequence)).toEqual(
    batches.map((_, position) => (batches[0]?.sequence ?? 0) + position),
  );
  const now = await host.call('cluster:view', undefined);
  expect(view.nodes).toEqual(now.nodes);
  expect(view.feed).toEqual(now.feed);
});

it('through all of it every promise was kept, as far as its judges have seen', () => {
  const judgements = batches.flatMap(({ items }) =>
    items.flatMap((item) => (item.type === 'judgement' ? [item.judgement] : [])),
  );
  expect(Math.max(...judgements.map(({ operations }) => operations))).toBeGreaterThan(100);
  expect(judgements.filter(({ broken }) => broken !== null)).toEqual([]);
});
