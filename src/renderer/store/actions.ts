// Everything the window can ask for. The only place that calls the bridge on a person's behalf: a refusal
// becomes a notice in plain words, and components never see the transport.

import {
  type DiskFault,
  LINK_EFFECTS,
  type LinkEffect,
  type LinkFault,
} from '../../../engine/protocol/control/faults.ts';
import type { FolderFate } from '../../../engine/protocol/control/process-view.ts';
import type { StepCommand } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isSteppingCommand, readsOnly } from '../../shared/console/command-table.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import type {
  AttachRequest,
  Bridge,
  CallArgument,
  CallChannel,
  ConsoleReply,
  WorkloadRequest,
} from '../../shared/contract.ts';
import { isLesson } from '../../shared/openable.ts';
import type { LinkState } from '../model/cluster/links.ts';
import { historyOf, remembered } from '../model/console/console-history.ts';
import { CLEAR } from '../model/console/pasted-commands.ts';
import { nodeName } from '../model/text/appearance.ts';
import { CONSOLE_ENTRIES_MAX, lookForKeysAgain, openTab } from './interface-store.ts';
import { keyActions } from './key-actions.ts';
import { lessonActions } from './lesson-actions.ts';
import { LineQueue } from './line-queue.ts';
import { createPermit, type Permit } from './permission.ts';
import { type RecordingActionsOptions, recordingActions } from './recording-actions.ts';

export type Actions = ReturnType<typeof createActions>;

export function createActions(options: RecordingActionsOptions) {
  const { bridge, ui, tape, notify, attached, clusterId } = options;
  const permit = createPermit(ui, attached);
  /** True when it was done. */
  const ask = async <C extends CallChannel>(
    what: string,
    channel: C,
    argument: CallArgument<C>,
  ): Promise<boolean> => {
    // While the past is shown, the user means what is on the screen, which may be different by now.
    const { at, hasLive } = tape.store.getState();
    if (!hasLive) {
      notify(`Did not ${what}`, 'This page plays a recording and has no live cluster.');
      return false;
    }
    if (at !== null) {
      const way = { label: 'Back to live', go: () => tape.live() };
      notify(`Did not ${what}`, 'The window shows a replay. Press Esc to return to the live cluster.', way);
      return false;
    }
    try {
      await bridge.call(channel, argument);
      return true;
    } catch (error) {
      notify(`Could not ${what}`, messageOf(error));
      return false;
    }
  };
  const recordings = recordingActions({ bridge, ui, tape, notify });
  const lessons = lessonActions({ ask, bridge, notify, messageOf });
  const lines = consoleActions({ bridge, ui, permit, attached });
  return {
    /** Tells a person what could not be done, and why. */
    notify,
    /** Plays a recording, or begins a lesson. */
    openFile: async (file: File): Promise<void> => {
      if (!isLesson(file.name)) return await recordings.openRecording(file);
      const text = await lessons.readLessonFile(file);
      if (text === null) return;
      tape.live();
      await lessons.startLesson({ text });
    },
    /** Also while the past is shown: it may still be there. Rejects when the node does not run, and in a recording. */
    readEntries: async (nodeId: NodeId, range: { from: number; count: number }) => {
      // The live cluster has nodes with the same numbers, and other entries.
      if (tape.store.getState().recording !== null) throw new Error('Recordings do not contain log entries.');
      return await bridge.call('node:entries', { nodeId, ...range });
    },
    ...nodeActions(ask),
    ...faultActions(ask),
    ...lines,
    ...keyActions({ bridge, ui, messageOf, permit, attached, clusterId }),
    ...attachActions(ask, bridge, attached),
    ...memberActions(ask),
    ...stepActions(ask),
    ...recordings,
    /** Runs a `member` command, whose reply can stay pending like that of a write. */
    changeSandboxMembers: async (line: string): Promise<void> => {
      const reply = await lines.executeQuietly(line);
      if (!reply.ok) notify('Could not change the members', reply.lines.map(({ text }) => text).join(' '));
    },
    powerCutAll: () => ask('cut the power', 'cluster:powerCut', {}),
    healAll: () => ask('heal the cluster', 'cluster:heal', undefined),
    partition: (groups: readonly (readonly NodeId[])[]) =>
      ask('partition the cluster', 'cluster:partition', { groups }),
    setPace: (factor: number) => ask('change the speed', 'cluster:pace', { factor }),
    /** From the past too: it was confirmed, and ends the past as well. */
    resetCluster: () => {
      tape.live();
      // They were meant for the cluster that ends now.
      lines.forgetLines();
      return ask('reset the cluster', 'cluster:reset', undefined);
    },
    killTheLeader: () => ask('kill the leader', 'experiment:start', undefined),
    stopExperiment: () => ask('stop', 'experiment:stop', undefined),
    ...lessons,
    startLoad: (request: WorkloadRequest) => ask('start the load', 'workload:start', request),
    startDemoLoad: () => ask('start the load', 'workload:demo', undefined),
    stopLoad: () => ask('stop the load', 'workload:stop', undefined),
  };
}

