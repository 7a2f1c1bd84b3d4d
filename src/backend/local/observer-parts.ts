// The second layer of the local backend: the parts that record, check and time what the nodes and the clients do.

import type { Client } from '../../../engine/client/client-api.ts';
import { type EngineProfile, PROFILES } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { KeyLedger } from '../../analysis/incident/key-ledger.ts';
import { WriteLedger } from '../../analysis/incident/write-ledger.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { FaultTracker } from '../../cluster/failover/fault-tracker.ts';
import type { ClusterFolder } from '../../cluster/local/cluster-host.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { READ_BACK_WRITES_MAX } from '../../shared/autoplay.ts';
import { FailoverProbe } from '../clients/failover-probe.ts';
import { type OwnCluster, PanelClients } from '../clients/panel-clients.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import { Concealment, type TrackerReads } from '../concealment/concealment.ts';
import { WriteTracker } from '../console/write-tracker.ts';
import { type EntryReader, performReadBack } from '../faults/read-back.ts';
import { LossStore } from '../faults/stored-loss.ts';
import { LiveJudge } from '../recorder/live-checker.ts';
import { pictureListener } from '../recorder/node-listener.ts';
import { Recorder } from '../recorder/recorder.ts';
import { TapeRing } from '../recorder/recording-ring.ts';
import { EntryTracker } from '../requests/entry-tracker.ts';
import { RequestLog } from '../requests/request-log.ts';
import type { PanelHostOptions } from './options.ts';
import type { BackendPlatform } from './platform.ts';
import type { ProcessEvents, ProcessParts } from './process-parts.ts';

const READ_BACK_DEADLINE_MS = 2000;

export interface ObserverParts {
  faults: FaultTracker;
  recorder: Recorder;
  judge: LiveJudge;
  tape: TapeRing;
  concealment: Concealment;
  clients: PanelClients;
  losses: LossStore;
  requests: RequestLog;
  /** Undefined in a sandbox, which draws its own requests. */
  writes: WriteTracker | undefined;
}

export function createObserverParts(
  options: PanelHostOptions,
  folder: ClusterFolder,
  { events, supervisor }: ProcessParts,
  platform: BackendPlatform,
): ObserverParts {
  const recorder = new Recorder({
    clusterId: folder.clusterId,
    processes: supervisor.processes(),
    now: wallClockMs,
  });
  const profile = PROFILES[folder.engine];
  const reads = trackerReads(profile, { recorder, supervisor, client: () => clients.probe() });
  const losses = new LossStore(platform.lossMarker);
  const faults = new FaultTracker({
    ...reads,
    ...(options.isAutoplay && { createLedger: () => new WriteLedger(READ_BACK_WRITES_MAX) }),
    isEnabled: options.sandbox === undefined,
    isReplaying: () => recorder.isHeld,
    view: () => recorder.view(),
    now: wallClockMs,
    record: (item) => {
      recorder.add(item);
      if (item.type === 'failover' && item.failover.gapMs !== null)
        queueMicrotask(() => recorder.resumeWindows());
    },
    store: (view, committed) => losses.update(view, committed, wallClockMs()),
  });
  const judge = new LiveJudge((item) => recorder.add(item), folder.engine, {
    isSandbox: options.sandbox !== undefined,
    writes: {
      step: (report) => {
        faults.step(report);
        concealment.step(report);
      },
    },
  });
  const clients: PanelClients = new PanelClients(
    () => ownCluster(supervisor, folder),
    // A fault can hold a named client's request in a healthy cluster, so its wait is no outage.
    (client, name) => (name === undefined ? judge.observe(client) : judge.observeOneNode(client)),
    () => supervisor.timing,
    platform.dial,
  );
  const tape = createTape(platform.recordings, options.history, { judge, recorder });
  const concealment: Concealment = new Concealment({ recorder, tape, reads });
  if (options.sandbox === undefined) deferDrawingDuringFailovers(events, recorder, supervisor);
  const listener = pictureListener({ recorder, tracker: faults, clients });
  events.on('process', listener.onProcess);
  events.on('status', listener.onStatus);
  events.on('events', listener.onEvents);
  events.on('gone', listener.onGone);
  events.on('notice', recorder.notice);
  events.on('action', (action) => {
    recorder.add({ type: 'clusterAction', action });
    faults.report({ type: 'action', action });
  });
  events.on('truncated', (lastIndex) => faults.report({ type: 'truncated', lastIndex }));
  recorder.reviewer = faults;
  const hasEntries = profile.unsupported.entries === undefined;
  const entries = new EntryTracker(hasEntries ? supervisor : null);
  events.on('status', (status) => entries.takeStatus(status));
  const writes = options.sandbox ? undefined : new WriteTracker(recorder, entries);
  events.on('events', (reported) => judge.acknowledged.takeEvents(reported));
  events.on('events', (reported) => writes?.takeEvents(reported));
  events.on('process', ({ state, exit }) => {
    if (state === 'crashed' && exit?.killPoint) writes?.takeKillPoint(exit.killPoint);
  });
  const requests = new RequestLog({
    entries,
    acknowledged: judge.acknowledged,
    record: (item) => recorder.add(item),
  });
  events.on('events', (reported) => requests.takeEvents(reported));
  events.on('process', (process) => requests.takeProcess(process));
  const stored = losses.read();
  if (stored?.clusterId === folder.clusterId) faults.step({ type: 'restored', ...stored });
  return { recorder, judge, tape, concealment, clients, losses, faults, writes, requests };
}

