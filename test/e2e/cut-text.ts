// Finds what an audience, which can neither point nor scroll, cannot see: text, cards and rows that are cut off.
import type { Page } from '@playwright/test';

/** Runs in the page. Text on a canvas is not checked. */
function describeCut(): string[] {
  const SLACK_PX = 2;
  const ROWS = '.node-card, .disk-row, .logs-row, .large-log';
  // A list can be longer than any screen.
  const LISTS = '.held-list, [data-testid="inspector"]';
  const isShown = (element: Element) =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !element.closest(LISTS);
  const isCut = (box: DOMRect, element: Element | null): boolean => {
    const frames = [new DOMRect(0, 0, innerWidth, innerHeight)];
    for (let parent = element; parent !== null; parent = parent.parentElement)
      if (getComputedStyle(parent).overflow !== 'visible' && parent.closest('#root'))
        frames.push(parent.getBoundingClientRect());
    // A frame without an area hides its content on purpose.
    if (frames.some(({ width, height }) => Math.min(width, height) <= SLACK_PX)) return false;
    return frames.some(
      ({ left, right, top, bottom }) =>
        Math.max(left - box.left, box.right - right, top - box.top, box.bottom - bottom) > SLACK_PX,
    );
  };
  const hasEllipsis = (element: Element) =>
    getComputedStyle(element).textOverflow === 'ellipsis' && element.scrollWidth > element.clientWidth;

  const findings = [...document.querySelectorAll(ROWS)]
    .filter((row) => isShown(row) && isCut(row.getBoundingClientRect(), row.parentElement))
    .map((row) => `The row "${row.textContent.slice(0, 40)}" is cut off`);
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const element = node.parentElement;
    const text = node.textContent.trim();
    if (text === '' || !isShown(element)) continue;
    const range = new Range();
    range.selectNode(node);
    // The letters fill only the middle of a line's box.
    const lines = [...range.getClientRects()].map(
      ({ x, y, width, height }) => new DOMRect(x, y + height / 4, width, height / 2),
    );
    if (hasEllipsis(element) || lines.some((line) => isCut(line, element)))
      findings.push(`"${text.slice(0, 40)}" is cut off`);
  }
  return findings;
}

export function cutText(page: Page): Promise<string[]> {
  return page.evaluate(`(${describeCut})()`);
}
