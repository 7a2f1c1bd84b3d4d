// Everything the window can ask for. The only place that calls the bridge on a person's behalf: a refusal
// becomes a notice in plain words, and components never see the transport.

import { toast } from 'sonner';
import { diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE, readsOnly } from '../../shared/console/command-table.ts';
import { confirmationOf, type Warning } from '../../shared/console/confirmation.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { findTarget } from '../../shared/console/node-target.ts';
import { IN_REPLAY } from '../../shared/console/refusal.ts';
import type { AttachRequest, Bridge, CallArgument, Confirmed, ConsoleReply } from '../../shared/contract.ts';
import { isLesson } from '../../shared/openable.ts';
import { repetitionOf } from '../../shared/way-out.ts';
import { historyOf, remembered } from '../model/console/console-history.ts';
import { CLEAR } from '../model/console/pasted-commands.ts';
import { nodeName } from '../model/text/appearance.ts';
import type { ClusterFeed } from '../store/cluster-store.ts';
import { CONSOLE_ENTRIES_MAX, CONSOLE_STATE } from '../store/console-state.ts';
import { DIALOG_STATE } from '../store/dialog-state.ts';
import { INTERFACE_STATE, lookForKeysAgain, openTab, showConsole } from '../store/interface-store.ts';
import { keyActions } from './key-actions.ts';
import type { KeyActionsOptions } from './key-work.ts';
import { type Ask, lessonActions } from './lesson-actions.ts';
import { isFault, LineQueue, untilEndedOrHeld } from './line-queue.ts';
import { createPermit, type Permit } from './permission.ts';
import { type RecordingActionsOptions, recordingActions } from './recording-actions.ts';

export type Actions = ReturnType<typeof createActions>;

interface ActionsOptions extends RecordingActionsOptions {
  cluster: ClusterFeed;
}

type Warn = (warning: Warning, proceed: (answer: Confirmed) => unknown) => void;

function hitsSnapshotFault(command: ConsoleCommand, nodes: ClusterFeed['liveNodes']): boolean {
  const node = command.type === 'snapshot' ? findTarget({ nodes }, command.target) : undefined;
  return node?.disk.some((fault) => diskFaultCost(fault) === 'snapshot') ?? false;
}

export function createActions(options: ActionsOptions) {
  const { bridge, stores, tape, notify, cluster } = options;
  const attached = () => cluster.store.getState().info?.attached ?? null;
  const clusterId = () => cluster.clusterId;
  const ask = createAsk(options);
  const permit = createPermit(stores, attached);
  const warn: Warn = (warning, proceed) => {
    const onConfirm = (): void => {
      // The console also accepts commands during a replay.
      tape.live();
      proceed({ confirmed: true, shownWarning: warning });
    };
    stores.of(DIALOG_STATE).setState({ warning: { ...warning, onConfirm } });
  };
  const dropLines = (reason: string): void => {
    if (stores.of(CONSOLE_STATE).getState().waitingLines > 0)
      notify('The remaining lines were not run', `${reason} Paste them again.`);
    lines.forgetLines();
  };
  const send = async (command: ConsoleCommand, answer: Confirmed = {}): Promise<boolean> => {
    let isDone = false;
    if (command.type === 'reset') dropLines('The cluster was reset.');
    const repetition = repetitionOf({ nodes: cluster.liveNodes });
    const endNotice = showIfSlow(command);
    await ask('run the command', 'command', { command, ...answer }, (reply) => {
      // The backend may know of damage that the window does not show yet.
      if (reply.warning) return warn(reply.warning, (accepted) => send(command, accepted));
      // A second click can arrive before the view has disabled the button.
      if (command.type === 'killLeader' && reply.code === 'TEST_RUNNING') return;
      // A snapshot that hits an injected fault is the expected outcome, which the result and the event log report.
      const isExpected = reply.code === 'FAILED' && hitsSnapshotFault(command, cluster.liveNodes);
      // This reply contains the path of the old files, or the commands that choose a history.
      if (command.type === 'repair') lines.showReply('repair', reply);
      if (!reply.ok && !isExpected) throw new Error(reply.lines.map(({ text }) => text).join(' '));
      isDone = true;
      // This reply replaces the console's advice to run the command again.
      if (repetition && sameJson(repetition.command, command)) lines.showReply(repetition.line, reply);
      // This reply contains the path of the old files.
      if (command.type === 'reset' && command.keep) lines.showReply('reset --keep', reply);
      // These replies name a condition that remains, such as a full disk.
      if (['heal', 'resume'].includes(command.type) && reply.lines[0]?.tone === 'note')
        lines.showReply(command.type, reply);
    }).finally(endNotice);
    return isDone;
  };
  const perform = async (command: ConsoleCommand): Promise<boolean> => {
    const warning = confirmationOf(command, { nodes: cluster.liveNodes });
    if (warning === null) return await send(command);
    warn(warning, (accepted) => send(command, accepted));
    return false;
  };
  const recordings = recordingActions({ bridge, stores, tape, notify });
  const lessons = lessonActions({ ask, bridge, notify });
  const lines = consoleActions({ bridge, stores, attached, tape, cluster }, permit, warn);
  return {
    /** Tells a person what could not be done, and why. */
    notify,
    /** Plays a recording, or begins a lesson. */
    openFile: async (file: File): Promise<void> => {
      if (!isLesson(file.name)) return await recordings.openRecording(file);
      const text = await lessons.readLessonFile(file);
      if (text === null) return;
      tape.live();
      await lessons.startLesson({ text, fileName: file.name });
    },
    /** Also while the past is shown: it may still be there. Rejects when the node does not run, and in a recording. */
    readEntries: async (nodeId: NodeId, range: { from: number; count: number }) => {
      // The live cluster has nodes with the same numbers, and other entries.
      if (tape.store.getState().recording !== null) throw new Error('Recordings do not contain log entries.');
      return await bridge.call('node:entries', { nodeId, ...range });
    },
    readDiskPage: (request: CallArgument<'disk:page'>) => bridge.call('disk:page', request),
    readDiskRecord: (request: CallArgument<'disk:record'>) => bridge.call('disk:record', request),
    predictRecovery: (nodeId: NodeId) => bridge.call('disk:recovery', { nodeId }),
    startComparison: () => bridge.call('durability:start', undefined),
    comparisonProgress: () => bridge.call('durability:progress', undefined),
    cancelComparison: () => bridge.call('durability:cancel', undefined),
    searchSchedule: (request: CallArgument<'whatIf:search'>) => bridge.call('whatIf:search', request),
    searchProgress: () => bridge.call('whatIf:progress', undefined),
    cancelSearch: () => bridge.call('whatIf:cancel', undefined),
    /** Sends a command, or opens its confirmation. Resolves to true if it has succeeded. */
    perform,
    dropLines,
    ...lines,
    ...keyActions({ bridge, stores, permit, attached, clusterId }),
    ...attachActions(ask, bridge, attached),
    ...recordings,
    ...lessons,
  };
}