type Ask = <C extends CallChannel>(what: string, channel: C, argument: CallArgument<C>) => Promise<boolean>;

function nodeActions(ask: Ask) {
  return {
    kill: (nodeId: NodeId) => ask(`kill ${nodeName(nodeId)}`, 'node:kill', { nodeId }),
    pause: (nodeId: NodeId) => ask(`pause ${nodeName(nodeId)}`, 'node:pause', { nodeId }),
    resume: (nodeId: NodeId) => ask(`resume ${nodeName(nodeId)}`, 'node:resume', { nodeId }),
    restart: (nodeId: NodeId) => ask(`restart ${nodeName(nodeId)}`, 'node:restart', { nodeId }),
    stop: (nodeId: NodeId) => ask(`stop ${nodeName(nodeId)}`, 'node:stop', { nodeId }),
    stepDown: (nodeId: NodeId, target?: NodeId) =>
      ask(`make ${nodeName(nodeId)} step down`, 'node:stepDown', { nodeId, target }),
    campaign: (nodeId: NodeId) =>
      ask(`start an election on ${nodeName(nodeId)}`, 'node:campaign', { nodeId }),
    powerCut: (nodeId: NodeId) => ask(`cut the power of ${nodeName(nodeId)}`, 'node:powerCut', { nodeId }),
    snapshot: (nodeId: NodeId) => ask(`take a snapshot on ${nodeName(nodeId)}`, 'node:snapshot', { nodeId }),
    corruptRecord: (nodeId: NodeId, index?: number) =>
      ask(`corrupt ${nodeName(nodeId)}'s log`, 'node:corruptRecord', { nodeId, index }),
    wipe: (nodeId: NodeId) => ask(`wipe ${nodeName(nodeId)}'s data directory`, 'node:wipe', { nodeId }),
  };
}

function memberActions(ask: Ask) {
  return {
    addNode: (nodeId?: NodeId) =>
      ask(nodeId === undefined ? 'add a node' : `add ${nodeName(nodeId)}`, 'member:add', { nodeId }),
    promote: (nodeId: NodeId) => ask(`promote ${nodeName(nodeId)}`, 'member:promote', { nodeId }),
    removeNode: (nodeId: NodeId, folder: FolderFate) =>
      ask(`remove ${nodeName(nodeId)}`, 'member:remove', { nodeId, folder }),
  };
}

const STEP_VERBS: Record<StepCommand['type'], string> = {
  step: 'switch step mode',
  deliver: 'deliver',
  drop: 'drop',
  duplicate: 'duplicate the message',
  hold: 'hold the message',
  settle: 'deliver the messages',
  timeout: 'fire the timeout',
  rule: 'switch the rule',
  sandboxReset: 'reset the sandbox',
};

function stepActions(ask: Ask) {
  return {
    step: (command: StepCommand) => ask(STEP_VERBS[command.type], 'step:perform', command),
    openSandbox: (nodes: number) => ask('open a sandbox', 'sandbox:open', { nodes }),
    undoMove: () => ask('undo', 'sandbox:undo', undefined),
    redoMove: () => ask('redo', 'sandbox:redo', undefined),
    playMove: () => ask('play the next event', 'sandbox:play', undefined),
    closeSandbox: () => ask('close the sandbox', 'sandbox:close', undefined),
  };
}

function faultActions(ask: Ask) {
  let faultNumber = 0;
  /** Unique in a node also after the window was loaded again. */
  const faultId = (kind: string) => `${kind}-${Date.now().toString(36)}-${++faultNumber}`;
  const applyDisk = (nodeId: NodeId, fault: DiskFault) =>
    ask(`apply the disk fault on ${nodeName(nodeId)}`, 'fault:applyDisk', { nodeId, fault });
  const applyLink = (nodeId: NodeId, fault: LinkFault) =>
    ask(`apply the fault to the link ${nodeName(nodeId)}–${nodeName(fault.peer)}`, 'fault:applyLink', {
      nodeId,
      fault,
    });
  const removeFault = (nodeId: NodeId, id: string) =>
    ask(`remove the fault from ${nodeName(nodeId)}`, 'fault:remove', { nodeId, faultId: id });
  return {
    applyDisk: (nodeId: NodeId, kind: string, fault: Omit<DiskFault, 'id'>) =>
      applyDisk(nodeId, { ...fault, id: faultId(kind) }),
    cutLink: (nodeId: NodeId, peer: NodeId, direction: LinkFault['direction']) =>
      applyLink(nodeId, { id: faultId('cut'), peer, direction, effect: LINK_EFFECTS.cut.of() }),
    /** Both ways. */
    breakLink: (nodeId: NodeId, peer: NodeId, effect: LinkEffect) =>
      applyLink(nodeId, { id: faultId(effect.kind), peer, direction: 'both', effect }),
    removeFault,
    healLink: async (link: LinkState) => {
      await Promise.all(link.faults.map(({ nodeId, fault }) => removeFault(nodeId, fault.id)));
    },
  };
}

