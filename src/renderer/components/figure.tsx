// A part of the window that can be shown on its own: the nodes, a drawing or a chart.
import { Maximize2, Minimize2 } from 'lucide-react';
import type { ComponentProps } from 'react';
import { closeInspector, type FigureId } from '../store/interface-store.ts';
import { usePanel } from '../store/panel-context.tsx';
import { IconButton } from './button.tsx';
import { useEnlarged, useIsPresented } from './use-presentation.ts';

interface FigureProps extends Omit<ComponentProps<'figure'>, 'ref'> {
  name: string;
  /** Set if the figure can fill the window in Present. */
  figureId?: FigureId | undefined;
}

export function Figure({ name, figureId, className = '', children, ...rest }: FigureProps) {
  const isPresented = useIsPresented();
  return (
    <figure className={`figure ${className}`} aria-label={name} {...rest}>
      {children}
      {isPresented && figureId !== undefined ? (
        <div className="figure-tools">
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
