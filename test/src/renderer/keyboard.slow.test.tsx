// The keyboard of the window: typed text belongs to the console, and no key alone touches the cluster.
import { act, fireEvent, screen, waitFor } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { describe, expect, test } from 'vitest';
import type { Panel } from '../../../src/renderer/actions/panel.ts';
import { MenuArea, MenuButton } from '../../../src/renderer/components/menu.tsx';
import { ConsolePrompt } from '../../../src/renderer/features/console/console-prompt.tsx';
import { EventsPanel } from '../../../src/renderer/features/events/events-panel.tsx';
import { FaultControls } from '../../../src/renderer/features/faults/fault-controls.tsx';
import { LoadPopover } from '../../../src/renderer/features/load/load-popover.tsx';
import { useCluster, usePanel } from '../../../src/renderer/hooks/panel-context.tsx';
import { DIALOG_STATE } from '../../../src/renderer/store/dialog-state.ts';
import type { InterfaceStore } from '../../../src/renderer/store/interface-store.ts';
import { WarningDialog } from '../../../src/renderer/workspace/action-dialogs.tsx';
import { BLANK_STATE } from '../../../src/renderer/workspace/blank-screen.tsx';
import { CommandPalette } from '../../../src/renderer/workspace/command-palette.tsx';
import { useShortcuts } from '../../../src/renderer/workspace/shortcuts.ts';
import { ShortcutsDialog } from '../../../src/renderer/workspace/shortcuts-dialog.tsx';
import { TabPanel } from '../../../src/renderer/workspace/tab-panel.tsx';
import { settled } from './hand-turned-host.ts';
import type { MemoryBridge } from './memory-bridge.ts';
import { openPanel } from './open-panel.tsx';
import { START } from './sample-view.ts';

function Keyboard() {
  useShortcuts();
  if (!useCluster(({ view }) => view !== null)) return null;
  return (
    <Tooltip.Provider>
      <LoadPopover />
      <FaultControls />
      <MenuButton label="A menu" entries={[{ kind: 'item', label: 'Save', onSelect: () => {} }]}>
        <button type="button">Menu</button>
      </MenuButton>
      <TabPanel />
      <ConsolePrompt />
      <EventsPanel />
      <WarningDialog />
      <ShortcutsDialog />
      <CommandPalette />
    </Tooltip.Provider>
  );
}

const prompt = () => screen.getByTestId<HTMLInputElement>('console-input');
const tab = (name: string) => screen.getByText(name, { selector: '[role="tab"]' });

/** Keys as a browser takes them: down where the focus is, written where the focus is by then. */
function typeKeys(text: string) {
  for (const key of text) {
    const from = document.activeElement ?? document.body;
    if (!fireEvent.keyDown(from, { key: key === '\n' ? 'Enter' : key })) continue;
    const field = document.activeElement;
    if (key === '\n' || !(field instanceof HTMLInputElement)) continue;
    fireEvent.change(field, { target: { value: field.value + key } });
  }
}

const SAFE_CALLS = ['keys:copies', 'cluster:view', 'app:info', 'tape:outline'];
const touched = (bridge: MemoryBridge) => bridge.calls.filter(({ channel }) => !SAFE_CALLS.includes(channel));

test.each([
  ['nothing', () => {}],
  ['a button', () => screen.getByText('Kill leader').focus()],
  ['a scrolling list', () => screen.getByTestId('console-output').focus()],
  ['another tab', () => fireEvent.mouseDown(tab('Overview'))],
])(
  'with the focus on %s, typed text is written in the console from its first letter',
  async (name, focus) => {
    const { bridge } = await openPanel(<Keyboard />);
    if (name !== 'nothing') fireEvent.mouseDown(tab('Console'));
    bridge.answers['console:execute'] = () => ({ ok: true, lines: [], receipt: null });
    act(focus);
    typeKeys('set colour black');
    await act(settled);
    expect(touched(bridge)).toEqual([]);
    expect(prompt().value).toBe('set colour black');
    typeKeys('\n');
    await act(settled);
    expect(touched(bridge)).toEqual([{ channel: 'console:execute', argument: { line: 'set colour black' } }]);
  },
);

