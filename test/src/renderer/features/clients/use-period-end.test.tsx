import { act } from '@testing-library/react';
import { expect, test } from 'vitest';
import { usePeriodEnd } from '../../../../../src/renderer/features/clients/use-period-end.ts';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { openPanel } from '../../open-panel.tsx';
import { START, viewAfter } from '../../sample-view.ts';

test('a replay stays at the proof of a violation until the user returns to the latest operations', async () => {
  let period: ReturnType<typeof usePeriodEnd>;
  function Lanes() {
    period = usePeriodEnd();
    return null;
  }
  function Window() {
    return useCluster(({ view }) => view !== null) ? <Lanes /> : null;
  }
  const { cluster } = await openPanel(<Window />);
  const witnesses = [{ isWrite: false, index: 3, from: START, to: START + 10 }];
  const view = viewAfter({ type: 'judgement', judgement: { operations: 2, broken: null, witnesses } });
  const playTo = (ms: number) => act(() => cluster.showPast(view, START + ms, []));
  playTo(20);
  playTo(30);
  expect(period.end?.at).toBe(START + 10);
  act(() => period.setEnd(null));
  playTo(40);
  expect(period.end).toBeNull();
});
