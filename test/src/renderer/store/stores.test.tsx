// The lifetimes of the window's state.
import { act } from '@testing-library/react';
import { afterEach, expect, test } from 'vitest';
import { App } from '../../../../src/renderer/app.tsx';
import { type StateDefinition, Stores } from '../../../../src/renderer/store/stores.ts';
import { closePanels, openPanel } from '../open-panel.tsx';

const STATE: StateDefinition<{ draft: string; search: string; size: number }> = {
  initial: { draft: '', search: '', size: 1 },
  remembered: { size: { name: 'size', parse: (stored) => (typeof stored === 'number' ? stored : null) } },
  perSource: ['search'],
};
const CHANGED = { draft: 'a', search: 'b', size: 2 };

afterEach(() => {
  closePanels();
  localStorage.clear();
});

test('the next window has only the remembered fields', () => {
  new Stores().of(STATE).setState(CHANGED);
  expect(new Stores().of(STATE).getState()).toEqual({ draft: '', search: '', size: 2 });
});

test('opening, replacing and closing a recording resets the fields of the source, and a replay does not', async () => {
  const { stores, tape } = await openPanel(<App />);
  const store = stores.of(STATE);
  const recording = () => ({ all: { spans: [] }, verdict: null });
  const after = (change: object) => {
    store.setState(CHANGED);
    act(() => tape.store.setState(change));
    return store.getState();
  };
  expect(after({ at: 1 })).toEqual(CHANGED);
  for (const next of [recording(), recording(), null])
    expect(after({ recording: next })).toEqual({ ...CHANGED, search: '' });
});
