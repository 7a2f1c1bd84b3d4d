// The host of the panel, in the desktop app and for a browser: runs the cluster, and implements all calls of
// src/shared/contract.ts.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { paceOf } from '../../engine/analysis/model/cluster-view.ts';
import { type Client, createClient } from '../../engine/client/client.ts';
import { type Acknowledgement, FailoverStopwatch } from '../../engine/cluster/failover/failover-stopwatch.ts';
import type { ClusterEngine, ClusterFolder } from '../../engine/cluster/local/cluster-folder.ts';
import type { NodeLauncher } from '../../engine/cluster/local/node-launcher.ts';
import { chooseNodePorts } from '../../engine/cluster/local/node-ports.ts';
import { wallClockMs } from '../../engine/cluster/local/wall-clock.ts';
import type { NodeId } from '../../engine/raft/types.ts';
import { Random } from '../../engine/replica/platform/random.ts';
import { ABILITIES, ETCD_ABILITIES } from '../shared/abilities.ts';
import type { AppInfo, CallChannel } from '../shared/contract.ts';
import { answerCall, type CallHandlers, type WindowHost } from './backend.ts';
import { ExperimentRunner } from './clients/failover-experiment.ts';
import { FailoverProbe } from './clients/failover-probe.ts';
import { KeyBrowser } from './clients/key-browser.ts';
import { KeyTransfers } from './clients/key-transfers.ts';
import { type OwnCluster, PanelClients } from './clients/panel-clients.ts';
import { Workload } from './clients/workload.ts';
import { campaign } from './cluster/campaign.ts';
import { MemberChanges } from './cluster/member-changes.ts';
import { type OpenCluster, openCluster, type WantedCluster } from './cluster/open-cluster.ts';
import { Supervisor } from './cluster/supervisor.ts';
import type { Timing } from './cluster/timing.ts';
import { Outsiders } from './cluster/unmanaged-members.ts';
import { ClusterCommands } from './console/cluster-commands.ts';
import { PanelConsole } from './console/console.ts';
import { ConsoleWatches } from './console/console-watches.ts';
import { LessonRunner } from './lessons/lesson-runner.ts';
import { TypedLines } from './lessons/typed-lines.ts';
import { LiveJudge } from './recorder/live-checker.ts';
import { pictureListener } from './recorder/node-listener.ts';
import { Recorder } from './recorder/recorder.ts';
import { type TapeLimits, TapeRing } from './recorder/recording-ring.ts';

const LESSON_ENDS_MS_MAX = 2_000;
/** How long the experiment writes before and after the kill. */
const EXPERIMENT_WRITING_MS = 1_000;

export interface PanelHostOptions extends WantedCluster {
  launcher: NodeLauncher;
  host: AppInfo['host'];
  version: string;
  /** `Electron 45.4.1`, `Node.js 20.20.0` */
  runtime: string;
  /** The folder of the built-in lessons. */
  lessonsDir: string;
  /** Decides what faults hit and which keys a load uses; absent: chance. */
  seed?: number;
  /** How far the tape reaches back. */
  history?: Pick<TapeLimits, 'durationMs' | 'bytes'>;
}

export interface PanelHost extends WindowHost {
  /** Resolves when every node serves or has failed. */
  readonly started: Promise<void>;
  /** Runs a lesson without a reader. */
  rehearse: LessonRunner['rehearse'];
}

/** The others are of clusters that somebody else has started. */
type Handlers = CallHandlers<Exclude<CallChannel, 'cluster:attach' | 'cluster:detach' | 'node:lead'>>;

/** Starts the cluster. Rejects when the folder is in use or unusable. */
export async function createPanelHost(options: PanelHostOptions): Promise<PanelHost> {
  const cluster = await openCluster(options);
  const { folder } = cluster;
  const parts = wire(options, cluster);
  const started = parts.supervisor.startAll();
  parts.lessons.clean(started);
  parts.experiment.clean(started);
  void started.then(() => {
    for (const text of cluster.notes()) {
      parts.recorder.add({ type: 'userAction', at: wallClockMs(), text, nodeId: null });
    }
    return parts.changes.announceMoved(cluster.moved());
  });
  const handlers = createHandlers(parts);
  let closing: Promise<void> | null = null;
  return {
    info: parts.info,
    started,
    async call(channel, argument) {
      if (closing !== null) throw new Error('Quorumlab is closing.');
      return answerCall(handlers, channel, argument);
    },
    rehearse: (lesson, tell) => parts.lessons.rehearse(lesson, tell),
    onBatch: (listener) => parts.recorder.subscribeWindow(listener),
    close: () => {
      closing ??= closeAll(parts, folder);
      return closing;
    },
    killNow: () => parts.supervisor.killAll(),
  };
}

