// All calls and messages between the window and its host, with their types. They are carried by Electron's IPC in the desktop
// app, and by a WebSocket in a browser. The code in the window is the same for both.

import type { ByteString } from '../../engine/protocol/bytes/byte-string.ts';
import type { DiskAnchor, DiskPlace, RecordDetail } from '../../engine/protocol/control/disk-page.ts';
import type { ClusterEngine } from '../../engine/protocol/control/engine-profile.ts';
import type { EntriesRead } from '../../engine/protocol/control/entry-view.ts';
import type { RecoveryReport } from '../../engine/protocol/control/recovery-report.ts';
import type { ReplayProgress } from '../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../engine/raft/types.ts';
import type { AttachRequest } from '../analysis/model/attach-request.ts';
import type { Choice } from '../analysis/model/choice.ts';
import type { RequestChanges } from '../analysis/model/client-request.ts';
import type { ClusterBatch, ClusterView } from '../analysis/model/cluster-view.ts';
import type { ConsoleLine, ConsoleReceipt, ShownKey } from '../analysis/model/console-line.ts';
import type { Outline } from '../analysis/timeline/outline.ts';
import type { TapeChunk } from '../playback/trim-recording.ts';
import type { AddonCluster } from './addon-cluster.ts';
import type { AutoplayState } from './autoplay.ts';
import type { ConsoleCommand } from './console/command.ts';
import type { Warning } from './console/confirmation.ts';
import type { DiskView } from './disk-view.ts';
import type { ComparisonProgress } from './durability-comparison.ts';
import type { KeyCopies, KeyPage, KeyRecord, StoredBytes } from './key-view.ts';
import type { WhatIfProgress, WhatIfReport, WhatIfRequest } from './what-if/report.ts';

/** A window keeps this many records of work. */
export const KEPT_WORK_MAX = 200;

export interface ActiveWatch {
  watchId: number;
  /** Describes the watched keys. */
  subject: string;
  /** The first and the last revision of the events that were sent so far, or null if none was. */
  sent: { from: number; to: number } | null;
}

export interface ConsoleReply {
  ok: boolean;
  /** Set on failure: the code of a `Refusal` or a `ClientError`, `SYNTAX` for an invalid line, or else `FAILED`. */
  code?: string;
  /** Set with the code `UNCONFIRMED`, unless `shownWarning` differs. Nothing has changed; repeat the call with `confirmed` to run the command. */
  warning?: Warning;
  lines: readonly ConsoleLine[];
  /** For `watch`, and for a pending read or write: further lines come as `watch` items of batches with this id. */
  watchId?: number;
  /** Set in step mode for a read or write that has reached its node and cannot finish yet. */
  isPending?: true;
  /** Set if a write's outcome is unknown. It identifies the write in `ClusterView.writes`, which may show a later result. */
  unknownWrite?: { id: number; sentAt: number };
  /** What `lines` show of the cluster's data, for up to 100 keys. It omits very long values. */
  shownKeys?: readonly ShownKey[];
  /** Null unless the command is on keys. */
  receipt: ConsoleReceipt | null;
}

export type { AttachRequest };

export interface WorkloadRequest {
  /** 0: as fast as the clients can. */
  ratePerSecond: number;
  valueBytes: number;
  clients: number;
  writeRatio: number;
}

export interface AppInfo {
  name: 'Quorumlab';
  version: string;
  /** `page`: the playground, whose backend runs in the browser. */
  host: 'desktop' | 'browser' | 'page';
  platform: string;
  runtime: string;
  dataDir: string;
  ephemeral: boolean;
  /** Set if this is a temporary cluster that is shown in place of the user's, which keeps running. */
  isStandIn?: true;
  /** Set during autoplay, where the window is open to visitors. */
  isAutoplay?: true;
  /** Set if this is a sandbox, whose rules can be turned off. */
  isSandbox?: true;
  /** Set if the nodes, their disks and their network are simulated in memory. `dataDir` is empty. */
  isInMemory?: true;
  /** Set in a page without solutions, where What if could find them. */
  isSearchDisabled?: true;
  /** Set if the backend is that of an add-on. */
  addon?: AddonCluster;
  /** The engine of a local cluster. The default is `quorumlab`. */
  engine?: ClusterEngine;
  /** Null: the panel has started the cluster itself. */
  attached: AttachedTo | null;
}

