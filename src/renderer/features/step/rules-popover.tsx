// Shows the switches of a sandbox beside the tabs, while a lesson has the right column.
import { Popover } from 'radix-ui';
import { Button } from '../../components/button.tsx';
import { RuleSwitches } from './rule-switches.tsx';

export function RulesPopover() {
  return (
    <Popover.Root>
      <Popover.Trigger asChild>
        <Button className="ml-1">Rules</Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="floating w-88 pt-3 pb-2"
          side="top"
          align="end"
          sideOffset={8}
          aria-label="Rules"
        >
          <RuleSwitches />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