interface Parts {
  info: AppInfo;
  judge: LiveJudge;
  clients: PanelClients;
  stopwatch: FailoverStopwatch;
  supervisor: Supervisor;
  outsiders: Outsiders;
  changes: MemberChanges;
  recorder: Recorder;
  tape: TapeRing;
  workload: Workload;
  experiment: ExperimentRunner;
  panelConsole: PanelConsole;
  keys: KeyBrowser;
  transfers: KeyTransfers;
  reset: () => Promise<void>;
  setTiming: (timing: Timing) => Promise<void>;
  lessons: LessonRunner;
  typed: TypedLines;
}

async function closeAll(parts: Parts, folder: ClusterFolder): Promise<void> {
  parts.workload.stop();
  parts.experiment.abandon();
  const lessonEnds = parts.lessons.abandon();
  parts.changes.close();
  parts.outsiders.close();
  parts.stopwatch.close();
  parts.clients.close();
  parts.judge.close();
  // It removes its keys, unless nobody leads.
  await Promise.race([lessonEnds, sleep(LESSON_ENDS_MS_MAX, undefined, { ref: false })]);
  await parts.supervisor.stopAll();
  parts.recorder.close();
  await parts.tape.close();
  await folder.close();
}

function wire(options: PanelHostOptions, { folder, ports, wishes, choosePorts }: OpenCluster): Parts {
  const stopwatch = createStopwatch(folder, { client: () => clients.probe(), recorder: () => recorder });
  const onAcknowledged = (ack: Acknowledgement) => stopwatch.acknowledged(ack);
  const onRemark = (text: string, nodeId: NodeId | null) =>
    recorder.add({ type: 'userAction', at: wallClockMs(), text, nodeId });
  const picture = pictureListener(() => ({ recorder, stopwatch, clients }));
  const outsiders = new Outsiders(picture, () => supervisor.nodeIds);
  const supervisor: Supervisor = new Supervisor({
    ...{ folder, ports, choosePorts },
    launcher: options.launcher,
    random: randomOf(options, 'faults'),
    outsiders: () => outsiders.addresses,
    listener: {
      // The lists of etcd's members are the panel's own.
      ...(folder.engine === 'etcd' ? picture : outsiders.ofOwnNodes),
      onRemark,
      onDisruption: (nodeId) => stopwatch.disrupted(nodeId),
      onCluster: (clusterId) => {
        outsiders.forget();
        stopwatch.forget();
        clients.renew();
        judge.forget();
        changes.forget();
        recorder.add({ type: 'cluster', clusterId, at: wallClockMs() });
      },
    },
  });
  const cluster = () => ownCluster(supervisor, folder);
  const judge = new LiveJudge((item) => recorder.add(item), stopwatch, folder.engine);
  const clients: PanelClients = new PanelClients(cluster, judge.observe, () => supervisor.timing);
  const recorder: Recorder = new Recorder({
    clusterId: folder.clusterId,
    processes: supervisor.processes(),
    now: wallClockMs,
  });
  const tape = createTape(folder, options.history, { judge, recorder, onRemark });
  const changes: MemberChanges = createChanges({ supervisor, folder, clients, recorder, wishes });
  const workload = new Workload({
    cluster,
    observe: judge.observe,
    random: randomOf(options, 'load'),
    onStatus: (status) => recorder.add({ type: 'workload', workload: status }),
    onAcknowledged,
  });
  const experiment = createExperiment({ cluster, judge, supervisor, recorder, onAcknowledged, onRemark });
  const reset = async () => {
    // What is under way goes on when the reset is refused.
    supervisor.mustNotReset();
    for (const part of [workload, experiment, lessons]) part.abandon();
    // The end of the old leader is no failover.
    stopwatch.forget();
    await supervisor.reset(() => tape.clear());
    typed.forget();
  };
  const setTiming = async (timing: Timing) => {
    stopwatch.allRestart();
    await supervisor.setTiming(timing);
  };
  const common = {
    ...{ judge, clients, stopwatch, supervisor, outsiders, changes },
    ...{ recorder, tape, workload, experiment, reset, setTiming },
  };
  const panelConsole = createConsole({ ...common, onAcknowledged, engine: folder.engine });
  const lessons: LessonRunner = createLessons({
    ...{ ...common, panelConsole, onAcknowledged, folder: options.lessonsDir, engine: folder.engine },
  });
  const typed: TypedLines = new TypedLines({ panelConsole, tape, supervisor, engine: folder.engine });
  const keys = { keys: createKeys(common), transfers: new KeyTransfers(clients.client) };
  return { ...common, panelConsole, ...keys, lessons, typed, info: appInfo(options, folder) };
}