const paste = (text: string) => fireEvent.paste(prompt(), { clipboardData: { getData: () => text } });

const warning = { title: 'Delete all data?', description: '', details: [], confirm: 'Delete all data' };
const UNCONFIRMED = { ok: false, code: 'UNCONFIRMED', lines: [], receipt: null, warning };

test.each([
  ['typed', () => typeKeys('reset\n')],
  ['pasted', () => paste('reset\nset a 1\n')],
])('a %s reset deletes nothing before it is confirmed', async (_how, enter) => {
  const { bridge } = await openPanel(<Keyboard />);
  bridge.answers['console:execute'] = () => UNCONFIRMED;
  enter();
  await act(settled);
  expect(bridge.asked('console:execute')).toEqual([{ line: 'reset' }]);
  fireEvent.click(screen.getByText('Delete all data'));
  await act(settled);
  expect(bridge.asked('console:execute').slice(1)).toEqual([
    { line: 'reset', confirmed: true, shownWarning: warning },
  ]);
});

test('the prompt has the focus again when a reset is not wanted', async () => {
  const { bridge } = await openPanel(<Keyboard />);
  bridge.answers['console:execute'] = () => UNCONFIRMED;
  typeKeys('reset');
  fireEvent.keyDown(prompt(), { key: 'Enter' });
  await act(settled);
  fireEvent.click(screen.getByText('Cancel'));
  await waitFor(() => expect(document.activeElement).toBe(prompt()));
});

/** A button and a context menu that each open a dialog from a menu item. */
function Openers({ open }: { open: (panel: Panel) => void }) {
  const panel = usePanel();
  const entries = [{ kind: 'item', label: 'Open', onSelect: () => open(panel) }] as const;
  return (
    <>
      <MenuButton label="Dialogs" entries={entries}>
        <button type="button">Drop-down</button>
      </MenuButton>
      <MenuArea label="Dialogs" entries={entries}>
        <button type="button">Context</button>
      </MenuArea>
      <Keyboard />
    </>
  );
}

const OPEN_MENU = {
  // As in a browser, the press does not focus the button.
  'Drop-down': (button: HTMLElement) => fireEvent.pointerDown(button, { button: 0 }),
  Context: (button: HTMLElement) => {
    button.focus();
    fireEvent.contextMenu(button);
  },
};

describe.each(['Drop-down', 'Context'] as const)('the focus returns to the button of a %s menu', (name) => {
  test.each([
    ['a dialog', ({ ui }: Panel) => ui.setState({ overlay: 'shortcuts' })],
    [
      'a confirmation',
      ({ stores }: Panel) =>
        stores.of(DIALOG_STATE).setState({ warning: { ...warning, onConfirm: () => {} } }),
    ],
    ['a dialog that the palette opened', ({ ui }: Panel) => ui.setState({ overlay: 'palette' })],
  ] as const)('from %s', async (_, open) => {
    const { ui } = await openPanel(<Openers open={open} />);
    const button = screen.getByText(name);
    act(() => prompt().focus());
    OPEN_MENU[name](button);
    act(() => screen.getByText('Open').focus());
    fireEvent.click(screen.getByText('Open'));
    await act(settled);
    if (ui.getState().overlay === 'palette') fireEvent.click(screen.getByText('Keyboard shortcuts'));
    await act(settled);
    expect(document.activeElement?.closest('.dialog')).not.toBeNull();
    fireEvent.keyDown(document.activeElement, { key: 'Escape' });
    await waitFor(() => expect(document.activeElement).toBe(button));
  });
});

