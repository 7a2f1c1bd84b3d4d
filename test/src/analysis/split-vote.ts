// Two of four nodes ask at the same moment, have two votes each, and try again: told by real cores.

import type { Message } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../../../src/analysis/model/cluster-view.ts';
import { CoreCluster } from '../../engine/raft/core-cluster.ts';

const START = 1_800_000_000_000;

export function splitVote(): readonly FeedItem[] {
  const cluster = new CoreCluster({ ids: [1, 2, 3, 4] });
  const feed: FeedItem[] = [];
  let at = START;
  const settle = () => {
    do {
      // Each candidate is nearer to its own half.
      const isNear = ({ from, to }: Message) => from === to - 2;
      const messages = cluster.inFlight.sort((left, right) => Number(isNear(right)) - Number(isNear(left)));
      cluster.inFlight = [];
      // Heard before they begin, one would give way to the other. [E12]
      const isRival = ({ type, from, to }: Message) => type === 'PreVote' && from + to === 3;
      for (const message of messages.filter((sent) => at > START + 20 || !isRival(sent)))
        cluster.node(message.to).raft.step(message);
      cluster.collect();
      at += 1;
      for (const [nodeId, { events }] of cluster.nodes) {
        for (const event of events.splice(0))
          feed.push({ id: feed.length + 1, at, source: 'node', nodeId, event });
      }
    } while (cluster.inFlight.length > 0);
  };
  for (const nodeId of [1, 2]) cluster.node(nodeId).raft.campaign();
  settle();
  for (let tick = 0; cluster.leader() === undefined && tick < 1000; tick++) {
    for (const { raft } of cluster.nodes.values()) raft.tick();
    settle();
    at += 10;
  }
  return feed;
}
