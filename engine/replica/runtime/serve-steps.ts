// Handles the step mode requests of the parent process.
import type { NodeMessage } from '../../protocol/control/control.ts';
import type { Explanation, StepRequest } from '../../protocol/control/step-request.ts';
import type { HoldMessages, StepMode } from '../steps/step-mode.ts';
import { capture, messageOf } from './captured-message.ts';

/** The parent holds the messages, so that they survive this process. */
export function holdInParent(send: (message: NodeMessage) => void): HoldMessages {
  return (messages) => send({ type: 'held', messages: messages.map(capture) });
}

/** Resolves to null for a request that needs no explanation. */
export async function carryOutStep(
  steps: StepMode,
  request: StepRequest,
  send: (message: NodeMessage) => void,
): Promise<Explanation | null> {
  switch (request.kind) {
    case 'deliver':
      return steps.deliver(messageOf(request.frame));
    case 'timeout':
      return steps.timeout();
    case 'enter':
      steps.enter(holdInParent(send));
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