test('in Present, b and . blank the screen until the next key, unless they are text', async () => {
  const { stores, ui } = await openPanel(<Keyboard />);
  act(() => ui.setState({ isPresenting: true }));
  const after = (text: string) => {
    typeKeys(text);
    return [stores.of(BLANK_STATE).getState().isBlank, prompt().value];
  };
  expect(after('b')).toEqual([true, '']);
  expect(after('.')).toEqual([false, '']);
  expect(after('.')).toEqual([true, '']);
  fireEvent.keyDown(document.body, { key: 'Escape' });
  expect([stores.of(BLANK_STATE).getState().isBlank, ui.getState().isPresenting]).toEqual([false, true]);
  after('b');
  const isDelivered = fireEvent.keyDown(screen.getByText('Kill leader'), { key: 'Enter' });
  expect([isDelivered, stores.of(BLANK_STATE).getState().isBlank]).toEqual([false, false]);
  expect(after('/.')).toEqual([true, '']);
  expect(after('bulk-set a 1.5')).toEqual([false, 'bulk-set a 1.5']);
});

test('lines that are pasted into a begun command are not run', async () => {
  const { bridge } = await openPanel(<Keyboard />);
  typeKeys('set todo "');
  paste('get milk\ndelete job\n');
  await act(settled);
  expect(touched(bridge)).toEqual([]);
});

test('no key alone does anything to the cluster', async () => {
  const { bridge } = await openPanel(<Keyboard />);
  for (const key of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-+*.') {
    prompt().blur();
    fireEvent.keyDown(document.body, { key });
  }
  await act(settled);
  expect(touched(bridge)).toEqual([]);
});

test('? shows the keys and / goes to the console, but only where a line begins', async () => {
  await openPanel(<Keyboard />);
  typeKeys('/help a');
  const input = prompt();
  expect(input.value).toBe('help a');
  act(() => input.blur());
  typeKeys('/b?');
  expect(input.value).toBe('help a/b?');
  fireEvent.change(input, { target: { value: '' } });
  act(() => input.blur());
  typeKeys('?');
  expect(screen.getByRole('dialog', { name: 'Keyboard shortcuts' })).toBeDefined();
  expect(screen.getByText(/^Quorumlab \d.*data/)).toBeDefined();
});

test.each([
  ['a dialog', (ui: InterfaceStore) => ui.setState({ overlay: 'shortcuts' })],
  ['the palette', () => fireEvent.keyDown(document.body, { key: 'k', ctrlKey: true })],
  ['a menu', () => fireEvent.keyDown(screen.getByText('Menu'), { key: 'Enter' })],
  ['the load', () => fireEvent.click(screen.getByTestId('load'))],
])('while %s is open, letters are not for the console', async (_name, open) => {
  const { bridge, ui } = await openPanel(<Keyboard />);
  act(() => void open(ui));
  for (const target of [document.activeElement ?? document.body, document.body])
    fireEvent.keyDown(target, { key: 's' });
  expect(document.activeElement?.getAttribute('data-testid')).not.toBe('console-input');
  expect(touched(bridge)).toEqual([]);
});

test('a line that is typed into an open menu chooses nothing; after an arrow, Enter does', async () => {
  await openPanel(<Keyboard />);
  fireEvent.keyDown(screen.getByText('Menu'), { key: 'Enter' });
  act(() => screen.getByRole('menuitem').focus());
  typeKeys('set colour blue\n');
  fireEvent.keyDown(screen.getByRole('menuitem'), { key: 'ArrowDown' });
  typeKeys('\n');
  expect(screen.queryByRole('menu')).toBeNull();
});

test.each([
  ['log', 'Show the write-ahead logs on disk'],
  ['record', 'Open a recording…'],
  ['reset', 'Delete all data…'],
  ['n1', 'Inspect n1'],
  ['corr n2', 'Corrupt a log record of n2'],
  ['close', undefined],
])('in the palette, Enter after %s would run %s', async (value, label) => {
  const { ui } = await openPanel(<Keyboard />);
  act(() => ui.setState({ overlay: 'palette' }));
  fireEvent.change(screen.getByPlaceholderText('Search commands'), { target: { value } });
  const chosen = () => document.querySelector('[role="option"][aria-selected="true"]');
  await waitFor(() => expect(chosen()?.firstChild?.textContent).toBe(label));
});

