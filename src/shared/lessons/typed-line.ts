// The record of a demonstration, from which a lesson is drafted.
import type { ReplyItem } from '../../../engine/protocol/json-lines/client.ts';
import type { Action } from '../../analysis/model/action.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine, ShownKey } from '../../analysis/model/console-line.ts';
import type { ConsoleCommand } from '../console/command.ts';

export interface TypedLine {
  line: string;
  command: ConsoleCommand;
  /** False if the command failed. */
  ok: boolean;
  /** Set if the command failed, but its outcome is unknown or a part of it was applied. */
  mayHaveWritten?: boolean;
  /** The Unix times in milliseconds of the command's start and of its reply. */
  from: number;
  to: number;
  /** The cluster as the command found it. The recording's view at `from` can already include the command's effects. */
  before: ClusterView;
  /** The actions that the command began. */
  actions: readonly Action[];
  /** The cluster's slowdown factor at the reply. */
  pace: number;
  /** The reply to a key command, unless it is too long to keep. */
  reply?: readonly ConsoleLine[] | undefined;
  /** What the reply showed of the cluster's data. */
  shownKeys?: readonly ShownKey[] | undefined;
  /** The keys on which the command depended, as they were before it. Missing keys are omitted. The user may not have seen them. */
  found?: readonly ReplyItem[] | undefined;
}

/** An action that the lesson does not repeat, such as an edit in the Keys tab. */
export interface OmittedAction {
  at: number;
  /** The console line, or a description. */
  text: string;
  /** False for queries, and for writes and loads, which also occur while the lesson runs. */
  canDisturb: boolean;
}
