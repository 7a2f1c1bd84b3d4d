// The host of a window that shows a cluster which somebody else has started. It only reads. What changes the cluster is carried
// out when a person has permitted it, and nothing here can break a node.

import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { Client } from '../../engine/client/client.ts';
import { listedAddresses } from '../../engine/client/dial.ts';
import { isTlsAddress } from '../../engine/client/tls/tls-options.ts';
import { makeEphemeralFolder } from '../../engine/node/disk/ephemeral-folder.ts';
import type { NodeId } from '../../engine/raft/types.ts';
import { leaderOf } from '../analysis/model/leader.ts';
import type { Attached } from '../cluster/attach/attached.ts';
import { changesBetween } from '../cluster/attach/changes-between.ts';
import { FaultTracker } from '../cluster/failover/fault-tracker.ts';
import { measureWriteGap } from '../cluster/failover/write-gap.ts';
import { wallClockMs } from '../cluster/local/wall-clock.ts';
import { COMMAND_TABLE, readsOnly } from '../shared/console/command-table.ts';
import { NOT_WHEN_ATTACHED } from '../shared/console/refusal.ts';
import type {
  AppInfo,
  AttachedTo,
  AttachRequest,
  CallArgument,
  CallChannel,
  Permitted,
} from '../shared/contract.ts';
import { modeOf } from '../shared/mode.ts';
import { answerCall, type CallHandlers, MEANT_FOR_ANOTHER, type WindowHost } from './backend.ts';
import { KeyBrowser } from './clients/key-browser.ts';
import { KeyTransfers } from './clients/key-transfers.ts';
import { NamedClients } from './clients/named-clients.ts';
import { attachTo } from './cluster/attach-to.ts';
import { PanelConsole } from './console/console.ts';
import { ConsoleWatches } from './console/console-watches.ts';
import { commandHandlers } from './console/replies.ts';
import { WriteTracker } from './console/write-tracker.ts';
import { observedClient } from './recorder/observed-client.ts';
import { Recorder } from './recorder/recorder.ts';
import { recordingDirectory } from './recorder/recording-directory.ts';
import { TapeRing } from './recorder/recording-ring.ts';
import { EntryTracker } from './requests/entry-tracker.ts';

const NOT_PERMITTED = 'This action changes an attached cluster and requires confirmation.';

export interface AttachedHostOptions {
  request: AttachRequest;
  /** Of the program that shows the window. */
  program: Pick<AppInfo, 'host' | 'version' | 'runtime'>;
  canDetach: boolean;
}

/** Rejects with a sentence when no member can be reached. */
export async function createAttachedHost({
  request,
  program,
  canDetach,
}: AttachedHostOptions): Promise<WindowHost> {
  const attached = await attachTo(request);
  const folder = makeEphemeralFolder();
  const recorder = startRecorder(attached);
  const tape = new TapeRing({
    storage: recordingDirectory(folder),
    view: () => recorder.view(),
    now: wallClockMs,
    onTrouble: (message) => {
      const text = `Could not write the recording to disk, so only the last few minutes are kept in memory: ${message}`;
      recorder.notice(text, null);
    },
  });
  recorder.subscribe((batch) => tape.record(batch, recorder.view()));
  const faults = startFaultTracker(recorder);
  const client = attached.connect();
  const named = new NamedClients((name) => attached.connect({ name }));
  const info: AppInfo = {
    name: 'Quorumlab',
    ...program,
    platform: process.platform,
    dataDir: folder,
    ephemeral: true,
    attached: {
      id: randomUUID(),
      engine: attached.engine,
      target: request.target,
      canDetach,
      ...tlsOf(request),
    },
  };
  const clientAt = (nodeId: NodeId): Client => connectTo(attached, nodeId);
  const browser = new KeyBrowser({ client: () => client, clientAt, recorder });
  const handlers = createHandlers({ attached, recorder, faults, tape, client, named, browser, info });
  let closing: Promise<void> | null = null;
  const close = async () => {
    client.close();
    named.close();
    browser.reset();
    attached.close();
    faults.close();
    recorder.close();
    await tape.close();
    await rm(folder, { recursive: true, force: true });
  };
  return {
    info,
    call: async (channel, argument) => answerCall(handlers, channel, argument, NOT_WHEN_ATTACHED),
    onBatch: (listener) => recorder.subscribeWindow(listener),
    close: () => {
      closing ??= close();
      return closing;
    },
    killNow: () => {},
  };
}

function tlsOf({ target, ca, certificate, key }: AttachRequest): Pick<AttachedTo, 'tls'> {
  return listedAddresses(target).some(isTlsAddress) ? { tls: { ca, certificate, key } } : {};
}