test('Escape leads back to live from any field, and empties that first', async () => {
  const { tape } = await openPanel(<Keyboard />);
  const pressEscape = (field: HTMLInputElement, text: string) => {
    act(() => tape.store.setState({ at: START }));
    fireEvent.change(field, { target: { value: text } });
    fireEvent.keyDown(field, { key: 'Escape' });
    return tape.store.getState().at === null ? 'live' : 'past';
  };
  expect(pressEscape(prompt(), 'set x')).toBe('past');
  expect(prompt().value).toBe('');
  expect(pressEscape(prompt(), '')).toBe('live');
  fireEvent.click(screen.getByLabelText('Search and filter events'));
  const filter = screen.getByLabelText<HTMLInputElement>('Filter events');
  expect(pressEscape(filter, 'vote')).toBe('past');
  expect(filter.value).toBe('');
  expect(pressEscape(filter, '')).toBe('live');
});

test('Escape brings a timeline that was moved back to now', async () => {
  const { tape } = await openPanel(<Keyboard />);
  act(() => tape.showRange({ spanMs: 1000, to: START }));
  fireEvent.keyDown(document.body, { key: 'Escape' });
  expect(tape.store.getState().range.to).toBeNull();
});

test('an input method and a waiting accent begin in the console; shortcuts of the system do not', async () => {
  await openPanel(<Keyboard />);
  const input = prompt();
  const takes = (init: KeyboardEventInit) => {
    act(() => input.blur());
    fireEvent.keyDown(document.body, init);
    return document.activeElement === input;
  };
  expect(takes({ key: 'Process' })).toBe(true);
  expect(takes({ key: 'Dead' })).toBe(true);
  expect(takes({ key: 'v', ctrlKey: true })).toBe(true);
  expect(takes({ key: 'a', isComposing: true })).toBe(false);
  expect(takes({ key: 'c', ctrlKey: true })).toBe(false);
  expect(takes({ key: 'f', altKey: true })).toBe(false);
  expect(takes({ key: 'F5' })).toBe(false);
  expect(takes({ key: 'Enter' })).toBe(false);
});

test('the space of a typed line presses no button of a dialog; a space by itself does', async () => {
  const { ui } = await openPanel(<Keyboard />);
  act(() => ui.setState({ overlay: 'shortcuts' }));
  const button = document.activeElement as HTMLButtonElement;
  expect(fireEvent.keyDown(button, { key: ' ' })).toBe(true);
  fireEvent.keyDown(button, { key: 'p' });
  expect(fireEvent.keyDown(button, { key: ' ' })).toBe(false);
});

test('a shortcut follows a Latin letter, and the position of any other letter', async () => {
  const { ui } = await openPanel(<Keyboard />);
  const opensPalette = (init: KeyboardEventInit) => {
    act(() => ui.setState({ overlay: null }));
    fireEvent.keyDown(document.body, { ctrlKey: true, ...init });
    return ui.getState().overlay === 'palette';
  };
  expect(opensPalette({ key: 'л', code: 'KeyK' })).toBe(true);
  expect(opensPalette({ key: 'K', code: 'KeyV' })).toBe(true);
  expect(opensPalette({ key: 't', code: 'KeyK' })).toBe(false);
  expect(opensPalette({ key: 'л', code: 'KeyK', altKey: true })).toBe(false);
});

test('the Enter that ends a composition does not submit the line', async () => {
  await openPanel(<Keyboard />);
  fireEvent.change(prompt(), { target: { value: 'set name にほん' } });
  fireEvent.keyDown(prompt(), { key: 'Enter', isComposing: true });
  fireEvent.keyDown(prompt(), { key: 'Enter', keyCode: 229 });
  expect(prompt().value).toBe('set name にほん');
  fireEvent.keyDown(prompt(), { key: 'Enter' });
  expect(prompt().value).toBe('');
});

test('the Escape that ends a composition does not close a dialog', async () => {
  const { ui } = await openPanel(<Keyboard />);
  act(() => ui.setState({ overlay: 'shortcuts' }));
  fireEvent.keyDown(document.body, { key: 'Escape', isComposing: true });
  fireEvent.keyDown(document.body, { key: 'Escape', keyCode: 229 });
  expect(ui.getState().overlay).toBe('shortcuts');
  fireEvent.keyDown(document.body, { key: 'Escape' });
  expect(ui.getState().overlay).toBeNull();
});
