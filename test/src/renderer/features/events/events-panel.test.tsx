// The list of events: by what they belong to, and following the newest until someone scrolls back. The card that says
// why.
import { act, fireEvent, screen, within } from '@testing-library/react';
import { expect, test, vi } from 'vitest';
import type { ClusterView } from '../../../../../engine/analysis/model/cluster-view.ts';
import { episodesOf } from '../../../../../engine/analysis/timeline/episodes.ts';
import type { NodeEvent } from '../../../../../engine/protocol/control/node-status.ts';
import { App } from '../../../../../src/renderer/app.tsx';
import { openRecording } from '../../../../../src/renderer/store/recording.ts';
import { recordedFeed } from '../../../../engine/analysis/recorded-feed.ts';
import { settled } from '../../hand-turned-host.ts';
import { MemoryBridge } from '../../memory-bridge.ts';
import { openPanel } from '../../open-panel.tsx';
import { failoverOf, START, viewAfter } from '../../sample-view.ts';

/** jsdom has no layout: without a height the list shows nothing. */
function giveHeight(): void {
  vi.spyOn(Element.prototype, 'clientHeight', 'get').mockReturnValue(600);
  vi.spyOn(Element.prototype, 'clientWidth', 'get').mockReturnValue(900);
}

async function openEvents(recorded: string) {
  giveHeight();
  const bridge = new MemoryBridge({ ...viewAfter(), feed: recordedFeed(recorded) });
  const panel = await openPanel(<App />, bridge);
  const list = screen.getByTestId('events');
  const rows = () =>
    within(list)
      .getAllByRole('listitem')
      .map((row) => row.title);
  return { ...panel, list, rows };
}

test('rows that arrive while it scrolls to the end do not stop it; scrolling up does', async () => {
  const { happen } = await openPanel(<App />);
  happen({ type: 'userAction', at: START, nodeId: null, text: 'Heal all' });
  const list = screen.getByTestId('events');
  const scrolled = (place: { scrollTop: number; scrollHeight: number }) => {
    for (const [name, value] of Object.entries({ ...place, clientHeight: 200 }))
      Object.defineProperty(list, name, { value, configurable: true, writable: true });
    fireEvent.scroll(list);
  };
  const follow = () => screen.queryByRole('button', { name: /follow$/i });
  scrolled({ scrollTop: 800, scrollHeight: 1000 });
  scrolled({ scrollTop: 800, scrollHeight: 1100 });
  expect(follow()).toBeNull();
  scrolled({ scrollTop: 400, scrollHeight: 1100 });
  expect(follow()).not.toBeNull();
});

test('what belongs together is one row, which unfolds; what is said again stands once', async () => {
  const { rows, list } = await openEvents('leader-cut-off');
  const folded = [
    'n3: link with n1 cut, link with n2 cut. Over after 3.21 s',
    'n2 leads term 4. n3 was cut off: it was answered by nobody for an election timeout',
  ];
  expect(rows()).toEqual(folded);
  fireEvent.click(within(list).getByRole('button', { name: /n2 leads term 4/ }));
  expect(rows().length).toBeGreaterThan(10);
  expect(list.textContent).toContain('the last election brought no majority in time · 3 times');
  fireEvent.click(within(list).getByRole('button', { name: /n2 leads term 4/ }));
  expect(rows()).toEqual(folded);
});

test('a search shows the events that it finds, and a kind that is hidden is gone', async () => {
  const { rows } = await openEvents('leader-cut-off');
  fireEvent.change(screen.getByLabelText('Filter events'), { target: { value: 'granted its vote' } });
  expect(rows()).toEqual([
    'n2 leads term 4. n3 was cut off: it was answered by nobody for an election timeout',
    'Granted its vote to n2 for term 4: first to ask in this term, with an up-to-date log',
  ]);
  fireEvent.click(screen.getByRole('button', { name: 'Votes' }));
  expect(screen.queryByTestId('events')).toBeNull();
});