function createStopwatch(
  { engine }: ClusterFolder,
  { client, recorder }: { client: () => Client; recorder: () => Recorder },
): FailoverStopwatch {
  const probe = new FailoverProbe({
    ...{ isEtcd: engine === 'etcd', client, view: () => recorder().view(), now: wallClockMs },
    onRead: (nodeId) => recorder().probed(nodeId),
  });
  return new FailoverStopwatch({
    now: wallClockMs,
    probe: (deadlineMs, lostTerm) => probe.ask(deadlineMs, lostTerm),
    onFailover: (gap) => {
      const pace = paceOf(recorder().view());
      recorder().add({ type: 'failover', failover: pace === undefined ? gap : { ...gap, pace } });
    },
  });
}

function randomOf({ seed }: PanelHostOptions, part: string): () => number {
  return seed === undefined ? Math.random : new Random(seed).fork(part).next;
}

function createTape(
  folder: ClusterFolder,
  limits: PanelHostOptions['history'],
  of: { judge: LiveJudge; recorder: Recorder; onRemark: (text: string, nodeId: null) => void },
): TapeRing {
  const { judge, recorder, onRemark } = of;
  const view = () => recorder.view();
  const tape = new TapeRing({
    ...{ folder: join(folder.path, 'tape'), view, now: wallClockMs, limits },
    onTrouble: (message) =>
      onRemark(
        `The disk takes no more of the tape, which goes on in memory, a few minutes long: ${message}`,
        null,
      ),
    onLine: (line, at) => judge.check(line, at),
  });
  recorder.subscribe((batch) => tape.record(batch, recorder.view()));
  return tape;
}

function createChanges(of: {
  supervisor: Supervisor;
  folder: ClusterFolder;
  clients: PanelClients;
  recorder: Recorder;
  wishes: OpenCluster['wishes'];
}): MemberChanges {
  const { supervisor, folder, clients, recorder, wishes } = of;
  return new MemberChanges({
    supervisor,
    folder,
    members: () => clients.client().members,
    view: () => recorder.view(),
    choosePorts: async (nodeId) => {
      const { ports } = await chooseNodePorts([nodeId], { ...wishes, reserved: folder.nodes });
      return { nodeId, client: ports[0]?.client ?? 0, peer: ports[0]?.peer ?? 0 };
    },
    onChange: (change) => recorder.add({ type: 'memberChange', change }),
    onRemark: (text, nodeId) => recorder.add({ type: 'userAction', at: wallClockMs(), text, nodeId }),
    now: wallClockMs,
  });
}

function createConsole(
  of: Pick<
    Parts,
    'judge' | 'clients' | 'supervisor' | 'changes' | 'recorder' | 'workload' | 'reset' | 'setTiming'
  > & {
    onAcknowledged: (ack: Acknowledgement) => void;
    engine: ClusterEngine;
  },
): PanelConsole {
  const { judge, clients, recorder, workload, setTiming, onAcknowledged, ...parts } = of;
  const view = () => recorder.view();
  const commands = new ClusterCommands({
    ...{ ...parts, view },
    setPace: (pace) => setTiming({ ...parts.supervisor.timing, pace }),
    startWorkload: (request) => workload.start(request),
    stopWorkload: () => workload.stop(),
  });
  const watches = new ConsoleWatches({
    client: clients.client,
    onLines: (watchId, lines, ended) => recorder.add({ type: 'watch', watchId, lines, ended }),
  });
  return new PanelConsole({
    ...{ client: clients.client, watches, view, onAcknowledged },
    clientAt: (nodeId) => judge.observe(clients.at(addressOf(recorder, nodeId))),
    perform: (command) => commands.perform(command),
  });
}

function createKeys({ clients, recorder }: Pick<Parts, 'clients' | 'recorder'>): KeyBrowser {
  const clientAt = (nodeId: NodeId) => clients.at(addressOf(recorder, nodeId));
  return new KeyBrowser({ client: clients.client, clientAt });
}

function addressOf(recorder: Recorder, nodeId: NodeId): string {
  const process = recorder.view().nodes.find((node) => node.process.nodeId === nodeId)?.process;
  if (process === undefined) throw new Error(`There is no n${nodeId}.`);
  return process.clientAddress;
}

function createLessons(
  of: Pick<
    Parts,
    'supervisor' | 'changes' | 'recorder' | 'workload' | 'panelConsole' | 'judge' | 'setTiming'
  > & {
    folder: string;
    engine: ClusterEngine;
    onAcknowledged: (ack: Acknowledgement) => void;
  },
): LessonRunner {
  const { supervisor, changes, recorder, ...rest } = of;
  return new LessonRunner({
    ...rest,
    ...{ view: () => recorder.view(), timing: () => supervisor.timing },
    onChange: (lesson) => recorder.add({ type: 'lesson', lesson }),
    removeNode: (nodeId) => changes.remove(nodeId, 'delete'),
    heal: () => supervisor.heal(),
  });
}

