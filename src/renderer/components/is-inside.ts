/**
 * Whether it happened in the element itself. What floats over it stands elsewhere in the page, but React hands on its
 * events too.
 */
export function isInside({
  target,
  currentTarget,
}: {
  target: EventTarget;
  currentTarget: Element;
}): boolean {
  return target instanceof Node && currentTarget.contains(target);
}