test('why it happened stands in the inspector, with the text of each rule, and can be shown again', async () => {
  const { bridge, list, tape } = await openEvents('leader-cut-off');
  const [, why] = within(list).getAllByRole('button', { name: 'Why?' });
  fireEvent.click(why as HTMLElement);
  const card = screen.getByTestId('why');
  expect(card.textContent).toContain('Why does n2 lead, and not n1?');
  fireEvent.click(within(card).getByRole('button', { name: 'E5 · §5.4.1' }));
  expect(within(card).getByRole('note').textContent).toContain('Election restriction');
  expect(card.textContent).toContain('This was before the timeline begins');
  act(() => tape.store.setState(({ outline }) => ({ outline: outline && { ...outline, from: 0 } })));
  fireEvent.click(within(card).getByRole('button', { name: 'Show it again, slowly' }));
  await act(settled);
  expect(bridge.asked('tape:chunk').length).toBe(1);
  fireEvent.click(within(card).getByRole('button', { name: 'Close' }));
  expect(screen.queryByTestId('why')).toBeNull();
});

test('from one event a way leads to what it was part of', async () => {
  const { list } = await openEvents('leader-killed');
  fireEvent.click(within(list).getByRole('button', { name: /n1 leads term 2/ }));
  const vote = within(list)
    .getByText(/^Granted its vote to n1/)
    .closest('li') as HTMLElement;
  fireEvent.click(within(vote).getByRole('button', { name: 'Why?' }));
  const card = screen.getByTestId('why');
  expect(card.textContent).toContain('Why did n2 vote for n1?');
  // Of a single event the rule is what there is to say.
  expect(within(card).getByRole('note').textContent).toContain('Election restriction');
  fireEvent.click(within(card).getByRole('button', { name: /^n1 leads term 2/ }));
  expect(screen.getByTestId('why').textContent).toContain('Why does n1 lead, and not n2?');
});

test('what came of a node’s end leads on to the election', async () => {
  const { list } = await openEvents('leader-killed');
  const outage = within(list)
    .getByRole('button', { name: /n3 was down/ })
    .closest('li') as HTMLElement;
  fireEvent.click(within(outage).getByRole('button', { name: 'Why?' }));
  expect(screen.getByTestId('why').textContent).toContain('How did n3 come back?');
  fireEvent.click(within(screen.getByTestId('why')).getByRole('button', { name: /^n1 leads term 2/ }));
  expect(screen.getByTestId('why').textContent).toContain('Why does n1 lead, and not n2?');
});

test('whoever asks why a node leads gets the card of its election', async () => {
  const bridge = new MemoryBridge({ ...viewAfter(), feed: recordedFeed('leader-killed') });
  const { tape, happen } = await openPanel(<App />, bridge);
  const ask = () => {
    fireEvent.click(screen.getByRole('button', { name: 'Why n1?' }));
    expect(screen.getByTestId('why').textContent).toContain('Why does n1 lead, and not n2?');
  };
  ask();
  fireEvent.click(screen.getByRole('button', { name: 'Inspect n2' }));
  expect(screen.queryByTestId('why')).toBeNull();
  fireEvent.click(screen.getByRole('button', { name: 'Inspect n1' }));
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
  expect(says()).toContain('Why does nobody lead?');
  // The report of the gap's end takes the place of that of its beginning: there are no more items than before.
  const isOpen = { gapMs: null, firstAcknowledgedAt: null };
  const feed = view.feed.map((item) =>
    item.source === 'failover' ? { ...item, failover: { ...item.failover, ...isOpen } } : item,
  );
  show({ ...view, feed }, 50);
  expect(says()).toContain('No write is acknowledged at the moment');
  show(view, 100);
  expect(says()).toContain('no write was acknowledged');
  expect(says()).toContain('Why does n1 lead, and not n2?');
  show(early);
  expect(says()).toContain('Why does n1 lead, and not n2?');
});

test('a card that was opened while nobody led learns who was elected', async () => {
  giveHeight();
  const { happen } = await openPanel(<App />);
  const says = (nodeId: number, at: number, event: NodeEvent['event']) =>
    happen({ type: 'event', event: { nodeId, sequence: at, at: START + at, event } });
  const open = { firstAcknowledgedAt: null, gapMs: null, toLeader: null, toTerm: null };
  says(1, 100, { type: 'quorumLost', term: 4, active: [1], rule: 'E8' });
  happen({ type: 'failover', failover: failoverOf(open) });
  fireEvent.click(within(screen.getByTestId('events')).getByRole('button', { name: /^Why/ }));
  expect(screen.getByTestId('why').ariaLabel).toBe('Why does nobody lead?');
  says(2, 150, { type: 'leaderElected', term: 5, leaderId: 2, votes: [2, 3], rule: 'E4' });
  happen({ type: 'failover', failover: failoverOf() });
  expect(screen.getByTestId('why').ariaLabel).toBe('Why does n2 lead?');
});
