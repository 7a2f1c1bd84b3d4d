// What clients were told, against what the nodes report later.

import { expect, onTestFinished, test } from 'vitest';
import type { Client } from '../../../../engine/client/client.ts';
import type { ClusterEngine } from '../../../../engine/protocol/control/engine-profile.ts';
import { LiveJudge } from '../../../../src/backend/recorder/live-checker.ts';

/** n1 acknowledges entry 4 of term 1 and never reports it. Then n2 commits a log in which term 2 begins at `nextTermAt`. */
async function violationWhen(engine: ClusterEngine, nextTermAt: number): Promise<string | null> {
  const judge = new LiveJudge(() => undefined, engine);
  onTestFinished(() => judge.close());
  const set = async () => ({ revision: 4, receipt: { nodeId: 1, index: 4, term: 1 } });
  judge.check({ t: 0, n: '1', term: 1, role: 'leader', commit: 3, last: 3, log: [[1, 1]] }, 0);
  await judge.observe({ set } as unknown as Client).set('b', '1');
  const log: [number, number][] = [
    [1, 1],
    [nextTermAt, 2],
  ];
  judge.check({ t: 1, n: '2', term: 2, role: 'leader', commit: 5, last: 5, log }, 1);
  return judge.violation;
}

test('an acknowledged write is missed although no node lived to report it', async () => {
  expect(await violationWhen('quorumlab', 4)).toBe(
    'two different entries were committed at index 4: term 1 on n1 and term 2 on n2',
  );
  expect(await violationWhen('quorumlab', 5)).toBeNull();
});

test("etcd's revisions are not taken for entries", async () => {
  expect(await violationWhen('etcd', 4)).toBeNull();
});
