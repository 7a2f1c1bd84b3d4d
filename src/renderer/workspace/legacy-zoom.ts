import './legacy-zoom.css';

/**
 * Makes Present use a transform in a browser that reports boxes without their CSS zoom, as WebKit does.
 * Menus would otherwise open at the wrong place, and the pointer would miss its target in charts.
 */
export function replaceLegacyZoom(root: HTMLElement): void {
  const probe = document.body.appendChild(document.createElement('div'));
  probe.style.cssText = 'width: 10px; zoom: 2';
  const isLegacy = Math.round(probe.getBoundingClientRect().width) === 10;
  probe.remove();
  if (!isLegacy) return;
  document.documentElement.dataset.legacyZoom = 'true';
  // Canvases and pointer handlers read the factor from this property.
  Object.defineProperty(Element.prototype, 'currentCSSZoom', {
    get(this: Element): number {
      return root.contains(this) ? Number(getComputedStyle(root).scale) || 1 : 1;
    },
  });
}
