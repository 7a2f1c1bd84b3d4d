// Each test with components begins with a clean document. Files share one, and the modules that were loaded into it.
import { configure } from '@testing-library/react';
import { afterEach, beforeEach } from 'vitest';
import { loadDeferred } from '../../../src/renderer/workspace/deferred.tsx';
import { closePanels } from './open-panel.tsx';

// jsdom has no layout, and so neither of these.
class NoLayout {
  observe() {}
  unobserve() {}
  disconnect() {}
}
globalThis.ResizeObserver ??= NoLayout;
Element.prototype.scrollIntoView ??= () => {};
// It cannot draw either, and would say so each time.
HTMLCanvasElement.prototype.getContext = () => null;

// Nor has it our styles: what an element hides by is written on it. Roles ask for the style of every element, and
// jsdom spends a quarter of these tests on it.
globalThis.getComputedStyle = (element) => (element as HTMLElement).style;

// What merely waits for a busy machine must come through.
configure({ asyncUtilTimeout: 60_000 });

await loadDeferred();

beforeEach(() => localStorage.clear());
afterEach(closePanels);