const SLOW_COMMAND_MS = 500;
let slowCommandCount = 0;
const slowNotices = new Set<() => void>();

/** Ends the notices of all pending commands, whose calls never settle after a switch of clusters. */
export function endSlowNotices(): void {
  for (const end of slowNotices) end();
}

/** Shows a notice if the command takes long, until the returned function is called. */
function showIfSlow({ type }: ConsoleCommand): () => void {
  // These commands show their own progress.
  if (/^(member|killLeader|play)/.test(type)) return () => {};
  const id = `slow-command-${++slowCommandCount}`;
  const name = type.replace(/[A-Z]/g, ' $&').toLowerCase();
  const title = type === 'corrupt' ? 'Corrupting a record…' : `Running “${name}”…`;
  const timer = setTimeout(() => toast(title, { id, duration: Infinity }), SLOW_COMMAND_MS);
  const end = (): void => {
    slowNotices.delete(end);
    clearTimeout(timer);
    // Sonner adds a notice in a timer, and ignores a dismissal that precedes that timer.
    setTimeout(() => toast.dismiss(id));
  };
  slowNotices.add(end);
  return end;
}

function createAsk({ bridge, tape, notify }: ActionsOptions): Ask {
  return async (what, channel, argument, onResult) => {
    // While the past is shown, the user means what is on the screen, which may be different by now.
    const { at, hasLive } = tape.store.getState();
    if (hasLive && at !== null) {
      const way = { label: 'Back to live', go: () => tape.live() };
      notify(`Did not ${what}`, IN_REPLAY, way);
      return false;
    }
    try {
      const result = await bridge.call(channel, argument);
      onResult?.(result);
      return true;
    } catch (error) {
      notify(`Could not ${what}`, (error as Error).message);
      return false;
    }
  };
}

function attachActions(ask: Ask, bridge: Bridge, attached: KeyActionsOptions['attached']) {
  return {
    /** Rejects with a sentence when no member can be reached. The window begins anew when one can. */
    attach: (request: AttachRequest) => bridge.call('cluster:attach', request),
    /** Also while the past is shown. Nothing happens when no attaching is under way. */
    giveUpAttaching: () => void bridge.call('cluster:attach', undefined).catch(() => {}),
    detach: () => ask('detach', 'cluster:detach', undefined),
    /** Of an attached cluster. The person has seen the command. */
    lead: (nodeId: NodeId, probeKey: string | null) =>
      ask(`transfer leadership to ${nodeName(nodeId)}`, 'node:lead', {
        nodeId,
        probeKey,
        permitted: attached()?.id,
      }),
  };
}

