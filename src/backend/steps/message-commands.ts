// Executes the commands of step mode that act on held messages and timers.

import { requireMessage } from '../../../engine/protocol/control/message-choice.ts';
import type { StepCommand, StepOutcome } from '../../../engine/protocol/control/stepping.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { Stepper } from '../../cluster/local/stepper.ts';

/** With an edited rule, every held message can start an endless exchange of rejections and retries. */
const EDITED_DELIVERIES_MAX = 1000;

export interface StepResult {
  summary: string;
  outcomes: readonly StepOutcome[];
}

interface MessageContext {
  stepper: Stepper;
  hasEdits: boolean;
  afterRound: Parameters<Stepper['settle']>[0];
  /** Adds the text to the event log and returns it. */
  noted: (text: string) => string;
}

export async function executeOnMessages(
  command: Extract<StepCommand, { type: 'deliver' | 'settle' | 'timeout' | 'drop' | 'duplicate' }>,
  { stepper, hasEdits, afterRound, noted }: MessageContext,
): Promise<StepResult> {
  const heldBefore = stepper.held.length;
  switch (command.type) {
    case 'deliver':
    case 'settle': {
      const outcomes = await (command.type === 'settle'
        ? stepper.settle(afterRound, hasEdits ? EDITED_DELIVERIES_MAX : Infinity)
        : stepper.deliver(command.messages));
      return { summary: `Delivered ${counted(outcomes.length, 'message')}`, outcomes };
    }
    case 'timeout':
      return {
        summary: `The timer of n${command.nodeId} fired`,
        outcomes: await stepper.timeout(command.nodeId),
      };
    case 'drop':
      await stepper.drop(command.messages);
      return summarized(noted(`Dropped ${counted(heldBefore - stepper.held.length, 'message')}`));
    case 'duplicate': {
      const { id } = requireMessage(stepper.held, command.message);
      await stepper.duplicate(id);
      return summarized(noted(`Message ${stepper.held.at(-1)?.id} is a copy of message ${id}`));
    }
  }
}

export function summarized(summary: string): StepResult {
  return { summary, outcomes: [] };
}