/** A cluster that somebody else has started. It is only read, unless a person permits a change. */
export interface AttachedTo {
  /** Another one whenever the panel attaches. */
  id: string;
  engine: ClusterEngine;
  /** Where it was first reached, as it was written. */
  target: string;
  /** The panel has a cluster of its own to go back to. */
  canDetach: boolean;
  /** The paths of the certificate files. Present only for `tls://` addresses. */
  tls?: Pick<AttachRequest, 'ca' | 'certificate' | 'key'>;
}

/** Allows a call to change a cluster that somebody else has started: a person has seen what it does. */
export interface Permitted {
  /** The `id` of AttachedTo, so that it counts for no other cluster. */
  permitted?: string | undefined;
}

export interface Confirmed {
  /** Accepts the command's warning, if it has one. It does not override a refusal. */
  confirmed?: boolean | undefined;
  /** The warning that the user has accepted. The command fails with `UNCONFIRMED` unless it still has exactly this one. */
  shownWarning?: Warning | undefined;
}

export interface LessonSection {
  /** `added` is the section of the lessons that are not built in. */
  id:
    | 'introduction'
    | 'election'
    | 'replication'
    | 'safety'
    | 'clients'
    | 'membership'
    | 'availability'
    | 'challenges'
    | 'storage'
    | 'applications'
    | 'failures'
    | 'drills'
    | 'added';
  /** The heading in the course. */
  title: string;
}

export interface LessonBrief {
  name: string;
  title: string;
  about: string;
  group: 'learn' | 'applications' | 'operate';
  /** The lessons of a section are consecutive. */
  section: LessonSection;
  /** Whether the lesson is on the short path through the course. */
  isOnPath: boolean;
  /** For a challenge, the lesson that teaches its rule. */
  follows?: string | undefined;
  sandbox: boolean;
  nodes: number;
  steps: number;
  /** Why it makes no sense on this cluster; null when it can be taken. */
  refusal: string | null;
}

/** How far a restore has come: keys of its file that are done with, and the cluster's revision before it began. */
export interface RestorePoint {
  done: number;
  began: number;
}