const IN_RECORDING =
  'The command was not run, because the window shows a recording. Return to the live cluster to change it.';

function consoleActions(
  {
    bridge,
    stores,
    attached,
    tape,
    cluster,
  }: Pick<KeyActionsOptions, 'bridge' | 'stores' | 'attached'> & Pick<ActionsOptions, 'tape' | 'cluster'>,
  permit: Permit,
  warn: Warn,
) {
  const ui = stores.of(INTERFACE_STATE);
  const store = stores.of(CONSOLE_STATE);
  const askFirst = (line: string, warning: Warning): ConsoleReply => {
    const rest = queue.waiting === 0 ? '' : ' The remaining lines were not run. Paste them again afterwards.';
    queue.clear();
    warn(warning, (answer) => execute(line, { answer }));
    return {
      ok: true,
      lines: [{ tone: 'note', text: `Confirm the command in the dialog.${rest}` }],
      receipt: null,
    };
  };
  const run = async (line: string, answer: Confirmed) => {
    // Only the window knows that it shows a recording file, or a replay with disabled node and fault controls.
    const { at, recording } = tape.store.getState();
    if (recording !== null && isChange(line)) throw new Error(IN_RECORDING);
    const command = at === null ? null : shortCommandOf(line);
    if (command !== null && !COMMAND_TABLE[command.type].isClient && !readsOnly(command))
      throw new Error(IN_REPLAY);
    if (attached() === null || !isChange(line)) {
      const reply = await bridge.call('console:execute', { line, ...answer });
      return reply.warning ? askFirst(line, reply.warning) : reply;
    }
    const permission = await permit(line);
    return await bridge.call('console:execute', { line, ...permission }).finally(() => lookForKeysAgain(ui));
  };
  let entryId = 0;
  const clearConsole = () => store.setState({ consoleEntries: [] });
  const addEntry = (line: string, reply: ConsoleReply | null, isQuiet = false): number => {
    const entry = { id: ++entryId, line, reply, watched: [], forgotten: 0, isQuiet };
    store.setState((state) => ({
      consoleEntries: [...state.consoleEntries, entry].slice(-CONSOLE_ENTRIES_MAX),
    }));
    return entry.id;
  };
  /** Adds the line and its reply to the console. Never rejects. */
  const execute = async (
    line: string,
    { isQuiet = false, answer = {} }: { isQuiet?: boolean; answer?: Confirmed } = {},
  ): Promise<ConsoleReply> => {
    // Help is of no use as one line.
    if (shortCommandOf(line)?.type === 'help') showConsole(ui);
    const id = addEntry(line, null, isQuiet);
    store.setState((state) => ({ consoleLines: remembered(historyOf(state.consoleLines), line).lines }));
    const reply = await run(line, answer).catch(refusal);
    store.setState((state) => ({
      consoleEntries: state.consoleEntries.map((entry) => (entry.id === id ? { ...entry, reply } : entry)),
    }));
    return reply;
  };
  const queue: LineQueue = new LineQueue(
    async (line) => {
      if (line.trim().toLowerCase() === CLEAR) return clearConsole();
      const ended = execute(line).then(({ ok }) => {
        // The prompt shows only the last reply, which would hide this error.
        if (!ok && queue.waiting > 0) openTab(ui, 'console');
      });
      await untilEndedOrHeld(line, ended, cluster);
    },
    () => store.setState({ waitingLines: queue.waiting }),
  );
  return {
    execute,
    clearConsole,
    showReply: (line: string, reply: ConsoleReply): void => {
      addEntry(line, reply);
      openTab(ui, 'console');
    },
    /** A line that was typed. */
    submitLine: (line: string) => queue.submit(line),
    /** One after the other, behind those that wait already. */
    submitLines: (lines: readonly string[]) => {
      // The effect of a fault is in the Overview. Other blocks are pasted for their replies.
      if (lines.length > 1 && !lines.some(isFault)) showConsole(ui);
      queue.add(lines);
    },
    forgetLines: () => queue.clear(),
  };
}

/** Skips long lines, which may have millions of characters. */
export function shortCommandOf(line: string): ConsoleCommand | null {
  const parsed = line.trim().length > 1000 ? null : parseConsoleLine(line);
  return parsed?.ok ? parsed.command : null;
}

/** Returns whether a line would change the cluster or its keys. It parses all of the line, which can be long. */
function isChange(line: string): boolean {
  const parsed = parseConsoleLine(line);
  return parsed.ok && parsed.command !== null && !readsOnly(parsed.command);
}

function refusal(error: unknown): ConsoleReply {
  return { ok: false, lines: [{ tone: 'error', text: (error as Error).message }], receipt: null };
}
