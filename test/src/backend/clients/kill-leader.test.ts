// Kill leader over a store in memory: its progress, its notices and the removal of its keys.
import { expect, test } from 'vitest';
import { ClientError } from '../../../../engine/client/client-error.ts';
import type { ClusterItem, ClusterView, FailoverGap } from '../../../../src/analysis/model/cluster-view.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { KillLeader } from '../../../../src/backend/clients/kill-leader.ts';
import type { WriteCheckerClient } from '../../../../src/backend/clients/write-checker.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { batchOf, sampleProcess, sampleStatus } from '../sample-values.ts';

const NODES = [1, 2, 3];

/** A cluster that n1 leads, as the panel sees it, and the keys in it. */
function sampleCluster() {
  const keys = new Map<string, string>();
  const remarks: string[] = [];
  /** The number of keys at each read-back of the incident. */
  const readBacks: number[] = [];
  let view: ClusterView = initialView({
    clusterId: 'c',
    at: 0,
    processes: NODES.map((id) => sampleProcess(id)),
  });
  const happen = (...items: ClusterItem[]) => {
    view = reduceBatch(view, batchOf(view.sequence + 1, items));
  };
  const lead = (leaderId: number, term: number) =>
    happen(
      ...NODES.map((id) => {
        const role = id === leaderId ? 'leader' : 'follower';
        return {
          type: 'status',
          status: sampleStatus(id, { role, term, leaderId, at: 1000 + term }),
        } as const;
      }),
    );
  lead(1, 1);
  const receipt = { node: '', nodeId: 1, index: 1, term: 1, attempts: 1, elapsedMs: 1 };
  const client = {
    async set(key: string, value: string) {
      keys.set(key, value);
      return { written: true, previous: null, revision: 1, receipt };
    },
    async get(key: string) {
      return { value: keys.get(key) ?? null, revision: 1, receipt };
    },
    async *scan({ prefix = '' } = {}) {
      for (const [key, value] of keys) if (key.startsWith(prefix)) yield { key, value, revision: 1 };
    },
    async txn({ success = [] }: { success?: readonly object[] }) {
      for (const operation of success) keys.delete(Reflect.get(operation, 'key') as string);
      return { succeeded: true, results: [], receipt };
    },
    close() {},
  };
  const failover: FailoverGap = {
    id: 1,
    lastAcknowledgedAt: 0,
    firstAcknowledgedAt: 71,
    gapMs: 71,
    measuredFrom: 'acknowledgement',
    fromLeader: 1,
    fromTerm: 1,
    toLeader: 2,
    toTerm: 2,
  };
  /** What happens when the leader is killed; n2 takes over unless a test says otherwise. */
  const onKill = {
    do: () => {
      lead(2, 2);
      happen({ type: 'failover', failover });
    },
  };
  const runner = new KillLeader({
    writingMs: 100,
    connect: () => client as unknown as WriteCheckerClient,
    view: () => view,
    kill: async (nodeId) => {
      happen({ type: 'process', process: sampleProcess(nodeId, 'crashed') });
      onKill.do();
    },
    restart: async (nodeId) => happen({ type: 'process', process: sampleProcess(nodeId) }),
    readBack: async () => void readBacks.push(keys.size),
    onChange: (experiment) => happen({ type: 'experiment', experiment }),
    onRemark: (text) => remarks.push(text),
  });
  const ended = () =>
    waitUntil('it has ended', () => ['done', 'stopped'].includes(view.experiment?.stage ?? ''));
  return { runner, client, keys, remarks, readBacks, happen, onKill, ended, view: () => view };
}

test('it has its writes read back, and then removes only its own keys', async () => {
  const { runner, keys, remarks, readBacks, ended, view } = sampleCluster();
  keys.set('mine', 'stays');
  runner.start();
  expect(() => runner.start()).toThrow('already running');
  await ended();
  expect(view().experiment).toEqual({ stage: 'done' });
  expect(readBacks[0]).toBeGreaterThan(10);
  expect(remarks).toEqual([]);
  expect([...keys]).toEqual([['mine', 'stays']]);
});

test('an acknowledged write that is gone, and one that is changed, are reported', async () => {
  const { runner, keys, remarks, onKill, ended } = sampleCluster();
  const takeOver = onKill.do;
  onKill.do = () => {
    const [first = '', second = ''] = keys.keys();
    keys.delete(first);
    keys.set(second, 'something else');
    takeOver();
  };
  runner.start();
  await ended();
  expect(remarks).toEqual(['The failover test found 2 keys missing or changed.']);
});

test('a write without a reply is not lost, whether or not it was applied', async () => {
  const { runner, client, keys, remarks, ended } = sampleCluster();
  const { set } = client;
  let unanswered = 0;
  client.set = async (key, value) => {
    if (unanswered >= 2) return set(key, value);
    unanswered += 1;
    if (unanswered === 1) keys.set(key, value);
    const details = {
      code: 'TIMEOUT',
      outcome: 'unknown',
      attempts: 1,
      elapsedMs: 1,
      node: null,
      session: null,
    };
    throw new ClientError('no answer', details as ConstructorParameters<typeof ClientError>[1]);
  };
  runner.start();
  await ended();
  expect(remarks).toEqual(['The failover test found 1 of 2 timed-out writes committed.']);
});

test('it ends when a person stops it, when the majority goes, and without a word when the cluster begins anew', async () => {
  const stopped = sampleCluster();
  stopped.runner.start();
  stopped.runner.stop();
  const short = sampleCluster();
  short.onKill.do = () => short.happen({ type: 'process', process: sampleProcess(3, 'crashed') });
  short.runner.start();
  const anew = sampleCluster();
  anew.runner.start();
  anew.runner.abandon();
  await Promise.all([stopped.ended(), short.ended()]);
  expect(stopped.view().experiment).toEqual({
    stage: 'stopped',
    why: 'You stopped the test before it finished.',
    at: expect.any(Number),
  });
  expect(short.view().experiment).toMatchObject({
    why: 'Only 1 of 3 nodes were up, which is not a quorum.',
    killedAt: expect.any(Number),
  });
  expect(anew.view().experiment).toMatchObject({ stage: 'writing' });
  await waitUntil('the keys are gone', () => stopped.keys.size + short.keys.size === 0);
});

test('it does not begin where the leader’s death would cost the majority, and says what to do first', () => {
  const { runner, happen } = sampleCluster();
  happen({ type: 'process', process: sampleProcess(3, 'crashed') });
  expect(() => runner.start()).toThrow('restart n3');
});
