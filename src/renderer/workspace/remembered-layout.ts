// Stores the sizes of a group of resizable panels between launches.
import type { GroupProps, Layout } from 'react-resizable-panels';
import { recall, remember } from '../browser/remember.ts';

export function rememberedLayout(name: string): Pick<GroupProps, 'id' | 'defaultLayout' | 'onLayoutChanged'> {
  const saved = recall<Layout | undefined>(`layout-${name}`, layoutIn, undefined);
  return {
    id: name,
    ...(saved === undefined ? {} : { defaultLayout: saved }),
    onLayoutChanged: (layout: Layout, { isUserInteraction }: { isUserInteraction: boolean }) => {
      if (isUserInteraction) remember(`layout-${name}`, layout);
    },
  };
}

function layoutIn(value: unknown): Layout | null {
  if (typeof value !== 'object' || value === null) return null;
  const sizes = Object.entries(value).filter(
    (entry): entry is [string, number] => typeof entry[1] === 'number',
  );
  return sizes.length === 0 ? null : Object.fromEntries(sizes);
}
