// Gives elements a height, which the test DOM does not compute.
import { onTestFinished, vi } from 'vitest';

/** Sets the height of every element until the test ends. */
export function setElementHeight(height: number): void {
  const getter = vi.spyOn(HTMLElement.prototype, 'clientHeight', 'get').mockReturnValue(height);
  onTestFinished(() => getter.mockRestore());
}
