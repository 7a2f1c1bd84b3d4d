// The messages between a browser window and its host. They are sent as JSON over a WebSocket.
import type { CallChannel, PushChannel } from './contract.ts';

/** The WebSocket's path and subprotocol. The secret token is sent as a second subprotocol, so that it is in no URL. */
export const SOCKET_PATH = '/panel';
export const SOCKET_PROTOCOL = 'quorumlab.v1';

/** Comes before the token in the name of that subprotocol. */
export const TOKEN_PROTOCOL_PREFIX = 'token.';

/** The close code with which the host announces that it stops. */
export const GOING_AWAY = 1001;

export interface CallMessage {
  /** Chosen by the window, and repeated in the answer. */
  id: number;
  channel: CallChannel;
  argument?: unknown;
}

/** `message` is for the user. */
export type Answer = { ok: true; result?: unknown } | { ok: false; message: string };

export type AnswerMessage = { id: number } & Answer;

export interface PushMessage {
  push: PushChannel;
  payload: unknown;
}
