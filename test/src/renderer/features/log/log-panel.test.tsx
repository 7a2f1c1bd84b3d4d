// The whole log in its tab.
import { fireEvent, screen } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { expect, test } from 'vitest';
import { LogPanel } from '../../../../../src/renderer/features/log/log-panel.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { openPanel } from '../../open-panel.tsx';
import { statusItem } from '../../sample-view.ts';

function Log() {
  return useCluster(({ view }) => view !== null) ? (
    <Tooltip.Provider>
      <LogPanel />
    </Tooltip.Provider>
  ) : null;
}

/** A million entries. n1 does not answer, and the last entry of n2 is of a later term than that of n3. */
async function openLongLog() {
  const { bridge, happen } = await openPanel(<Log />);
  const lastIndex = 1_000_000;
  bridge.answers['node:entries'] = ({ nodeId, from, count }) => {
    if (nodeId === 1) throw new Error('n1 is paused.');
    const entries = Array.from({ length: count }, (_, row) => from + row).map((index) => ({
      ...{ index, term: nodeId === 2 && index === lastIndex ? 5 : 4, words: `${index} of n${nodeId}` },
      ...{ kind: 'command' as const, sizeBytes: 52, fields: {}, life: { followers: [] } },
    }));
    return { entries, firstIndex: 1, lastIndex };
  };
  const raft = { lastIndex, commitIndex: lastIndex - 1, logTerms: [[1, 4]] } as const;
  happen(statusItem(1, { raft }));
  happen(statusItem(2, { raft: { ...raft, logTerms: [...raft.logTerms, [lastIndex, 5]] } }));
  happen(statusItem(3, { raft }));
  return { bridge, grow: () => happen(statusItem(3, { raft: { ...raft, lastIndex: lastIndex + 5 } })) };
}

test('shows the end of the log, and both entries where logs differ', async () => {
  await openLongLog();
  await screen.findByText('term 5: 1000000 of n2');
  await screen.findByText('term 4: 1000000 of n3');
  fireEvent.click(screen.getByRole('button', { name: '1,000,000 on n2: term 5, not committed' }));
  expect(screen.getByTestId('entry').textContent).toMatch(/not committed\. Stored on n2\./i);
});

test('any place is reached by reading its rows alone, and stays while the log grows', async () => {
  const { bridge, grow } = await openLongLog();
  fireEvent.change(screen.getByRole('slider'), { target: { value: 500_000 } });
  await screen.findByText('500000 of n2');
  expect(bridge.asked('node:entries').at(-1)).toEqual({ nodeId: 2, from: 500_000, count: 3 });
  grow();
  fireEvent.wheel(screen.getByRole('table'), { deltaY: -44 });
  await screen.findByText('499998 of n2');
  fireEvent.change(screen.getByRole('textbox'), { target: { value: '1,234' } });
  fireEvent.submit(screen.getByRole('textbox'));
  await screen.findByText('1234 of n2');
  fireEvent.click(screen.getByRole('button', { name: 'Follow' }));
  await screen.findByText('1000005 of n3');
});
