import { screen, waitFor, within } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { openPanel } from '../../open-panel.tsx';
import { START, statusItem } from '../../sample-view.ts';

const incident = (availability: object) => ({
  type: 'faultResult',
  faultResult: {
    id: 1,
    startedAt: START,
    endedAt: null,
    faults: [{ kind: 'pause', nodeId: 3, at: START, wasLeader: false, endedAt: null }],
    observations: [],
    verdict: { availability, loss: { kind: 'checked', acknowledged: 90, lost: 0, at: START } },
  },
});
const transferTo = (leadTransferee: number) => statusItem(1, { raft: { role: 'leader', leadTransferee } });

test('the announcement withdraws "No outage" during a transfer, and reports the outage of a failed one', async () => {
  const { happen } = await openPanel(<App />);
  const announcement = () => within(screen.getByTestId('experiment')).getByRole('status').textContent;
  happen(incident({ kind: 'noGap', longestMs: 5 }));
  await waitFor(() => expect(announcement()).toContain('No outage'));
  happen(transferTo(3));
  await waitFor(() => expect(announcement()).toBe(''));
  happen(transferTo(0), incident({ kind: 'gap', totalMs: 3050, count: 1 }));
  await waitFor(() => expect(announcement()).toMatch(/unavailable for: 3\.05\ss/));
});
