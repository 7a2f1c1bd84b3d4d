// A part that scrolls and has a name. It can have the focus, so that it can be scrolled by keyboard.
import type { HTMLAttributes, Ref } from 'react';

export interface ScrollRegionProps extends HTMLAttributes<HTMLElement> {
  label: string;
  ref?: Ref<HTMLElement>;
}

export function ScrollRegion({ label, ...rest }: ScrollRegionProps) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: see the head of this file.
    <section tabIndex={0} aria-label={label} {...rest} />
  );
}
