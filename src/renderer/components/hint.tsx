// A tooltip for things whose meaning is not written on them. Never the only place of a fact.
import { Tooltip } from 'radix-ui';
import type { ReactNode } from 'react';

interface HintProps {
  text: ReactNode;
  /** An additional class of the tooltip. */
  className?: string;
  children: ReactNode;
}

export function Hint({ text, className = '', children }: HintProps) {
  return (
    <Tooltip.Root>
      <Tooltip.Trigger asChild>{children}</Tooltip.Trigger>
      <Tooltip.Portal>
        <Tooltip.Content className={`tooltip ${className}`} sideOffset={6} collisionPadding={8}>
          {text}
        </Tooltip.Content>
      </Tooltip.Portal>
    </Tooltip.Root>
  );
}
