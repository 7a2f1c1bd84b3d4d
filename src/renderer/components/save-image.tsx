// A button that saves a part of the window as a PNG image, for slides.

import { toBlob } from 'html-to-image';
import { ImageDown } from 'lucide-react';
import type { RefObject } from 'react';
import { saveFile } from '../store/files.ts';
import { useActions } from '../store/panel-context.tsx';
import { IconButton } from './button.tsx';
import { resolvedColour } from './use-canvas.ts';

export interface SaveImageButtonProps {
  /** The element to save. Descendants with a `data-no-image` attribute are left out. */
  target: RefObject<HTMLElement | null>;
  /** What the element shows, for example `throughput chart`. */
  subject: string;
}

export function SaveImageButton({ target, subject }: SaveImageButtonProps) {
  const { notify } = useActions();
  const save = async (): Promise<void> => {
    if (target.current === null) return;
    const image = await toBlob(target.current, {
      pixelRatio: 2,
      includeStyleProperties: styleProperties(),
      backgroundColor: resolvedColour('--surface'),
      filter: (node) => !(node instanceof HTMLElement && node.hasAttribute('data-no-image')),
    });
    if (image === null) throw new Error('The browser returned no image.');
    saveFile(`quorumlab-${subject.replaceAll(' ', '-')}.png`, image);
  };
  return (
    <IconButton
      data-no-image
      name={`Save the ${subject} as an image`}
      icon={<ImageDown size={14} />}
      onClick={() =>
        void save().catch((error: unknown) => notify(`Could not save the ${subject}`, String(error)))
      }
    />
  );
}

/** Includes the custom properties, from which SVG shapes take their colors. */
function styleProperties(): string[] {
  const root = document.documentElement;
  // Firefox has no style map, but lists custom properties in the computed style.
  return [...(root.computedStyleMap?.().keys() ?? getComputedStyle(root))];
}