/** Calls from the window to the host, each as [argument, result]. A call that is refused rejects with a message for the user. */
export interface Calls {
  'app:info': [undefined, AppInfo];
  /** The whole view as of now. Changes after it come as batches with higher sequence numbers. */
  'cluster:view': [undefined, ClusterView];
  /** Reads entries of the node's log, from index `from` on, at most ENTRIES_READ_MAX. Refused when the node does not run. */
  'node:entries': [{ nodeId: NodeId; from: number; count: number }, EntriesRead];
  /** Reads at most `limit` records from the node's files, also while it is down. The disk calls require `hasDiskFiles`. */
  'disk:page': [{ nodeId: NodeId; anchor: DiskAnchor; limit: number }, DiskView];
  /** Reads the record that contains the byte at `place`. Null if there is none. */
  'disk:record': [{ nodeId: NodeId; place: DiskPlace }, RecordDetail | null];
  /** Predicts the node's next start. The result is cached until its files change. Null unless the node is down. */
  'disk:recovery': [{ nodeId: NodeId }, RecoveryReport | null];
  /** Starts the comparison of durability modes on a temporary cluster, unless one is running. */
  'durability:start': [undefined, undefined];
  /** The running comparison, or else the last one. */
  'durability:progress': [undefined, ComparisonProgress];
  /** Resolves when the comparison's cluster is gone. */
  'durability:cancel': [undefined, undefined];
  /**
   * Asks the leader of an attached cluster to hand over to this member. With a key that nobody uses, the gap in writes is measured
   * by writing it, and is in the view as `failover`.
   */
  'node:lead': [{ nodeId: NodeId; probeKey: string | null } & Permitted, undefined];
  /**
   * Shows another cluster in place of this one, which goes on. Resolves when a member has answered. `cluster:switched` follows.
   * Without a request, it gives up what is under way.
   */
  'cluster:attach': [AttachRequest | undefined, undefined];
  /** Back to the panel's own cluster. */
  'cluster:detach': [undefined, undefined];
  /**
   * Shows a new sandbox with the moves of a link (see link-format.ts), and ends a running lesson. If it rejects, the window
   * keeps its cluster. With `position`, the later moves are undone, so they can be redone.
   */
  'sandbox:load': [{ link: string; position?: number | undefined }, undefined];
  /** The progress of the link that is loading, or of the replay after a jump. Null if there is neither. */
  'sandbox:progress': [undefined, ReplayProgress | null];
  /** Cancels a pending `sandbox:load`, which then resolves. The window keeps its cluster. */
  'sandbox:cancel': [undefined, undefined];
  /**
   * Searches for a counterexample on another thread, and changes no cluster. Resolves to null if `whatIf:cancel`, another
   * search or a switch of clusters cancels it. Rejects during a challenge, and if a sandbox does not confirm the finding.
   */
  'whatIf:search': [WhatIfRequest, WhatIfReport | null];
  /** Null unless a search is running. */
  'whatIf:progress': [undefined, WhatIfProgress | null];
  'whatIf:cancel': [undefined, undefined];
  /** The fragment of a link to the open built-in lesson and its stop, or else to the sandbox, with the reader's work. */
  'link:create': [undefined, string];
  /** Performs a command. A rejected command resolves to a failed reply. */
  command: [{ command: ConsoleCommand } & Permitted & Confirmed, ConsoleReply];
  /** Parses the line and performs it like `command`. */
  'console:execute': [{ line: string } & Permitted & Confirmed, ConsoleReply];
  /** The console's active watches, which outlive a page. */
  'console:watches': [undefined, readonly ActiveWatch[]];
  /**
   * In the order of keys. `filter`: how keys begin, or a pattern (see PATTERN_CHARACTERS). `after`: the last key of the page
   * before, or any other.
   */
  'keys:list': [{ filter: string; after: ByteString | null; limit: number }, KeyPage];
  /** Null: there is no such key. With a node's id: what that node has, which may be old. */
  'keys:read': [{ key: ByteString; nodeId: NodeId | null }, KeyRecord | null];
  /** Each node's copy of a key. A `key` of null selects the last key that the user wrote; without one, the result is null. */
  'keys:copies': [{ key: ByteString | null }, KeyCopies | null];
  /**
   * Writes only if the key has this revision (0: it is missing), or with a null `revision` if it exists. A null `value` deletes
   * the key, and omitting it keeps the value. A null `ttlMs` removes the TTL, and omitting it keeps the TTL.
   */
  'keys:write': [
    {
      key: ByteString;
      value?: StoredBytes | null | undefined;
      revision: number | null;
      ttlMs?: number | null | undefined;
    } & Permitted,
    { written: boolean },
  ];
  /** One batch of keys; `next` as in KeyPage. `revision`: the keys were counted as of then. */
  'keys:count': [
    { filter: string; after: ByteString | null },
    { count: number; next: ByteString | null; revision: number },
  ];
  /** One batch. Keys that changed after `revision` are kept. */
  'keys:delete': [
    { filter: string; after: ByteString | null; revision: number } & Permitted,
    { deleted: number; kept: number; next: ByteString | null },
  ];
  /**
   * The next piece of a backup file; `text` is null at its end. The two calls below take such pieces, and null at the end. In all
   * three, a new `id` begins anew.
   */
  'backup:next': [{ id: string }, { text: string | null; keys: number; keysTotal: number }];
  /** Refused with the line that no restore could use. The summary comes at the end. */
  'restore:check': [
    { id: string; text: string | null },
    { keys: number; revision: number; takenAt: string } | null,
  ];
  /**
   * How many keys are written, how many of them were there before, and the first few of these. `from`: what a restore of the
   * same file had reached when it ended early, which is left out now. `checkId` is the `id` of the file's `restore:check`.
   */
  'restore:write': [
    { id: string; checkId?: string | undefined; text: string | null; from: RestorePoint | null } & Permitted,
    {
      keys: number;
      replaced: number;
      replacedFirst: readonly ByteString[];
      /** The number of entries that were skipped because they had expired. */
      expired?: number;
      /** What etcd does not take, and why the first key was refused. */
      leftOut?: { keys: number; why: string };
      /** Null before anything is written. */
      reached: RestorePoint | null;
      /** Why it ended early. */
      trouble?: string;
    },
  ];
  /** The built-in lessons, in the order of the course. */
  'lesson:list': [undefined, readonly LessonBrief[]];
  /** The files of the built-in lessons, by name. */
  'lesson:texts': [undefined, Record<string, string>];
  /**
   * Starts a built-in lesson, or the one in `text`, whose errors are reported with line and column. `pace` replaces the lesson's
   * own. `lesson` in the view shows its progress. Without `onOwnCluster`, it runs on a temporary cluster, which
   * is shown until `lesson:stop`. `step` is the number of the first stop at which the lesson waits; earlier questions stay
   * unanswered. `replace` ends a running lesson first.
   */
  'lesson:start': [
    (
      | { name: string }
      | { text: string; fileName?: string | undefined; onOwnCluster?: boolean | undefined }
    ) & {
      pace?: number | undefined;
      step?: number | undefined;
      replace?: boolean | undefined;
      /** The `work` of a link, which is restored. */
      work?: string | undefined;
      /** The results of `lesson:work` that the window has kept, newest first. The lesson continues its own. */
      kept?: readonly string[] | undefined;
      /** The address of the playground, to which work belongs together with the lesson's name or `fileName`. */
      page?: string | undefined;
      /** The page was reloaded, so kept work takes precedence over `step` and `work`. */
      isReload?: boolean | undefined;
    },
    undefined,
  ];
  /** The work on the open lesson, if one is open. It replaces kept work with the same `key`, which is null if there is nothing to keep. */
  'lesson:work': [{ kept: readonly string[] } | undefined, { key: string | null; work: string } | null];
  /** Continues the work at this index of `offers` in LessonView, or declines all offers with null. */
  'lesson:adopt': [{ offer: number | null }, undefined];
  /** Undoes the reader's own moves and continues. `choice` answers a question, counted from 1, or skips it. */
  'lesson:next': [{ choice?: Choice | 'skip' | undefined }, undefined];
  /** Returns a sandbox lesson and its sandbox to the previous stop, or to the question or goal of `step`. See `canGoBack` in LessonStop. */
  'lesson:back': [{ step: number } | undefined, undefined];
  /** Returns to the end of a sandbox lesson with the recorded answers and moves. See `canReturnToSummary` in LessonView. */
  'lesson:summary': [undefined, undefined];
  /** Starts the lesson again, also after its end. */
  'lesson:restart': [{ onOwnCluster: true } | undefined, undefined];
  /** Undoes the moves by which the reader has left the script. In an unsolved challenge, it returns to the start. */
  'lesson:return': [undefined, undefined];
  /** Reveals the next hint of a challenge. */
  'lesson:hint': [undefined, undefined];
  /** Plays the solution of a challenge from its start. */
  'lesson:solve': [undefined, undefined];
  /** Retries or skips what the lesson is stalled on: see `stall` in LessonView. */
  'lesson:resolve': [{ choice: 'retry' | 'skip' }, undefined];
  /** The text of a lesson that repeats what was typed into the console in the last minutes, or the moves of a sandbox. It is run first, and starts with a comment if it needs notes. */
  'lesson:draft': [undefined, string];
  /** Ends the lesson, or closes one that has ended. Also ends all faults. */
  'lesson:stop': [undefined, undefined];
  'autoplay:state': [undefined, AutoplayState];
  /** Reports a visitor's input. Autoplay resumes after IDLE_MS without any. */
  'autoplay:pause': [undefined, AutoplayState];
  /** Ends the app or `quorumlab panel`. */
  'autoplay:exit': [undefined, undefined];
  /** The demo load runs only while a window is visible. */
  'window:visible': [{ windowId: string; isVisible: boolean }, undefined];
  /** A summary of the whole recorded time. */
  'tape:outline': [undefined, Outline];
  /** The part of the tape with this moment, in milliseconds since 1970. */
  'tape:chunk': [{ at: number }, TapeChunk];
  /** The changes to the requests of other programs since a version of their list, which begins at 0. */
  'requests:changes': [{ since: number }, RequestChanges];
}

