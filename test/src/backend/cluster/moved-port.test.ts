import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { openCluster } from '../../../../src/backend/cluster/open-cluster.ts';
import { rowsOf } from '../../../../src/renderer/model/text/event-rows.ts';

it('reports a port that is taken after the launch, in a row outside the collapsed start', async () => {
  const cluster = await openCluster({ launcher: null, dataDir: null, nodes: 1, ports: 'any' });
  onTestFinished(() => cluster.folder.close());
  const [{ client }] = cluster.ports;
  const fixed = await openCluster({ launcher: null, dataDir: null, nodes: 1, ports: client });
  onTestFinished(() => fixed.folder.close());
  const notes = [];
  fixed.onNote((text) => notes.push(text));
  const other = createServer().listen(client, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  const [moved] = await fixed.choosePorts();
  const text = `Port ${client} is in use, so n1 serves clients on ${moved.client}`;
  expect(notes).toContain(text);

  const episodes = episodesOf([
    { id: 1, at: 1, nodeId: 1, source: 'process', process: { nodeId: 1, state: 'starting', exit: null } },
    { id: 2, at: 2, nodeId: null, source: 'userAction', text, isNotable: true },
  ]);
  expect(episodes).toHaveLength(1);
  const [row] = rowsOf(episodes, { hidden: [], search: '', unfolded: new Set() });
  expect(row).toMatchObject({ isNested: false, sentence: { text } });
});