/** Returns the reads with which a tracker finds the end of a failover and checks the acknowledged writes. */
function trackerReads(
  profile: EngineProfile,
  { recorder, supervisor, client }: { recorder: Recorder; supervisor: Supervisor; client: () => Client },
): TrackerReads {
  const probe = new FailoverProbe({
    profile,
    read: (key, deadlineMs) => recorder.ownRead(client().get(key, { deadlineMs })),
    view: () => recorder.view(),
    now: wallClockMs,
  });
  return {
    probe: (deadlineMs, lostTerm) => probe.ask(deadlineMs, lostTerm),
    createLedger: () => (profile.replyIndex === 'index' ? new WriteLedger() : new KeyLedger()),
    readBack: (readBack) =>
      performReadBack(readBack, {
        get: (key) => client().get(key),
        openLog: () => confirmLeader(client(), recorder, supervisor),
      }),
  };
}

/** Call this before the recorder receives the same events, so that its view still has the leader. */
function deferDrawingDuringFailovers(
  events: ProcessEvents,
  recorder: Recorder,
  supervisor: Supervisor,
): void {
  const defer = (nodeId: NodeId): void => {
    if (!supervisor.isResetting) recorder.windows.defer(() => recorder.view(), nodeId);
  };
  events.on('action', ({ kind, nodeIds, outcome }) => {
    const isFatal = kind === 'kill' || kind === 'powerCut' || kind === 'wipe';
    if (isFatal && outcome === 'running') for (const nodeId of nodeIds) defer(nodeId);
  });
  // A leader can also die without a command. Its followers usually notice that before its parent does.
  events.on('events', (reported) => {
    for (const { event } of reported) if (event.type === 'peerDisconnected') defer(event.peer);
  });
  events.on('process', ({ nodeId, state }) => {
    if (state === 'crashed') defer(nodeId);
  });
}

/** A linearizable read shows that the leader has a quorum and has committed the entries of earlier terms. */
async function confirmLeader(
  client: Client,
  recorder: Recorder,
  supervisor: Supervisor,
): Promise<EntryReader> {
  const before = leaderOf(recorder.view())?.status;
  const deadlineMs = READ_BACK_DEADLINE_MS * supervisor.timing.pace;
  await recorder.ownRead(client.get('quorumlab:read-back', { deadlineMs }));
  return async (index) => {
    if (!before) throw new Error('No leader is known.');
    const read = await supervisor.readEntries(before.nodeId, index, 1);
    if (leaderOf(recorder.view())?.status?.raft.currentTerm !== before.raft.currentTerm)
      throw new Error('The leader changed during the read-back.');
    return read;
  };
}

/** Returns the options that connect a client to the current nodes. */
export function ownCluster(supervisor: Supervisor, { clusterId }: ClusterFolder): ReturnType<OwnCluster> {
  return { clusterId, addresses: supervisor.processes().map(({ clientAddress }) => clientAddress) };
}

function createTape(
  storage: BackendPlatform['recordings'],
  limits: PanelHostOptions['history'],
  of: { judge: LiveJudge; recorder: Recorder },
): TapeRing {
  const { judge, recorder } = of;
  const view = () => recorder.view();
  const tape = new TapeRing({
    storage,
    view,
    now: wallClockMs,
    limits,
    onTrouble: (message) =>
      recorder.notice(
        `Could not write the recording to disk, so only the last few minutes are kept in memory: ${message}`,
        null,
      ),
    onLine: (line, at) => judge.check(line, at),
  });
  recorder.subscribe((batch) => tape.record(batch, recorder.view()));
  return tape;
}
