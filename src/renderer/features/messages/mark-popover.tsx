// Everything that is known of one message, or of what a client asked for.
import { Popover } from 'radix-ui';
import type { Mark, MarkWords } from './mark-words.ts';

export interface MarkPopoverProps {
  mark: Mark;
  words: MarkWords;
  /** To the next one (1) or the one before (-1). */
  step: (by: 1 | -1) => void;
  onClose: () => void;
  /** Gives the focus back, for the next key. */
  onEscape: () => void;
}

export function MarkPopover({ mark, words, step, onClose, onEscape }: MarkPopoverProps) {
  const { x1, y1, x2, y2 } = mark;
  const { title, fate, fields } = words;
  return (
    <Popover.Root open onOpenChange={onClose}>
      <Popover.Anchor
        className="pointer-events-none absolute"
        style={{ left: (x1 + x2) / 2, top: Math.min(y1, y2), width: 1, height: Math.abs(y2 - y1) }}
      />
      <Popover.Portal>
        <Popover.Content
          className="floating w-72 p-4"
          side="top"
          sideOffset={10}
          collisionPadding={8}
          aria-label={title}
          data-only-tells
          data-testid="message"
          onEscapeKeyDown={onEscape}
          onKeyDown={({ key }) => {
            if (key === 'ArrowLeft') step(-1);
            if (key === 'ArrowRight') step(1);
          }}
        >
          <h2 className="text-title font-semibold">{title}</h2>
          <p className="mb-2 text-dim">{fate}</p>
          <dl className="selectable grid grid-cols-[auto_1fr] gap-x-4">
            {fields.map(([name, value]) => (
              <div key={name} className="contents">
                <dt className="text-faint">{name}</dt>
                <dd className="text-right font-medium">{value}</dd>
              </div>
            ))}
          </dl>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