function ownCluster(supervisor: Supervisor, { clusterId }: ClusterFolder): ReturnType<OwnCluster> {
  return { clusterId, addresses: supervisor.processes().map(({ clientAddress }) => clientAddress) };
}

function createExperiment(of: {
  cluster: OwnCluster;
  judge: LiveJudge;
  supervisor: Supervisor;
  recorder: Recorder;
  onAcknowledged: (ack: Acknowledgement) => void;
  onRemark: (text: string, nodeId: NodeId | null) => void;
}): ExperimentRunner {
  const { cluster, judge, supervisor, recorder, onAcknowledged, onRemark } = of;
  return new ExperimentRunner({
    writingMs: EXPERIMENT_WRITING_MS,
    connect: () => judge.observe(createClient(cluster())),
    view: () => recorder.view(),
    kill: (nodeId) => supervisor.kill(nodeId),
    onAcknowledged,
    onChange: (experiment) => recorder.add({ type: 'experiment', experiment }),
    onRemark: (text) => onRemark(text, null),
  });
}

function appInfo({ version, host, runtime }: PanelHostOptions, folder: ClusterFolder): AppInfo {
  return {
    name: 'Quorumlab',
    version,
    host,
    platform: process.platform,
    runtime,
    dataDir: folder.path,
    ephemeral: folder.ephemeral,
    can: folder.engine === 'etcd' ? ETCD_ABILITIES : ABILITIES,
    attached: null,
  };
}

function createHandlers(parts: Parts): Handlers {
  const { supervisor, changes, recorder, workload, experiment, tape } = parts;
  const nothing = async (work: Promise<void> | void) => {
    await work;
    return undefined;
  };
  return {
    'app:info': () => parts.info,
    'cluster:view': () => recorder.view(),
    'cluster:reset': () => nothing(parts.reset()),
    'cluster:heal': () => nothing(supervisor.heal()),
    'cluster:powerCut': ({ seed }) => nothing(supervisor.powerCutAll(seed)),
    'node:kill': ({ nodeId }) => nothing(supervisor.kill(nodeId)),
    'node:pause': ({ nodeId }) => nothing(supervisor.pause(nodeId)),
    'node:resume': ({ nodeId }) => nothing(supervisor.resume(nodeId)),
    'node:restart': ({ nodeId }) => nothing(supervisor.restart(nodeId)),
    'node:stop': ({ nodeId }) => nothing(supervisor.stop(nodeId)),
    'node:stepDown': ({ nodeId, target }) => nothing(supervisor.act(nodeId, { kind: 'stepDown', target })),
    'node:campaign': ({ nodeId }) => nothing(campaign({ supervisor, view: () => recorder.view() }, nodeId)),
    'node:powerCut': ({ nodeId, seed }) => nothing(supervisor.powerCut(nodeId, seed)),
    'node:snapshot': ({ nodeId }) => nothing(supervisor.act(nodeId, { kind: 'snapshot' })),
    'node:corruptRecord': ({ nodeId, index, seed }) => supervisor.corruptRecord(nodeId, { index, seed }),
    'node:entries': ({ nodeId, from, count }) => supervisor.readEntries(nodeId, from, count),
    'node:wipe': ({ nodeId }) => nothing(supervisor.wipe(nodeId)),
    'member:add': async ({ nodeId }) => ({ nodeId: await changes.add(nodeId) }),
    'member:promote': ({ nodeId }) => nothing(changes.promote(nodeId)),
    'member:remove': ({ nodeId, folder }) => nothing(changes.remove(nodeId, folder)),
    'fault:applyDisk': ({ nodeId, fault }) => nothing(supervisor.applyDisk(nodeId, fault)),
    'fault:applyLink': ({ nodeId, fault }) => nothing(supervisor.applyLink(nodeId, fault)),
    'fault:remove': ({ nodeId, faultId }) => nothing(supervisor.removeFault(nodeId, faultId)),
    'console:execute': ({ line }) => parts.typed.execute(line),
    ...parts.keys.handlers(),
    ...parts.transfers.handlers(),
    'experiment:start': () => nothing(experiment.start()),
    'experiment:stop': () => nothing(experiment.stop()),
    'lesson:list': () => parts.lessons.list(),
    'lesson:start': (which) => nothing(parts.lessons.start(which)),
    'lesson:draft': () => parts.typed.lesson(),
    'lesson:next': ({ choice }) => nothing(parts.lessons.next(choice)),
    'lesson:stop': () => nothing(parts.lessons.stop()),
    'workload:start': (request) => nothing(workload.start(request)),
    'workload:stop': () => nothing(workload.stop()),
    'tape:outline': () => tape.outline(),
    'tape:chunk': ({ at }) => {
      recorder.flush();
      return tape.chunk(at);
    },
  };
}
