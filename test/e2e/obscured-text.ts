// Finds HTML and SVG text that is covered by an element or overlaps other text. Text on a canvas is not checked.
import type { Page } from '@playwright/test';

interface Line {
  node: Node;
  element: Element;
  /** The part of the line that its ancestors do not clip. */
  box: DOMRect;
}

/** Runs in the page. Returns every visible line of text. */
function visibleLines(): Line[] {
  const lines: Line[] = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const element = node.parentElement;
    if (!node.textContent?.trim()) continue;
    if (!element?.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
    const clips: DOMRect[] = [];
    for (let parent: Element | null = element; parent !== null; parent = parent.parentElement)
      if (getComputedStyle(parent).overflow !== 'visible') clips.push(parent.getBoundingClientRect());
    const range = new Range();
    range.selectNode(node);
    for (const { x, y, width, height } of range.getClientRects()) {
      // The boxes of adjacent lines can overlap where they have no letters.
      const boxes = [new DOMRect(x, y + height / 4, width, height / 2), ...clips];
      const left = Math.max(...boxes.map((box) => box.left));
      const top = Math.max(...boxes.map((box) => box.top));
      const right = Math.min(...boxes.map((box) => box.right));
      const bottom = Math.min(...boxes.map((box) => box.bottom));
      if (right - left > 2 && bottom - top > 2)
        lines.push({ node, element, box: new DOMRect(left, top, right - left, bottom - top) });
    }
  }
  return lines;
}

/** Runs in the page. Returns a description of each line that is covered or overlapped. */
function describeObscured(lines: Line[]): string[] {
  const quote = (node: Node) => `"${node.textContent?.trim().slice(0, 40)}"`;
  const isOpaque = (element: Element) =>
    element.checkVisibility({ opacityProperty: true }) &&
    !/^rgba|\//.test(getComputedStyle(element).backgroundColor);
  const overlaps = (a: DOMRect, b: DOMRect) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  const findCover = ({ element, box }: Line) =>
    [box.left + 2, box.left + box.width / 2, box.right - 2]
      .map((x) => document.elementsFromPoint(x, box.top + box.height / 2))
      .map((stack) => stack.find((hit) => hit.contains(element) || isOpaque(hit)))
      .find((hit) => hit !== undefined && !hit.contains(element));

  // Hit testing skips elements that ignore the pointer, although they can cover text.
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('* { pointer-events: auto !important }');
  document.adoptedStyleSheets.push(sheet);
  const findings = lines.flatMap((line, index) => {
    const cover = findCover(line);
    if (cover) return `${quote(line.node)} is covered by <${cover.localName}> ${quote(cover)}`;
    const other = lines
      .slice(index + 1)
      .find(({ node, box }) => node !== line.node && overlaps(box, line.box));
    return other ? `${quote(line.node)} overlaps ${quote(other.node)}` : [];
  });
  document.adoptedStyleSheets.pop();
  return findings;
}

/** Measures and checks the text in one call, so that the page cannot change in between. */
export function obscuredText(page: Page): Promise<string[]> {
  return page.evaluate(`(${describeObscured})((${visibleLines})())`);
}
