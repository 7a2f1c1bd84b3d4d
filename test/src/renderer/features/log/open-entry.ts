// Opens an entry of the first node in the log strip by keyboard.
import { fireEvent, screen } from '@testing-library/react';

export function openEntry(index: number): void {
  const strip = screen.getByRole('slider', { name: 'Entry' });
  const steps = Number(strip.getAttribute('aria-valuemax')) - index + 1;
  for (const key of ['End', ...Array<string>(steps).fill('ArrowLeft'), 'Enter'])
    fireEvent.keyDown(strip, { key });
}
