// Support for page translation. A translator replaces text nodes, after which React can neither update nor remove them.
// Text that changes must therefore be in `Prose` or below translate="no". Firefox ignores translate="yes" below
// translate="no", so the panels opt out individually and the ancestors of a lesson have no such attribute.
import {
  Children,
  type ComponentProps,
  createElement,
  isValidElement,
  type JSX,
  type ReactNode,
} from 'react';

/** Renders translatable text, as a paragraph by default. The element is replaced when its text changes. */
export function Prose<Tag extends keyof JSX.IntrinsicElements = 'p'>({
  as,
  ...props
}: { as?: Tag; children: ReactNode } & ComponentProps<Tag>): ReactNode {
  return createElement(as ?? 'p', { ...props, key: JSON.stringify(textsOf(props.children)) });
}

function textsOf(children: ReactNode): unknown[] {
  return Children.toArray(children).map((child) =>
    isValidElement<{ children?: ReactNode }>(child)
      ? [child.key, textsOf(child.props.children)]
      : String(child),
  );
}

/** Excludes menus, tooltips and dialogs from translation, unless they have their own `translate` attribute. */
export function excludePortalsFromTranslation(): void {
  new MutationObserver(() => {
    for (const portal of document.querySelectorAll('body > :not(#root, [translate])'))
      portal.setAttribute('translate', 'no');
  }).observe(document.body, { childList: true });
}