export type CallChannel = keyof Calls;
export type CallArgument<C extends CallChannel> = Calls[C][0];
export type CallResult<C extends CallChannel> = Calls[C][1];

/** `url`: where the window can fetch it. */
export interface OpenedFile {
  name: string;
  url: string;
}

/** `name`: what the window suggested. `path`: where it is; null when it was not saved. */
export interface SavedFile {
  name: string;
  path: string | null;
  /** Why the file was not saved, as a sentence. Absent if the user canceled. */
  error?: string;
}

/** Messages that the host sends without being asked. */
export interface Pushes {
  'cluster:batch': ClusterBatch;
  /** Somebody opens a recording or a lesson with the desktop app. */
  'file:opened': OpenedFile;
  /** A file that the window gave out is on disk, or will never be. A browser does not tell. */
  'file:saved': SavedFile;
  /** Another cluster is shown from now on: whatever the window knows is of the one before. */
  'cluster:switched': null;
}
export type PushChannel = keyof Pushes;

/** What the window uses to talk to its host. In the desktop app it is `window.quorumlab`. */
export interface Bridge {
  call<C extends CallChannel>(channel: C, argument: CallArgument<C>): Promise<CallResult<C>>;
  /** Returns a function that ends the subscription. */
  on<P extends PushChannel>(channel: P, listener: (payload: Pushes[P]) => void): () => void;
}