function startRecorder({ cluster, withScheme }: Attached): Recorder {
  const { members } = cluster;
  let clusterId = members.find(({ status }) => status !== null)?.status?.clusterId ?? '';
  const recorder = new Recorder({
    clusterId,
    processes: members.map(({ process }) => withScheme(process)),
    now: wallClockMs,
  });
  for (const { status } of members) {
    if (status === null) continue;
    const { nodeId, sequence } = status;
    for (const event of changesBetween(null, status))
      recorder.add({ type: 'event', event: { nodeId, sequence, at: wallClockMs(), event } });
    recorder.add({ type: 'status', status });
  }
  cluster.follow({
    onAnswer: (told, at) => {
      if (told !== clusterId) recorder.add({ type: 'cluster', clusterId: told, at });
      clusterId = told;
    },
    onProcess: (process) => recorder.add({ type: 'process', process: withScheme(process) }),
    onStatus: (status) => recorder.add({ type: 'status', status }),
    onEvents: (events) => {
      for (const event of events) recorder.add({ type: 'event', event });
    },
    onGone: (nodeId) => recorder.add({ type: 'nodeGone', nodeId }),
  });
  return recorder;
}

/** Measures the outage of a leadership transfer. It sends no probes and reads no write back. */
function startFaultTracker(recorder: Recorder): FaultTracker {
  const faults = new FaultTracker({
    isEnabled: true,
    view: () => recorder.view(),
    now: wallClockMs,
    record: (item) => recorder.add(item),
  });
  recorder.reviewer = {
    isDecisive: (item) => faults.isDecisive(item),
    // Polled statuses arrive in any order, so they cannot prove that a committed entry was lost.
    review: (view, items) =>
      faults.review(
        view,
        items.filter(({ type }) => type !== 'status'),
      ),
  };
  return faults;
}

interface Parts {
  attached: Attached;
  recorder: Recorder;
  faults: FaultTracker;
  tape: TapeRing;
  client: Client;
  named: NamedClients;
  browser: KeyBrowser;
  info: AppInfo;
}

function connectTo(attached: Attached, nodeId: NodeId, name?: string): Client {
  const member = attached.cluster.members.find(({ process }) => process.nodeId === nodeId);
  if (member === undefined) throw new Error('There is no such member.');
  return attached.connect({ at: member.address, name });
}

function createHandlers(parts: Parts): Partial<CallHandlers<CallChannel>> {
  const { attached, recorder, tape, client, named, browser, info } = parts;
  const mustBePermitted = <Asked extends Permitted>(asked: Asked): Asked => {
    if (asked.permitted === undefined) throw new Error(NOT_PERMITTED);
    if (asked.permitted !== info.attached?.id) throw new Error(MEANT_FOR_ANOTHER);
    return asked;
  };
  const watches = new ConsoleWatches({
    client: () => client,
    onLines: (watchId, lines, ended) => recorder.add({ type: 'watch', watchId, lines, ended }),
  });
  const panelConsole = new PanelConsole({
    ...{ client: () => client, watches, view: () => recorder.view() },
    named,
    clientAt: (nodeId, name) => connectTo(attached, nodeId, name),
    sendRedis: attached.sendRedis,
    writes: new WriteTracker(recorder, new EntryTracker(null)),
    mode: () => modeOf(info, null),
  });
  const keys = browser.handlers();
  const transfers = new KeyTransfers(() => client).handlers();
  return {
    'app:info': () => info,
    'cluster:view': () => recorder.view(),
    ...commandHandlers((command, source) => {
      if (COMMAND_TABLE[command.type].isClient && !readsOnly(command)) mustBePermitted(source);
      return panelConsole.perform(command);
    }),
    'console:watches': () => watches.list(),
    ...keys,
    'keys:write': (asked) => keys['keys:write'](mustBePermitted(asked)),
    'keys:delete': (asked) => keys['keys:delete'](mustBePermitted(asked)),
    ...transfers,
    'restore:write': (asked) => transfers['restore:write'](mustBePermitted(asked)),
    'node:entries': () => {
      throw new Error('Log entries are not available on an attached cluster.');
    },
    'node:lead': async (asked) => {
      await lead(parts, mustBePermitted(asked));
      return undefined;
    },
    'tape:outline': () => tape.outline(),
    'tape:chunk': ({ at }) => {
      recorder.flush();
      return tape.chunk(at);
    },
  };
}

let gaps = 0;

async function lead(
  { attached, recorder, faults }: Parts,
  { nodeId, probeKey }: CallArgument<'node:lead'>,
): Promise<void> {
  const { cluster } = attached;
  const { leader } = cluster;
  const term = cluster.members.find(({ process }) => process.nodeId === leader?.nodeId)?.status?.raft
    .currentTerm;
  recorder.add({ type: 'userAction', at: wallClockMs(), text: 'Leadership transfer requested', nodeId });
  const move = () => cluster.moveLeadership(nodeId);
  if (probeKey === null) return move();
  const connect = (): Client =>
    observedClient(attached.connect(), {
      attempted: (attempt) => faults.step({ type: 'attempt', ...attempt }),
      answered: () => {},
      ended: () => {},
    });
  const gap = await measureWriteGap(connect, probeKey, move);
  const now = leaderOf(recorder.view())?.status;
  recorder.add({
    type: 'failover',
    failover: {
      ...{ id: ++gaps, ...gap, gapMs: gap.firstAcknowledgedAt - gap.lastAcknowledgedAt },
      measuredFrom: 'acknowledgement',
      ...{ fromLeader: leader?.nodeId ?? 0, fromTerm: term ?? 0 },
      ...{ toLeader: now?.nodeId ?? null, toTerm: now?.raft.currentTerm ?? null },
    },
  });
}
