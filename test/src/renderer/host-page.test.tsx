// An embedded window leaves the focus and the scroll position of its host page alone.
import { render, screen } from '@testing-library/react';
import { Dialog } from 'radix-ui';
import { expect, test, vi } from 'vitest';
import { focusInPage, scrollInPage } from '../../../src/renderer/browser/host-page.ts';
import { Modal } from '../../../src/renderer/components/modal.tsx';

test('a frame moves the focus only while it has the focus', () => {
  vi.spyOn(window, 'parent', 'get').mockReturnValue({} as Window);
  const hasFocus = vi.spyOn(document, 'hasFocus').mockReturnValue(false);
  render(
    <Modal onClose={() => {}} aria-describedby={undefined}>
      <Dialog.Title>Invalid link</Dialog.Title>
      <button type="button">Close</button>
    </Modal>,
  );
  const button = screen.getByText('Close');
  focusInPage(button);
  expect(document.activeElement).toBe(document.body);
  hasFocus.mockReturnValue(true);
  focusInPage(button);
  expect(document.activeElement).toBe(button);
});

test.each([
  [40, 'nearest', 200],
  [-30, 'nearest', 170],
  [150, 'nearest', 270],
  [150, 'center', 310],
] as const)('a row at %i px, aligned to %s, scrolls its list to %i px', (top, block, expected) => {
  const list = render(<p>Row</p>).container;
  list.style.overflowY = 'auto';
  list.scrollTop = 200;
  Object.defineProperties(list, { clientHeight: { value: 100 }, scrollHeight: { value: 900 } });
  const row = screen.getByText('Row');
  row.getBoundingClientRect = () => ({ top, height: 20 }) as DOMRect;
  scrollInPage(row, block);
  expect(list.scrollTop).toBe(expected);
});
