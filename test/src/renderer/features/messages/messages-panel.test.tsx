// The diagram of the messages in the window: what it says without being looked at.
import { act, fireEvent, screen } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { expect, test } from 'vitest';
import type { RecordedMessage } from '../../../../../engine/protocol/control/recorded-message.ts';
import type { ClusterItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { MessagesPanel } from '../../../../../src/renderer/features/messages/messages-panel.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { openRecording } from '../../../../../src/renderer/store/recording.ts';
import { openPanel } from '../../open-panel.tsx';
import { START } from '../../sample-view.ts';

function Messages() {
  const isReady = useCluster(({ view }) => view !== null);
  return <Tooltip.Provider>{isReady ? <MessagesPanel /> : null}</Tooltip.Provider>;
}

function told(
  nodeId: number,
  direction: 'sent' | 'received',
  peer: number,
  at: number,
  lost = false,
): ClusterItem {
  const body = { lastLogIndex: 120, lastLogTerm: 4 };
  const vote: RecordedMessage = {
    ...{ direction, peer, body, type: 'RequestVote', term: 5, lost, at: START + at },
  };
  const event = { type: 'messages', messages: [vote], dropped: 0 } as const;
  return { type: 'event', event: { nodeId, sequence: at, at: START + at, event } };
}

function turned(nodeId: number, to: 'candidate' | 'leader', at: number): ClusterItem {
  const [reason, rule, from] = ['', 'E4', 'follower'] as const;
  const event = { type: 'roleChanged', term: 5, from, to, leaderId: 0, reason, rule } as const;
  return { type: 'event', event: { nodeId, sequence: at, at: START + at, event } };
}

test('shows the last election as it happens, message by message', async () => {
  const { happen } = await openPanel(<Messages />);
  const diagram = screen.getByRole('slider', { name: 'Message' });
  expect(screen.getByText(/No messages were recorded/)).toBeTruthy();
  happen(
    turned(2, 'candidate', 1),
    told(2, 'sent', 3, 2),
    told(3, 'received', 2, 4),
    turned(2, 'leader', 20),
  );
  expect(diagram.dataset.count).toBe('1');
  fireEvent.keyDown(diagram, { key: 'ArrowRight' });
  expect(diagram.getAttribute('aria-valuetext')).toBe('n2 to n3: RequestVote, term 5. Delivered in 2.00 ms.');
  const facts = screen.getByTestId('message').textContent;
  expect(facts).toContain('lastLogIndex120');
  expect(facts).toContain('RequestVote');
  for (const type of ['pointerdown', 'pointerup'])
    fireEvent(screen.getByTestId('message'), new MouseEvent(type, { bubbles: true }));
  happen(told(2, 'sent', 1, 5), turned(2, 'leader', 21));
  expect(diagram.dataset.count).toBe('2');
  expect(screen.getByTestId('message').textContent).toBe(facts);
});

test('a recording of the same time has none of the messages of the live cluster', async () => {
  const { happen, tape } = await openPanel(<Messages />);
  const drawn = () => screen.getByRole('slider', { name: 'Message' }).dataset.count;
  happen(turned(2, 'candidate', 1), told(2, 'sent', 3, 2), turned(2, 'leader', 20));
  expect(drawn()).toBe('1');
  const rows = [
    { tape: 1, nodes: ['a', 'b', 'c'], startedAt: START },
    { t: 0, n: 'a', role: 'leader', term: 1 },
    { t: 30, n: 'b', role: 'follower', term: 1 },
  ].map((row) => JSON.stringify(row));
  const recording = await openRecording(new Blob([rows.join('\n')]), 'other.jsonl');
  await act(async () => recording && (await tape.open(recording)));
  expect(drawn()).toBe('0');
  act(() => tape.live());
  expect(drawn()).toBe('1');
});

test('a range that was chosen while live gives way to the next election', async () => {
  const { happen } = await openPanel(<Messages />);
  const back = screen.getByRole<HTMLButtonElement>('button', { name: 'Back to the election' });
  happen(turned(2, 'candidate', 1), turned(2, 'leader', 20));
  fireEvent.click(screen.getByRole('button', { name: 'Zoom out' }));
  happen(told(2, 'sent', 3, 21));
  expect(back.disabled).toBe(false);
  happen(turned(3, 'candidate', 900), turned(3, 'leader', 920));
  expect(back.disabled).toBe(true);
});

test('shows what clients asked for below the nodes, with what came of it', async () => {
  const { happen } = await openPanel(<Messages />);
  const asked = {
    client: 'c1',
    words: 'set x',
    from: START + 5,
    to: START + 25,
    isWitness: false,
    untold: 0,
  };
  happen(turned(2, 'candidate', 1), turned(2, 'leader', 20), {
    type: 'operations',
    operations: [{ ...asked, outcome: 'unknown' }],
  });
  const diagram = screen.getByRole('slider', { name: 'Message' });
  fireEvent.keyDown(diagram, { key: 'ArrowRight' });
  expect(diagram.getAttribute('aria-valuetext')).toBe('c1: set x. Outcome unknown.');
  expect(screen.getByTestId('message').textContent).toContain('abandoned');
});

test('a message that its receiver dropped has no received time', async () => {
  const { happen } = await openPanel(<Messages />);
  happen(turned(2, 'candidate', 1), told(3, 'received', 2, 4, true), turned(2, 'leader', 20));
  fireEvent.keyDown(screen.getByRole('slider', { name: 'Message' }), { key: 'ArrowRight' });
  expect(screen.getByText('received').nextElementSibling?.textContent).toBe('never');
});
