// Lets the app's console observe the attempts of one write. It is not part of the library's public interface.

import type { Reply } from '../protocol/json-lines/client.ts';
import type { WriteOptions } from './options.ts';

export interface WriteTrace {
  /** The ID under which nodes report the log position of each attempt. Undefined requests no report. */
  id: number | undefined;
  /** Called if the write must wait until a session is open. */
  onSessionWait(): void;
  /** Called when the write has joined a session. */
  onSession(): void;
  /** Called with the reply to each attempt. */
  onReply(reply: Reply, nodeId: number | null): void;
}

export const TRACE = Symbol('trace');

export interface TracedOptions extends WriteOptions {
  [TRACE]?: WriteTrace;
}
