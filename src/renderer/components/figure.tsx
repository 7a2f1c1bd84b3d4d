// A part of the window that can be shown on its own or saved as an image: the nodes, a drawing or a chart.
import { Copy, ImageDown, Maximize2, Minimize2 } from 'lucide-react';
import { type ComponentProps, useRef } from 'react';
import { useMode, usePanel } from '../hooks/panel-context.tsx';
import { useEnlarged, useIsPresented } from '../hooks/use-presentation.ts';
import { closeInspector, type FigureId } from '../store/interface-store.ts';
import { IconButton } from './button.tsx';
import { copyImage, type ImageSource, saveImage } from './images.ts';

interface FigureProps extends Omit<ComponentProps<'figure'>, 'ref'> {
  name: string;
  /** Set if the figure can fill the window in Present. */
  figureId?: FigureId | undefined;
}

export function Figure({ name, figureId, className = '', children, ...rest }: FigureProps) {
  const isPresented = useIsPresented();
  const { isAutoplay } = useMode();
  const figure = useRef<HTMLElement>(null);
  const withImage = (act: (source: ImageSource) => Promise<void>) => (): void => {
    if (figure.current !== null) void act({ name, element: figure.current });
  };
  return (
    <figure ref={figure} className={`figure ${className}`} aria-label={name} {...rest}>
      {children}
      {isPresented && figureId !== undefined ? (
        <div className="figure-tools">
          {isAutoplay ? null : (
            <>
              <IconButton
                name={`Copy image: ${name}`}
                icon={<Copy size={14} />}
                onClick={withImage(copyImage)}
              />
              <IconButton
                name={`Save image: ${name}`}
                icon={<ImageDown size={14} />}
                onClick={withImage(saveImage)}
              />
            </>
          )}
          <EnlargeButton name={name} figureId={figureId} />
        </div>
      ) : null}
    </figure>
  );
}

function EnlargeButton({ name, figureId }: { name: string; figureId: FigureId }) {
  const { ui } = usePanel();
  const isEnlarged = useEnlarged() === figureId;
  const toggle = (): void => {
    if (!isEnlarged) closeInspector(ui);
    ui.setState({ enlarged: isEnlarged ? null : figureId });
  };
  return (
    <IconButton
      name={isEnlarged ? 'Show all parts' : `Fill the window: ${name}`}
      icon={isEnlarged ? <Minimize2 size={14} /> : <Maximize2 size={14} />}
      onClick={toggle}
    />
  );
}
