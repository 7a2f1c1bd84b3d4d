import { act, screen, waitFor, within } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { settled } from '../../hand-turned-host.ts';
import { openPanel } from '../../open-panel.tsx';
import { progressOf, START, statusItem } from '../../sample-view.ts';

const incident = (availability: object) => ({
  type: 'faultResult',
  faultResult: {
    id: 1,
    startedAt: START,
    endedAt: null,
    phase: 'active',
    faults: [{ kind: 'pause', nodeId: 3, at: START, wasLeader: false, endedAt: null }],
    observations: [],
    verdict: { availability, loss: { kind: 'checked', acknowledged: 90, lost: 0, at: START } },
  },
});

test('the announcement withdraws "No outage" while the verdict is pending, and then reports the outage', async () => {
  const { happen } = await openPanel(<App />);
  const announcement = () => within(screen.getByTestId('experiment')).getByRole('status').textContent;
  happen(incident({ kind: 'noGap', longestMs: 5 }));
  await waitFor(() => expect(announcement()).toContain('No outage'));
  happen(incident({ kind: 'pending' }));
  await waitFor(() => expect(announcement()).toBe(''));
  happen(incident({ kind: 'gap', totalMs: 3050, count: 1 }));
  await waitFor(() => expect(announcement()).toMatch(/unavailable for: 3\.05\ss/));
});

test('the reason for an aborted failover test is not shown with the next result', async () => {
  const { happen } = await openPanel(<App />);
  const strip = () => screen.getByTestId('experiment').textContent;
  const first = incident({ kind: 'noGap', longestMs: 5 });
  happen(first, {
    type: 'experiment',
    experiment: { stage: 'stopped', why: 'No quorum was left.', at: START },
  });
  await waitFor(() => expect(strip()).toMatch(/did not finish.*No quorum was left/));
  const next = incident({ kind: 'gap', totalMs: 3050, count: 1 });
  happen({ ...next, faultResult: { ...next.faultResult, id: 2, startedAt: START + 1 } });
  await waitFor(() => expect(strip()).toContain('3.05'));
  await act(settled);
  expect(strip()).not.toMatch(/did not finish|No quorum was left/);
});

test('the top bar and the result change together', async () => {
  const { happen } = await openPanel(<App />);
  const lagging = (lagEntries: number) =>
    statusItem(1, {
      raft: {
        role: 'leader',
        progress: [progressOf(2, { lagMs: 5000, lagEntries, matchIndex: 120 - lagEntries }), progressOf(3)],
      },
    });
  const lagIn = (testId: string) => /lags by \d+/.exec(screen.getByTestId(testId).textContent)?.[0];
  for (const entries of [30, 60]) {
    const before = lagIn('health');
    happen(lagging(entries));
    await waitFor(() => expect(lagIn('health')).not.toBe(before));
    expect(lagIn('experiment')).toBe(lagIn('health'));
  }
});
