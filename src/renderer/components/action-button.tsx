// A button that sends a command. It is absent if the mode never allows the command, and otherwise shows why it is disabled.
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { useActions, useRefusal } from '../hooks/panel-context.tsx';
import { Button, type ButtonProps } from './button.tsx';

export function ActionButton({
  command,
  title,
  onClick,
  ...rest
}: ButtonProps & { command: ConsoleCommand }) {
  const { perform } = useActions();
  const refusal = useRefusal(command);
  if (refusal?.code === 'UNSUPPORTED') return null;
  return (
    <Button
      {...rest}
      // With `disabled`, the button would lose the keyboard focus when its own command takes effect.
      aria-disabled={refusal !== null}
      title={refusal?.reason ?? title}
      onClick={(event) => {
        if (refusal !== null) return;
        onClick?.(event);
        void perform(command);
      }}
    />
  );
}
