// What becomes of a new node when its addition fails: it is deleted only when no leader can have taken it in.

import { expect, onTestFinished, test, vi } from 'vitest';
import { ClientError } from '../../../../engine/client/client-error.ts';
import { initialView } from '../../../../src/analysis/reducer/reduce.ts';
import { ActionLog } from '../../../../src/backend/cluster/action-log.ts';
import { MemberChanges, type MemberChangesOptions } from '../../../../src/backend/cluster/member-changes.ts';
import { sampleProcess } from '../sample-values.ts';

type Answer = 'without it' | 'uncommitted' | 'definite' | 'unknown';

/** The cluster gives these answers, in this order: to the list of members, to the addition, to the list, and so on. */
async function isKeptAfter(answers: Answer[]): Promise<boolean> {
  const nodeIds = [1, 2, 3];
  const answer = async () => {
    const outcome = answers.shift() ?? expect.unreachable();
    if (outcome === 'without it') return { members: [], joint: false, committed: true };
    if (outcome === 'uncommitted')
      return { members: [{ id: 4, role: 'learner' }], joint: false, committed: false };
    const details = { attempts: 1, elapsedMs: 0, node: null, session: null };
    throw new ClientError('no answer', { code: 'TIMEOUT', outcome, ...details });
  };
  const ports = { nodeId: 4, client: 7004, peer: 7104 };
  const nodes: (typeof ports)[] = [];
  const changes = new MemberChanges({
    supervisor: {
      nodeIds,
      actions: new ActionLog(
        () => undefined,
        () => {},
      ),
      addNode: async () => [nodeIds.push(4), nodes.push(ports)],
      removeNode: async () => nodeIds.pop(),
    },
    folder: { nodes },
    members: () => ({ list: answer, add: answer }),
    view: () => initialView({ clusterId: 'c', at: 0, processes: [1, 2, 3].map((id) => sampleProcess(id)) }),
    choosePorts: async () => ports,
    ...{ onChange: () => {}, onRemark: () => {}, now: () => 0 },
  } as unknown as MemberChangesOptions);
  await expect(changes.add(4)).rejects.toThrow(/no answer/);
  expect(answers).toEqual([]);
  return nodeIds.includes(4);
}

test.each<[Answer[], boolean]>([
  [['definite'], false],
  [['without it', 'definite'], false],
  [['without it', 'unknown', 'definite'], true],
  [['without it', 'unknown', 'without it', 'definite'], true],
])('after the answers %j it is kept: %s', async (answers, isKept) => {
  expect(await isKeptAfter(answers)).toBe(isKept);
});

test('a list of members that is never committed is not taken for the truth', async () => {
  const clock = vi.spyOn(performance, 'now');
  onTestFinished(() => clock.mockRestore());
  // Each look at the clock is a minute later, so that the first list is the last.
  let now = 0;
  clock.mockImplementation(() => {
    now += 60_000;
    return now;
  });
  expect(await isKeptAfter(['without it', 'unknown', 'uncommitted'])).toBe(true);
});
