// The event log and the explanations that it opens.
import { act, fireEvent, screen, within } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { Profiler } from 'react';
import { expect, test } from 'vitest';
import type { NodeEvent } from '../../../../../engine/protocol/control/node-status.ts';
import type { ClusterView } from '../../../../../src/analysis/model/cluster-view.ts';
import { episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { App } from '../../../../../src/renderer/app.tsx';
import { EventsPanel } from '../../../../../src/renderer/features/events/events-panel.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { openRecording } from '../../../../../src/renderer/store/recording.ts';
import { recordedFeed } from '../../../analysis/recorded-feed.ts';
import { MemoryBridge } from '../../memory-bridge.ts';
import { openPanel } from '../../open-panel.tsx';
import { failoverOf, killed, START, statusItem, viewAfter } from '../../sample-view.ts';

async function openEvents(recorded: string) {
  const bridge = new MemoryBridge({ ...viewAfter(), feed: recordedFeed(recorded) });
  const panel = await openPanel(<App />, bridge);
  const list = screen.getByTestId('events');
  const rows = () =>
    within(list)
      .getAllByRole('listitem')
      .map((row) => row.title);
  return { ...panel, list, rows };
}

test('new events appear at the top, and wait while the user has scrolled down', async () => {
  const { happen } = await openPanel(<App />);
  const did = (text: string, afterMs: number) =>
    happen({ type: 'userAction', at: START + afterMs, nodeId: null, text });
  did('first', 0);
  did('second', 10);
  const list = screen.getByTestId('events');
  const titles = () =>
    within(list)
      .getAllByRole('listitem')
      .map((row) => row.title);
  expect(titles()).toEqual(['second', 'first']);
  fireEvent.scroll(list, { target: { scrollTop: 40 } });
  did('third', 20);
  expect(titles()).toEqual(['second', 'first']);
  fireEvent.click(screen.getByRole('button', { name: '1 new event' }));
  expect(titles()).toEqual(['third', 'second', 'first']);
});

test('the event log renders for a new event, but not for a status report', async () => {
  let renders = 0;
  const { happen } = await openPanel(
    <Profiler id="events" onRender={() => renders++}>
      <Tooltip.Provider>
        <WhenConnected />
      </Tooltip.Provider>
    </Profiler>,
  );
  const before = renders;
  happen(statusItem(2, { raft: { commitIndex: 500 }, at: START + 100 }));
  expect(renders).toBe(before);
  happen({ type: 'userAction', at: START + 200, nodeId: null, text: 'Heal all' });
  expect(renders).toBeGreaterThan(before);
});

function WhenConnected() {
  return useCluster(({ view }) => view !== null) ? <EventsPanel /> : null;
}

test('what belongs together is one row, which unfolds; what is said again stands once', async () => {
  const { rows, list } = await openEvents('leader-cut-off');
  const folded = [
    'n2 elected leader (term 4). n3 was partitioned and lost contact with all followers',
    'n3 partitioned from n1 and n2. Ended after 3.21 s',
  ];
  expect(rows()).toEqual(folded);
  fireEvent.click(within(list).getByRole('button', { name: /n2 elected leader \(term 4\)/ }));
  expect(rows().length).toBeGreaterThan(10);
  expect(list.textContent).toContain('the previous election timed out · 3 times');
  fireEvent.click(within(list).getByRole('button', { name: /n2 elected leader \(term 4\)/ }));
  expect(rows()).toEqual(folded);
});

test('a finding of Kill leader is visible while its incident is collapsed', async () => {
  const { happen, rows, cluster } = await openEvents('leader-killed');
  const text = 'The failover test found 1 key missing or changed.';
  const at = cluster.store.getState().view.feed.at(-1).at + 1;
  happen({ type: 'userAction', at, nodeId: null, text, isNotable: true });
  expect(rows().filter((row) => row === text)).toHaveLength(1);
});

test('the repair of a log conflict is visible while its incident is collapsed', async () => {
  const { happen, rows, cluster } = await openEvents('leader-cut-off');
  const at = (cluster.store.getState().view?.feed.at(-1)?.at ?? 0) + 1;
  const event = { type: 'logTruncated', term: 4, fromIndex: 776, toIndex: 780, rule: 'L4' } as const;
  happen({ type: 'event', event: { nodeId: 3, sequence: 1000, at, event } });
  expect(rows()).toHaveLength(3);
  expect(rows()[0]).toBe('Replaced conflicting entries 776 to 780 with the leader’s log');
});

test('the inspector shows the links of a killed node as closed', async () => {
  const { happen, ui } = await openPanel(<App />);
  act(() => ui.setState({ selectedNode: 2 }));
  const links = () => screen.getByRole('region', { name: 'Links' }).textContent;
  expect(links()).toContain('open');
  happen({ type: 'process', process: killed(2) });
  expect(links()).toContain('closed');
  expect(links()).not.toContain('open');
});

test('a search shows the events that it finds, and a kind that is hidden is gone', async () => {
  const { rows } = await openEvents('leader-cut-off');
  fireEvent.click(screen.getByRole('button', { name: 'Search and filter events' }));
  fireEvent.change(screen.getByLabelText('Filter events'), { target: { value: 'granted its vote' } });
  expect(rows()).toEqual([
    'n2 elected leader (term 4). n3 was partitioned and lost contact with all followers',
    'Granted its vote to n2 for term 4: first request in this term, and the log is up to date',
  ]);
  fireEvent.click(screen.getByRole('button', { name: 'Votes' }));
  expect(screen.queryByTestId('events')).toBeNull();
});

test('why it happened stands in the inspector, with the text of each rule', async () => {
  const { list } = await openEvents('leader-cut-off');
  const [why] = within(list).getAllByRole('button', { name: 'Why?' });
  fireEvent.click(why as HTMLElement);
  const card = screen.getByTestId('why');
  expect(card.textContent).toContain('Why is n2 the leader, and not n1?');
  fireEvent.click(within(card).getByRole('button', { name: 'Election restriction, §5.4.1' }));
  expect(within(card).getByRole('note').textContent).toContain('Election restriction');
  fireEvent.click(screen.getByRole('button', { name: 'Close the inspector' }));
  expect(screen.queryByTestId('why')).toBeNull();
});

test('from one event a way leads to what it was part of', async () => {
  const { list } = await openEvents('leader-killed');
  fireEvent.click(within(list).getByRole('button', { name: /n1 elected leader/ }));
  const vote = within(list)
    .getByText(/^Granted its vote to n1/)
    .closest('li') as HTMLElement;
  fireEvent.click(within(vote).getByRole('button', { name: 'Why?' }));
  const card = screen.getByTestId('why');
  expect(card.textContent).toContain('Why did n2 vote for n1?');
  // Of a single event the rule is what there is to say.
  expect(within(card).getByRole('note').textContent).toContain('Election restriction');
  fireEvent.click(within(card).getByRole('button', { name: /^n1 elected leader \(term 2\)/ }));
  expect(screen.getByTestId('why').textContent).toContain('Why is n1 the leader, and not n2?');
});

test('what came of a node’s end leads on to the election', async () => {
  const { list } = await openEvents('leader-killed');
  const outage = within(list)
    .getByRole('button', { name: /n3 was down/ })
    .closest('li') as HTMLElement;
  fireEvent.click(within(outage).getByRole('button', { name: 'Why?' }));
  expect(screen.getByTestId('why').textContent).toContain('How did n3 recover?');
  fireEvent.click(
    within(screen.getByTestId('why')).getByRole('button', { name: /^n1 elected leader \(term 2\)/ }),
  );
  expect(screen.getByTestId('why').textContent).toContain('Why is n1 the leader, and not n2?');
});

test('whoever asks why a node leads gets the card of its election', async () => {
  const bridge = new MemoryBridge({ ...viewAfter(), feed: recordedFeed('leader-killed') });
  const { tape, happen, ui } = await openPanel(<App />, bridge);
  const ask = () => {
    act(() => ui.setState({ selectedNode: 1 }));
    fireEvent.click(within(screen.getByTestId('inspector')).getByRole('button', { name: 'Why n1?' }));
    expect(screen.getByTestId('why').textContent).toContain('Why is n1 the leader, and not n2?');
  };
  ask();
  fireEvent.click(screen.getByRole('button', { name: /^Inspect n2,/ }));
  expect(screen.queryByTestId('why')).toBeNull();
  ask();
  const rows = ['{"tape":1,"nodes":["a"],"startedAt":5000}', '{"t":0,"n":"a","role":"leader","term":1}'];
  const recording = await openRecording(new Blob([rows.join('\n')]), 'other.jsonl');
  await act(async () => recording && (await tape.open(recording)));
  expect(screen.queryByTestId('why')).toBeNull();
  act(() => tape.live());
  ask();
  happen({ type: 'cluster', clusterId: 'another', at: START });
  expect(screen.queryByTestId('why')).toBeNull();
});

test('an answer that was asked for in the middle of an election grows as the past goes on', async () => {
  const view = { ...viewAfter(), feed: recordedFeed('leader-killed') };
  const { cluster, ui } = await openPanel(<App />, new MemoryBridge(view));
  const [episode] = episodesOf(view.feed).filter(
    ({ kind, before }) => kind === 'election' && before !== null,
  );
  const asked = view.feed.findIndex(({ id }) => id === episode?.items.at(2)?.id);
  const early = { ...view, feed: view.feed.slice(0, asked + 1) };
  const show = (shown: ClusterView, afterMs = 0) => act(() => cluster.jumpTo(shown, START + afterMs, []));
  show(early);
  const soFar = episodesOf(early.feed).findLast(({ kind }) => kind === 'election');
  if (soFar === undefined) throw new Error('nobody asks for votes yet');
  act(() => ui.setState({ why: { episode: soFar, item: null } }));
  const says = () => screen.getByTestId('why').textContent;
  expect(says()).toContain('Why is there no leader?');
  // The report of the gap's end takes the place of that of its beginning: there are no more items than before.
  const isOpen = { gapMs: null, firstAcknowledgedAt: null };
  const feed = view.feed.map((item) =>
    item.source === 'failover' ? { ...item, failover: { ...item.failover, ...isOpen } } : item,
  );
  show({ ...view, feed }, 50);
  expect(says()).toContain('Writes are currently unavailable');
  show(view, 100);
  expect(says()).toContain('No write was acknowledged for');
  expect(says()).toContain('Why is n1 the leader, and not n2?');
  show(early);
  expect(says()).toContain('Why is n1 the leader, and not n2?');
});

test('a card that was opened while nobody led learns who was elected', async () => {
  const { happen } = await openPanel(<App />);
  const says = (nodeId: number, at: number, event: NodeEvent['event']) =>
    happen({ type: 'event', event: { nodeId, sequence: at, at: START + at, event } });
  const open = { firstAcknowledgedAt: null, gapMs: null, toLeader: null, toTerm: null };
  says(1, 100, { type: 'quorumLost', term: 4, active: [1], rule: 'E8' });
  happen({ type: 'failover', failover: failoverOf(open) });
  fireEvent.click(within(screen.getByTestId('events')).getByRole('button', { name: /^Why/ }));
  expect(screen.getByTestId('why').ariaLabel).toBe('Why is there no leader?');
  says(2, 150, { type: 'leaderElected', term: 5, leaderId: 2, votes: [2, 3], rule: 'E4' });
  happen({ type: 'failover', failover: failoverOf() });
  expect(screen.getByTestId('why').ariaLabel).toBe('Why is n2 the leader?');
});

test.each([
  ['Why?', ({ list }) => fireEvent.click(within(list).getAllByRole('button', { name: 'Why?' })[0])],
  ['the inspector', ({ ui }) => act(() => ui.setState({ selectedNode: 2 }))],
])('a search returns after %s, and typed text still goes to the console', async (_, replaceEvents) => {
  const panel = await openEvents('leader-cut-off');
  const field = () => screen.queryByLabelText<HTMLInputElement>('Filter events');
  fireEvent.click(screen.getByRole('button', { name: 'Search and filter events' }));
  expect(document.activeElement).toBe(field());
  fireEvent.change(field(), { target: { value: 'granted its vote' } });
  const matches = panel.list.textContent;
  replaceEvents(panel);
  expect(field()).toBeNull();

  fireEvent.click(screen.getByRole('button', { name: 'Close the inspector' }));
  expect(field()?.value).toBe('granted its vote');
  expect(screen.getByTestId('events').textContent).toBe(matches);
  fireEvent.keyDown(document.activeElement, { key: 'g' });
  expect(document.activeElement).toBe(screen.getByTestId('console-input'));
});
