// The lines that the console prints.
import type { NodeId } from '../../../engine/raft/types.ts';

/** `tone` decides how the line is drawn. */
export interface ConsoleLine {
  tone: 'value' | 'ok' | 'error' | 'note' | 'table';
  text: string;
  /** What the console appends to `text`. A lesson's `answer` compares only `text`. */
  suffix?: string;
  /** The revision of the change, if the line is an event of a watch. */
  revision?: number;
  /** Another event of the same revision follows. */
  more?: true;
}

/** A key that a reply names. */
export interface ShownKey {
  key: string;
  /** The `plainValue` that the command found, if the reply shows it. */
  value?: string;
}

/** Which node has answered a command on keys, and how. */
export interface ConsoleReceipt {
  node: NodeId;
  index: number | null;
  term: number | null;
  attempts: number;
  elapsedMs: number;
  /** Set for a write outside step mode. `elapsedMs` starts at `sentAt`, a Unix time in milliseconds. */
  write?: { clusterId: string; sentAt: number };
  /** The ID of the write in `ClusterView.writes`. */
  writeId?: number;
}
