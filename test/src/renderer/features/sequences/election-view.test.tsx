import { act, fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { ElectionActions } from '../../../../../src/renderer/features/sequences/election-view.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { openPanel } from '../../open-panel.tsx';
import { START } from '../../sample-view.ts';

const won = (term: number, at: number) => ({
  type: 'event',
  event: {
    nodeId: term,
    sequence: 1,
    at,
    event: { type: 'leaderElected', term, leaderId: term, votes: [1, 2, 3], reason: '', rule: '' },
  },
});

function Actions() {
  return useCluster(({ view }) => view !== null) ? <ElectionActions /> : null;
}

test.each(['has ended', 'has been replaced by another'])(
  'Replay replays the latest election after its earlier replay %s while the drawing was hidden',
  async (ending) => {
    const { tape, bridge, host, happen } = await openPanel(<Actions />);
    // The recording stays unread, so the view keeps the latest election.
    bridge.answers['tape:chunk'] = () => new Promise(() => {});
    await act(() => host.pass(30_000));
    /** Clicks Replay, and returns the start of the range that it plays. */
    const replay = () => {
      fireEvent.click(screen.getByRole('button', { name: 'Replay slowly' }));
      return tape.store.getState().replay?.from;
    };
    happen(won(2, START + 10_000));
    expect(replay()).toBeCloseTo(START + 10_000, -3);
    act(() => tape.live());
    happen(won(3, START + 20_000));
    if (ending !== 'has ended')
      act(() => void tape.replaySlowly({ from: START + 19_000, to: START + 21_000 }));
    expect(replay()).toBeCloseTo(START + 20_000, -3);
  },
);
