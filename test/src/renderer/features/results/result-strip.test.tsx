import { act, screen, waitFor, within } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { expect, onTestFinished, test, vi } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { ResultStrip } from '../../../../../src/renderer/features/results/result-strip.tsx';
import { useCluster } from '../../../../../src/renderer/store/panel-context.tsx';
import { settled } from '../../hand-turned-host.ts';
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

test('the reason for an aborted failover test is not shown with the next result', async () => {
  const { happen } = await openPanel(<App />);
  const strip = () => screen.getByTestId('experiment').textContent;
  const first = incident({ kind: 'noGap', longestMs: 5 });
  happen(first, { type: 'experiment', experiment: { stage: 'stopped', why: 'No quorum was left.' } });
  await waitFor(() => expect(strip()).toMatch(/did not finish.*No quorum was left/));
  const next = incident({ kind: 'gap', totalMs: 3050, count: 1 });
  happen({ ...next, faultResult: { ...next.faultResult, id: 2, startedAt: START + 1 } });
  await waitFor(() => expect(strip()).toContain('3.05'));
  await act(settled);
  expect(strip()).not.toMatch(/did not finish|No quorum was left/);
});

const STOPPED = { type: 'experiment', experiment: { stage: 'stopped', why: 'You stopped the test.' } };
const NOTICE = 'The failover test did not finish';
const FIGURES = [expect.stringMatching(/^3\.05\ss$/), '0 of 90'];

/** Returns the incident of a killed leader, which is still open if `endedAt` is null. */
function killIncident(endedAt: number | null) {
  const { faultResult } = incident({ kind: 'gap', totalMs: 3050, count: 1 });
  const faults = [{ kind: 'kill', nodeId: 3, at: START, wasLeader: true, endedAt }];
  return { type: 'faultResult', faultResult: { ...faultResult, endedAt, faults } };
}

/** The strip with every view, whereas the window limits its updates by real time. */
function LiveStrip() {
  const view = useCluster((state) => state.view);
  return <Tooltip.Provider>{view && <ResultStrip view={view} />}</Tooltip.Provider>;
}

/** Renders the strip with fake timers, so that the notice of an aborted test expires only on request. */
async function openStrip() {
  const { happen } = await openPanel(<LiveStrip />);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const shown = () => {
    const strip = screen.getByTestId('experiment');
    const figures = [...strip.querySelectorAll('dd')].map((figure) => figure.textContent);
    return { hasNotice: strip.textContent.includes(NOTICE), figures };
  };
  return { happen, shown };
}

test('the figures of a finished incident are hidden while the notice of an aborted test shows', async () => {
  const { happen, shown } = await openStrip();
  happen(killIncident(START + 4000));
  expect(shown()).toEqual({ hasNotice: false, figures: FIGURES });
  happen(STOPPED);
  expect(shown()).toEqual({ hasNotice: true, figures: [] });
  act(() => vi.advanceTimersByTime(10_000));
  expect(shown()).toEqual({ hasNotice: false, figures: FIGURES });
});

test('a test that is aborted after its kill keeps its figures, also after the cluster has recovered', async () => {
  const { happen, shown } = await openStrip();
  happen(killIncident(null));
  happen(STOPPED);
  expect(shown()).toEqual({ hasNotice: true, figures: FIGURES });
  happen(killIncident(START + 4000));
  expect(shown()).toEqual({ hasNotice: false, figures: FIGURES });
});

/** Returns the progress of the first round of a series. */
function progress(stage: string, acknowledged: number) {
  const series = { round: 1, rounds: 10 };
  return { type: 'experiment', experiment: { stage, series, victim: 3, acknowledged } };
}

test('a test that is aborted after the cluster has recovered keeps its figures', async () => {
  const { happen, shown } = await openStrip();
  happen(progress('writing', 40));
  happen(killIncident(null), progress('electing', 60));
  happen(killIncident(START + 4000), progress('checking', 90));
  happen(STOPPED);
  expect(shown()).toEqual({ hasNotice: true, figures: FIGURES });
});

test.each([
  ['restarts the victim of that kill', [progress('checking', 0)]],
  ['writes before its own kill', [progress('checking', 0), progress('writing', 40)]],
  ['writes in its next round', [progress('checking', 90), progress('writing', 0)]],
])('the figures of a finished kill are hidden if a series is aborted while it %s', async (_, steps) => {
  const { happen, shown } = await openStrip();
  happen(killIncident(START + 4000));
  for (const step of steps) happen(step);
  happen(STOPPED);
  expect(shown()).toEqual({ hasNotice: true, figures: [] });
});

test('the figures of an aborted test are hidden if the next test is aborted before it has written', async () => {
  const { happen, shown } = await openStrip();
  happen(killIncident(START + 4000), progress('checking', 90));
  happen(STOPPED);
  expect(shown()).toEqual({ hasNotice: true, figures: FIGURES });
  happen(progress('checking', 0));
  happen(STOPPED);
  expect(shown()).toEqual({ hasNotice: true, figures: [] });
});
