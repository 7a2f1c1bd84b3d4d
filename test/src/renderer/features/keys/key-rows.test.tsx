// The rows of the list of keys ask for more as long as the list is short of them.
import { cleanup, fireEvent, render, screen, waitFor } from '@testing-library/react';
import { afterEach, expect, test } from 'vitest';
import { KeyList, type ListKeys } from '../../../../../src/renderer/features/keys/key-list.ts';
import { KeyRows } from '../../../../../src/renderer/features/keys/key-rows.tsx';

afterEach(cleanup);

const KEYS = 1500;

test('whoever is at the end of a list that comes slowly sees it grow to its end', async () => {
  const page: ListKeys = async ({ after }) => {
    const from = after === null ? 0 : Number(after) + 1;
    const rows = Array.from({ length: Math.min(10, KEYS - from) }, (_, at) => {
      const key = String(from + at).padStart(5, '0');
      return { key, preview: '', valueBytes: 0, revision: 1, expiresAt: null };
    });
    const last = rows.at(-1)?.key ?? null;
    return { rows, next: from + 10 < KEYS ? last : null };
  };
  const list = new KeyList('*7*', page);
  const ui = render(
    <KeyRows list={list} height={400} changes={null} selected={null} onSelect={() => {}} onOpen={() => {}} />,
  );
  await waitFor(() => expect(list.rows.length).toBeGreaterThan(0));
  const place = ui.container.querySelector(
    '[role="listbox"], .overflow-auto, .overflow-y-auto',
  ) as HTMLElement;
  Object.defineProperty(place, 'scrollTop', { value: 1e6, configurable: true });
  fireEvent.scroll(place);
  await waitFor(() => expect(list.rows).toHaveLength(KEYS));
});

test('the end of a list that is not whole says so, and why', async () => {
  const row = { key: 'colour', preview: 'blue', valueBytes: 4, revision: 1, expiresAt: null };
  const answers: ListKeys[] = [
    async () => ({ rows: [row], next: 'colour' }),
    () => Promise.reject(new Error('Nobody leads.')),
    () => new Promise(() => {}),
  ];
  const list = new KeyList(
    '*o*',
    async (asked) => (await answers.shift()?.(asked)) ?? { rows: [], next: null },
  );
  render(
    <KeyRows list={list} height={400} changes={null} selected={null} onSelect={() => {}} onOpen={() => {}} />,
  );
  expect(await screen.findByText('Nobody leads.')).toBeTruthy();
  fireEvent.click(screen.getByRole('button', { name: 'Retry' }));
  expect(await screen.findByText('Loading more keys…')).toBeTruthy();
  expect(screen.getByText('colour')).toBeTruthy();
});

test('a row keeps its element during a scroll, leaves the focus to the list, and has a tooltip', async () => {
  const rows = Array.from({ length: 40 }, (_, at) => {
    return { key: `k${at + 10}`, preview: '', valueBytes: 0, revision: 1, expiresAt: null };
  });
  const list = new KeyList('', async () => ({ rows, next: null }));
  render(
    <KeyRows list={list} height={200} changes={null} selected={null} onSelect={() => {}} onOpen={() => {}} />,
  );
  const row = await screen.findByRole('option', { name: /^k25/ });
  fireEvent.scroll(screen.getByRole('listbox'), { target: { scrollTop: 300 } });
  expect(screen.queryByText('k10')).toBeNull();
  expect(screen.getByRole('option', { name: /^k25/ })).toBe(row);
  expect(row.closest('[tabindex]')).toBe(screen.getByRole('listbox'));
  expect(row.contains(screen.getByTitle('k25'))).toBe(true);
});
