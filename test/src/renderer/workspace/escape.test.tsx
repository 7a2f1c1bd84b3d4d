// Esc closes one thing at a time, from the inside out.
import { act, fireEvent, screen } from '@testing-library/react';
import { useState } from 'react';
import { expect, test } from 'vitest';
import { useEmptiedByEscape, useEscape } from '../../../../src/renderer/hooks/use-escape.ts';
import { useShortcuts } from '../../../../src/renderer/workspace/shortcuts.ts';
import { openPanel } from '../open-panel.tsx';
import { START } from '../sample-view.ts';

/** A field inside an editor. */
function Editor() {
  useShortcuts();
  const [text, setText] = useState('typed');
  const [isEditing, setEditing] = useState(true);
  return (
    <form
      aria-label="Editor"
      aria-busy={isEditing}
      {...useEscape(isEditing ? () => setEditing(false) : null)}
    >
      <input value={text} readOnly {...useEmptiedByEscape(text, setText)} />
    </form>
  );
}

const OPEN = { detailsId: 'id', why: {}, selectedNode: 1, enlarged: 'nodes', isPresenting: true };
const INNER = ['text', 'editor', 'detailsId', 'why', 'selectedNode'];

test.each([
  ['the live cluster', {}, ['enlarged', 'isPresenting']],
  ['a replay', { at: START }, ['past', 'enlarged', 'isPresenting']],
  ['a recording', { at: START, recording: {} }, ['enlarged', 'isPresenting', 'past']],
  ['a saved page', { at: START, recording: {}, hasLive: false }, ['enlarged', 'isPresenting']],
])('in %s, each Esc closes only the innermost thing', async (_, source, outer) => {
  const { ui, tape } = await openPanel(<Editor />);
  act(() => {
    tape.store.setState(source);
    ui.setState(OPEN);
  });
  const field = screen.getByRole<HTMLInputElement>('textbox');
  const shown = (): string[] => {
    const state = {
      ...ui.getState(),
      text: field.value,
      editor: screen.getByRole('form').getAttribute('aria-busy') === 'true',
      past: tape.store.getState().at,
    };
    return ['text', 'editor', 'past', ...Object.keys(OPEN)].filter((name) => state[name]);
  };
  const pressEscape = (): string[] => {
    const before = shown();
    fireEvent.keyDown(field, { key: 'Escape' });
    return before.filter((name) => !shown().includes(name));
  };
  for (const name of [...INNER, ...outer]) expect(pressEscape()).toEqual([name]);
  expect(pressEscape()).toEqual([]);
});
