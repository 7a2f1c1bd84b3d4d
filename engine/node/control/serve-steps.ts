// Handles the step mode requests of the parent process.
import type { Explanation, StepRequest } from '../../protocol/control/step-request.ts';
import type { HoldMessages, StepMode } from '../../replica/driver/step-mode.ts';
import { capture, messageOf } from './captured-message.ts';
import type { ControlChannel } from './control-channel.ts';

/** The parent holds the messages, so that they survive this process. */
export function holdInParent(channel: ControlChannel): HoldMessages {
  return (messages) => channel.send({ type: 'held', messages: messages.map(capture) });
}

/** Resolves to null for a request that needs no explanation. */
export async function carryOutStep(
  steps: StepMode,
  request: StepRequest,
  channel: ControlChannel,
): Promise<Explanation | null> {
  switch (request.kind) {
    case 'deliver':
      return steps.deliver(messageOf(request.frame));
    case 'timeout':
      return steps.timeout();
    case 'enter':
      steps.enter(holdInParent(channel));
      break;
    case 'leave':
      steps.leave(request.frames.map(messageOf));
      break;
    case 'connected':
      await steps.connected(request.peer);
      break;
    case 'disconnected':
      steps.disconnected(request.peer);
      break;
    case 'quiesce':
      break;
  }
  await steps.quiesce();
  return null;
}
