// An election as the nodes tell it, message by message.
import { afterEach, test } from 'vitest';
import { messageKey, type RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type InProcessCluster, type InProcessNode, startCluster } from './in-process-cluster.ts';

let cluster: InProcessCluster | null = null;
afterEach(() => cluster?.close());

function toldBy({ events }: InProcessNode): RecordedMessage[] {
  return events.flatMap(({ event }) => (event.type === 'messages' ? event.messages : []));
}

test('an election has its messages at both ends, and a cut link those that it lost', async () => {
  cluster = await startCluster();
  const { nodes } = cluster;
  const leader = await cluster.elected();
  const { currentTerm } = leader.node.status().raft;
  const keysOf = (type: string, direction: RecordedMessage['direction']): string[] =>
    nodes
      .flatMap((each) =>
        toldBy(each)
          .filter((message) => message.type === type && message.term === currentTerm)
          .filter((message) => message.direction === direction && !message.lost)
          .map((message) => messageKey(each.id, message)),
      )
      .sort();
  // Each node reports at its own time. One voter is enough, and the other may not have been connected yet.
  await waitUntil('voters and candidate have reported the same requests', () => {
    const sent = keysOf('RequestVote', 'sent');
    return sent.length > 0 && sent.join() === keysOf('RequestVote', 'received').join();
  });
  await waitUntil('the leader has told when it received its first entry', () =>
    leader.events.some(({ event }) => event.type === 'messages' && event.entries?.received !== undefined),
  );

  const [follower] = nodes.filter(({ id }) => id !== leader.id) as [InProcessNode];
  const links = [{ id: 'cut', peer: follower.id, direction: 'outbound', effect: { kind: 'cut' } }] as const;
  leader.node.setFaults({ disk: [], links });
  await waitUntil('messages to the follower are lost', () =>
    toldBy(leader).some(({ direction, peer, lost }) => direction === 'sent' && peer === follower.id && lost),
  );
});
