// Placeholders for the components that load after the first paint. React.lazy is not used, because Suspense delays its
// content by 300 ms.
import type { ComponentProps, ComponentType, ReactNode } from 'react';
import { create } from 'zustand';

// biome-ignore lint/suspicious/noEmptyInterface: workspace/deferred-parts.ts adds the fields, so that no feature imports it.
export interface DeferredParts {}

export const useParts = create<Partial<DeferredParts>>(() => ({}));

/** Returns a component that renders nothing until `loadDeferred` has finished. */
export function deferred<Name extends keyof DeferredParts>(
  name: Name,
): (props: ComponentProps<DeferredParts[Name]>) => ReactNode {
  return function Deferred(props) {
    const Part = useParts((parts) => parts[name]) as ComponentType<object> | undefined;
    return Part === undefined ? null : <Part {...(props as object)} />;
  };
}
