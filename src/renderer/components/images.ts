// Copies or saves a part of the window as a PNG image.
import { flushSync } from 'react-dom';
import { toast } from 'sonner';
import { saveFile, timedName } from '../actions/files.ts';
import { resolvedColour } from '../hooks/use-canvas.ts';
import { IMAGE_SCALE, imagedElement } from '../hooks/use-imaged-element.ts';

export interface ImageSource {
  name: string;
  element: HTMLElement;
}

/** Returns the whole window, followed by the figures that it shows. */
export function imageSources(): ImageSource[] {
  const root = document.getElementById('root') ?? document.body;
  const figures = [...root.querySelectorAll<HTMLElement>('.figure')]
    .filter((element) => element.offsetHeight > 0)
    .map((element) => ({ name: element.getAttribute('aria-label') ?? '', element }));
  return [{ name: 'Whole window', element: root }, ...figures];
}

export async function copyImage({ element }: ImageSource): Promise<void> {
  try {
    // Safari accepts a write only during the user's gesture, so the item receives a promise.
    await navigator.clipboard.write([new ClipboardItem({ 'image/png': renderImage(element) })]);
    toast('Image copied');
  } catch (error) {
    const description = `${(error as Error).message.replace(/\.$/, '')}. Try Save image… instead.`;
    toast.error('Could not copy the image', { description });
  }
}

export async function saveImage({ name, element }: ImageSource): Promise<void> {
  try {
    const stem = `quorumlab-${name.toLowerCase().replaceAll(' ', '-')}`;
    saveFile(`${timedName(stem)}.png`, await renderImage(element));
  } catch (error) {
    toast.error('Could not save the image', { description: (error as Error).message });
  }
}

async function renderImage(element: HTMLElement): Promise<Blob> {
  const { domToBlob } = await import('modern-screenshot');
  if (element.offsetHeight === 0) throw new Error('This part is no longer in the window.');
  const { width, height } = element.getBoundingClientRect();
  const zoom = element.currentCSSZoom || 1;
  flushSync(() => imagedElement.setState(element, true));
  try {
    return await domToBlob(element, {
      width,
      height,
      scale: IMAGE_SCALE * window.devicePixelRatio,
      backgroundColor: resolvedColour('--surface'),
      // The copy has no ancestors, so it needs their zoom to keep its layout in Present.
      style: { margin: '0', zoom: String(zoom), width: `${width / zoom}px`, height: `${height / zoom}px` },
      filter: (node) => !(node instanceof Element && node.classList.contains('figure-tools')),
      features: { restoreScrollPosition: true },
    });
  } finally {
    imagedElement.setState(null, true);
  }
}
