// What becomes of a new node when its addition fails: it is deleted only when no leader can have taken it in.
import { expect, test } from 'vitest';
import { ClientError } from '../../engine/client/client-error.ts';
import { initialView } from '../../engine/tape/reduce.ts';
import { MemberChanges, type MemberChangesOptions } from '../../src/main/cluster/member-changes.ts';
import { sampleProcess } from './sample-values.ts';

type Answer = 'without it' | 'definite' | 'unknown';

/** The cluster gives these answers, in this order: to the list of members, to the addition, to the list, and so on. */
async function isKeptAfter(answers: Answer[]): Promise<boolean> {
  const nodeIds = [1, 2, 3];
  const answer = async () => {
    const outcome = answers.shift() ?? expect.unreachable();
    if (outcome === 'without it') return { members: [], joint: false, committed: true };
    const details = { attempts: 1, elapsedMs: 0, node: null, session: null };
    throw new ClientError('no answer', { code: 'TIMEOUT', outcome, ...details });
  };
  const ports = { nodeId: 4, client: 7004, peer: 7104 };
  const nodes: (typeof ports)[] = [];
  const changes = new MemberChanges({
    supervisor: {
      nodeIds,
      addNode: async () => [nodeIds.push(4), nodes.push(ports)],
      removeNode: async () => nodeIds.pop(),
    },
    folder: { nodes },
    members: () => ({ list: answer, add: answer }),
    view: () => initialView({ clusterId: 'c', at: 0, processes: [1, 2, 3].map((id) => sampleProcess(id)) }),
    choosePorts: async () => ports,
    ...{ onChange: () => {}, onRemark: () => {}, now: () => 0 },
  } as unknown as MemberChangesOptions);
  await expect(changes.add(4)).rejects.toThrow();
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