function attachActions(ask: Ask, bridge: Bridge, attached: RecordingActionsOptions['attached']) {
  return {
    /** Rejects with a sentence when no member can be reached. The window begins anew when one can. */
    attach: async (request: AttachRequest): Promise<void> => {
      await bridge.call('cluster:attach', request).catch((error: unknown) => {
        throw new Error(messageOf(error));
      });
    },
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

function consoleActions({
  bridge,
  ui,
  permit,
  attached,
}: Pick<RecordingActionsOptions, 'bridge' | 'ui' | 'attached'> & { permit: Permit }) {
  /** As its button does: in a terminal that word only clears the screen. */
  const askToReset = (): ConsoleReply => {
    const rest =
      queue.waiting === 0 ? '' : ' The remaining lines were not run. Paste them again after the reset.';
    queue.clear();
    ui.setState({ overlay: 'reset' });
    return {
      ok: true,
      lines: [{ tone: 'note', text: `Confirm the reset in the dialog.${rest}` }],
      receipt: null,
    };
  };
  const run = async (line: string) => {
    if (attached() === null && isReset(line)) return askToReset();
    if (!changesOthers(line, attached)) return await bridge.call('console:execute', { line });
    const permission = await permit(line);
    return await bridge.call('console:execute', { line, ...permission }).finally(() => lookForKeysAgain(ui));
  };
  let entryId = 0;
  const clearConsole = () => ui.setState({ consoleEntries: [] });
  /** Adds the line and its reply to the console without opening it. Never rejects. */
  const executeQuietly = async (line: string): Promise<ConsoleReply> => {
    const id = ++entryId;
    ui.setState((state) => ({
      consoleEntries: [...state.consoleEntries, { id, line, reply: null, watched: [], forgotten: 0 }].slice(
        -CONSOLE_ENTRIES_MAX,
      ),
      consoleLines: remembered(historyOf(state.consoleLines), line).lines,
    }));
    const reply = await run(line).catch(refusal);
    ui.setState((state) => ({
      consoleEntries: state.consoleEntries.map((entry) => (entry.id === id ? { ...entry, reply } : entry)),
    }));
    return reply;
  };
  const execute = async (line: string): Promise<void> => {
    const isQuiet = ui.getState().isConsoleQuiet && isChange(line);
    if (!isQuiet) openTab(ui, 'console');
    const { ok } = await executeQuietly(line);
    if (isQuiet && !ok) openTab(ui, 'console');
  };
  const queue: LineQueue = new LineQueue(
    async (line) => (line.trim() === CLEAR ? clearConsole() : await execute(line)),
    () => ui.setState({ consoleWork: { waiting: queue.waiting, busy: queue.busy } }),
  );
  return {
    execute,
    executeQuietly,
    clearConsole,
    /** A line that was typed. */
    submitLine: (line: string) => queue.submit(line),
    /** One after the other, behind those that wait already. */
    submitLines: (lines: readonly string[]) => queue.add(lines),
    forgetLines: () => queue.clear(),
  };
}

function isChange(line: string): boolean {
  const parsed = line.length > 1000 ? null : parseConsoleLine(line);
  const command = parsed?.ok ? parsed.command : null;
  if (command === null || command.type === 'messages' || command.type === 'ruleList') return false;
  return isSteppingCommand(command) || !readsOnly(command);
}

function isReset(line: string): boolean {
  // A line may have millions of characters.
  const parsed = line.trim().length > 1000 ? null : parseConsoleLine(line);
  return parsed?.ok === true && parsed.command?.type === 'reset';
}

/** Whether a line would change the keys of an attached cluster, or anything else there. */
function changesOthers(line: string, attached: RecordingActionsOptions['attached']): boolean {
  // First, because a line may have millions of characters.
  if (attached() === null) return false;
  const parsed = parseConsoleLine(line);
  return parsed.ok && parsed.command !== null && !readsOnly(parsed.command);
}

function refusal(error: unknown): ConsoleReply {
  return { ok: false, lines: [{ tone: 'error', text: messageOf(error) }], receipt: null };
}

function messageOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  // Electron puts the channel before the words of the one who refused.
  return message.replace(/^Error invoking remote method '[^']*': (Error: )?/, '');
}
