// Moves the focus and scrolls without affecting a page that embeds the window.

/** False in a frame that the user is not working in. */
export function mayTakeFocus(): boolean {
  return window.parent === window || document.hasFocus();
}

/** Focuses an element without scrolling, unless the host page has the focus. Use it in effects and timers. */
export function focusInPage(element: HTMLElement | null | undefined): void {
  if (mayTakeFocus()) element?.focus({ preventScroll: true });
}

/** Scrolls an element into view vertically. Unlike `scrollIntoView`, it never scrolls the host page. */
export function scrollInPage(
  element: Element | null | undefined,
  block: 'nearest' | 'center' = 'nearest',
): void {
  if (element == null) return;
  let isCentered = block === 'center';
  for (let parent = element.parentElement; parent !== null; parent = parent.parentElement) {
    if (parent.scrollHeight <= parent.clientHeight) continue;
    const { overflowY, scrollPaddingTop, scrollPaddingBottom } = getComputedStyle(parent);
    if (overflowY !== 'auto' && overflowY !== 'scroll') continue;
    const zoom = parent.currentCSSZoom || 1;
    const box = element.getBoundingClientRect();
    const top = (box.top - parent.getBoundingClientRect().top) / zoom - parent.clientTop;
    const toTop = top - (Number.parseFloat(scrollPaddingTop) || 0);
    const toBottom =
      top + box.height / zoom - parent.clientHeight + (Number.parseFloat(scrollPaddingBottom) || 0);
    parent.scrollTop += isCentered ? (toTop + toBottom) / 2 : Math.min(toTop, Math.max(0, toBottom));
    isCentered = false;
  }
}
