// Carries the calls of src/shared/contract.ts over one WebSocket.
import type { RawData, WebSocket } from 'ws';
import * as z from 'zod';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import type { AnswerMessage, PushMessage } from '../../shared/wire-messages.ts';
import { answerRequest, type WindowHost } from '../backend.ts';

/** The largest call. The console's longest line fits. */
export const MESSAGE_BYTES_MAX = 32 * 1024 * 1024;
/**
 * While more than this waits to be sent, batches are left out. The window sees the gap in their numbers, and asks for the whole
 * view.
 */
const QUEUED_BYTES_MAX = 4 * 1024 * 1024;
const CALLS_PENDING_MAX = 200;

const callMessage = z.strictObject({
  id: z.int().min(0),
  channel: z.string().max(100),
  argument: z.unknown().optional(),
});

export function serveOverSocket(socket: WebSocket, host: WindowHost): void {
  let pendingCount = 0;
  const send = (message: AnswerMessage | PushMessage) => {
    if (socket.readyState === socket.OPEN) socket.send(JSON.stringify(message));
  };
  const unsubscribe = host.onBatch((payload) => {
    if (socket.bufferedAmount <= QUEUED_BYTES_MAX) send({ push: 'cluster:batch', payload });
  });
  const stopReloading = host.onSwitched?.(() => send({ push: 'cluster:switched', payload: null }));
  socket.on('message', async (data) => {
    const call = parseCall(data);
    if (call === null) {
      socket.close(1008, 'Malformed request.');
      return;
    }
    if (pendingCount >= CALLS_PENDING_MAX) {
      send({ id: call.id, ok: false, message: 'Too many requests are pending. Try again later.' });
      return;
    }
    pendingCount += 1;
    const reply = { id: call.id, ...(await answerRequest(host, call.channel, call.argument)) };
    pendingCount -= 1;
    try {
      send(reply);
    } catch (error) {
      send({ id: call.id, ok: false, message: `Could not send the response: ${(error as Error).message}.` });
    }
  });
  socket.on('close', () => {
    unsubscribe();
    stopReloading?.();
  });
  // Without a listener an error would end the process. `close` follows.
  socket.on('error', () => undefined);
}

function parseCall(data: RawData): z.infer<typeof callMessage> | null {
  return callMessage.safeParse(parseJson(data.toString())).data ?? null;
}
