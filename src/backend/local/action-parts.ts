// The top layer of the local backend: the parts that execute what the user asks for.

import type { Client } from '../../../engine/client/client-api.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isUndisturbed } from '../../analysis/model/assessment.ts';
import { needsRepair, survivesRestart } from '../../analysis/model/quorum.ts';
import type { ClusterHost } from '../../cluster/local/cluster-host.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { AppInfo, WorkloadRequest } from '../../shared/contract.ts';
import { modeOf } from '../../shared/mode.ts';
import { DemoLoad } from '../clients/demo-load.ts';
import { ExpiryTracker } from '../clients/expiry-tracker.ts';
import { KeyBrowser } from '../clients/key-browser.ts';
import { KeyTransfers } from '../clients/key-transfers.ts';
import { KillLeader } from '../clients/kill-leader.ts';
import { checkWorkload, Workload, type WorkloadOptions } from '../clients/workload.ts';
import { MemberChanges } from '../cluster/member-changes.ts';
import type { Timing } from '../cluster/timing.ts';
import { ClusterCommands, type ClusterCommandsOptions } from '../console/cluster-commands.ts';
import { PanelConsole } from '../console/console.ts';
import { ConsoleWatches } from '../console/console-watches.ts';
import { LessonRunner } from '../lessons/lesson-runner.ts';
import { TypedLines } from '../lessons/typed-lines.ts';
import type { StepMode } from '../steps/step-mode.ts';
import { type ObserverParts, ownCluster } from './observer-parts.ts';
import { type PanelHostOptions, randomOf } from './options.ts';
import type { BackendPlatform } from './platform.ts';
import type { ProcessParts } from './process-parts.ts';
import { createStepParts } from './step-parts.ts';

/** How long the experiment writes before and after the kill. */
const EXPERIMENT_WRITING_MS = 1_000;

export interface ActionParts {
  changes: MemberChanges;
  workload: Workload;
  demoLoad: DemoLoad;
  steps: StepMode;
  experiment: KillLeader;
  panelConsole: PanelConsole;
  watches: ConsoleWatches;
  lessons: LessonRunner;
  typed: TypedLines;
  keys: KeyBrowser;
  transfers: KeyTransfers;
}

/** The lower layers, and the cluster that they run. */
interface Context extends ProcessParts, ObserverParts {
  options: PanelHostOptions;
  cluster: ClusterHost;
  platform: BackendPlatform;
  /** Resets the cluster and every part, including those of this layer. */
  reset: ClusterCommandsOptions['reset'];
  info: AppInfo;
}

export function createActionParts(context: Context): ActionParts {
  const { supervisor, clients, tape, cluster, recorder } = context;
  const changes = createChanges(context);
  const { workload, demoLoad, loads } = createLoads(context);
  const watches = new ConsoleWatches({
    client: clients.client,
    onLines: (watchId, lines, ended) => recorder.add({ type: 'watch', watchId, lines, ended }),
  });
  const { steps, stepConsole } = createStepParts({
    ...context,
    changes,
    workload,
    demoLoad,
    watches,
    run: (command) => panelConsole.run(command),
  });
  const experiment = createExperiment(context);
  const commands = new ClusterCommands({
    folder: cluster.folder,
    supervisor,
    changes,
    loads,
    experiment,
    view: () => recorder.view(),
    reset: context.reset,
    heal: (repair) => steps.heal(repair),
    dismiss: () => dismiss(context),
    clientNames: () => context.requests.clientNames,
    setTiming: (timing) =>
      setTiming(context, { ...timing, scalesGracePeriod: recorder.view().lesson?.ended === null }),
  });
  const panelConsole: PanelConsole = new PanelConsole({
    sendRedis: clients.sendRedis,
    writes: context.writes,
    client: clients.client,
    watches,
    view: () => recorder.disclosedView(),
    mode: () => ({ ...modeOf(context.info, null), time: steps.isOn ? 'stepping' : 'running' }),
    named: clients.named,
    acknowledged: context.judge.acknowledged,
    clientAt: (nodeId, name) => context.judge.observeOneNode(clientAt(context, nodeId, name)),
    perform: (command) => demoLoad.withEvenWrites(() => commands.perform(command)),
    runStepping: (command, line) => stepConsole.perform(command, line),
  });
  const keys = createKeyBrowser(context);
  return {
    changes,
    workload,
    demoLoad,
    steps,
    panelConsole,
    watches,
    experiment,
    lessons: createLessons(context, { changes, workload, panelConsole, steps }),
    typed: new TypedLines({
      panelConsole,
      tape,
      supervisor,
      engine: cluster.folder.engine,
      keys: context.options.sandbox
        ? null
        : { view: () => recorder.view(), clientAt: (id) => clientAt(context, id) },
    }),
    keys,
    transfers: new KeyTransfers(clients.client),
  };
}

function createKeyBrowser(context: Context): KeyBrowser {
  const { clients, judge, recorder, writes } = context;
  const expiry = new ExpiryTracker({
    acknowledged: judge.acknowledged,
    clientAt: (nodeId) => clientAt(context, nodeId),
    onChange: (keyTtl) => recorder.add({ type: 'keyTtl', keyTtl }),
  });
  const keys = new KeyBrowser({
    client: clients.client,
    clientAt: (nodeId) => clientAt(context, nodeId),
    recorder,
    onCardCopies: (copies) => expiry.take(copies),
  });
  if (writes) writes.onWritten = (key) => keys.noteWrite(key);
  return keys;
}

function createChanges({
  supervisor,
  clients,
  recorder,
  cluster: { folder, choosePortsOf },
}: Context): MemberChanges {
  return new MemberChanges({
    supervisor,
    folder,
    members: () => clients.client().members,
    view: () => recorder.view(),
    choosePorts: choosePortsOf,
    onChange: (change) => recorder.add({ type: 'memberChange', change }),
    onRemark: recorder.notice,
    now: wallClockMs,
  });
}

function createLoads(
  context: Context,
): Pick<ActionParts, 'workload' | 'demoLoad'> & Pick<ClusterCommandsOptions, 'loads'> {
  const { options, cluster, supervisor, judge, recorder, clients } = context;
  let lastRequest: WorkloadRequest | undefined;
  const common: WorkloadOptions = {
    cluster: () => ownCluster(supervisor, cluster.folder),
    dial: context.platform.dial,
    observe: judge.observe,
    random: randomOf(options, 'load'),
    pace: () => supervisor.timing.pace,
    onStatus: (status) =>
      recorder.add({ type: 'workload', workload: lastRequest ? { ...status, lastRequest } : status }),
  };
  const workload = new Workload(common);
  const isNewCluster = cluster.folder.isNew && !options.isStandIn && !options.startsIdle && !options.sandbox;
  const demoLoad = new DemoLoad({
    ...common,
    marker: context.platform.demoMarker,
    isNewCluster,
    client: clients.client,
  });
  const hasLesson = (): boolean => recorder.view().lesson !== null;
  recorder.subscribe(() => {
    const stage = recorder.view().experiment?.stage;
    demoLoad.setPaused('lesson', hasLesson());
    demoLoad.setPaused('experiment', stage === 'writing' || stage === 'electing');
    demoLoad.reportHealth(isUndisturbed(recorder.view()));
  });
  // A lesson's `load` commands leave the switch as the user set it.
  const replaceDemo = (): void => (hasLesson() ? undefined : demoLoad.switchOff());
  const loads: ClusterCommandsOptions['loads'] = {
    start(request) {
      checkWorkload(request);
      if (!hasLesson()) lastRequest = request;
      replaceDemo();
      workload.start(request);
    },
    startDemo() {
      if (!hasLesson()) lastRequest = undefined;
      workload.stop();
      demoLoad.switchOn();
    },
    stop() {
      replaceDemo();
      workload.stop();
    },
  };
  return { workload, demoLoad, loads };
}

function createExperiment(context: Context): KillLeader {
  const { cluster, clients, supervisor, judge, recorder, faults } = context;
  return new KillLeader({
    writingMs: EXPERIMENT_WRITING_MS,
    connect: () => judge.observe(clients.connect(ownCluster(supervisor, cluster.folder))),
    view: () => recorder.view(),
    kill: (nodeId) => supervisor.kill(nodeId),
    restart: (nodeId) => supervisor.restart(nodeId),
    readBack: () => faults.readBack(),
    onChange: (experiment) => recorder.add({ type: 'experiment', experiment }),
    onRemark: (text) => recorder.notice(text, null, { isNotable: true }),
  });
}

function createLessons(
  context: Context,
  {
    changes,
    workload,
    panelConsole,
    steps,
  }: Pick<ActionParts, 'changes' | 'workload' | 'panelConsole' | 'steps'>,
): LessonRunner {
  const { options, cluster, supervisor, judge, recorder } = context;
  return new LessonRunner({
    lessons: context.platform.lessons,
    dial: context.platform.dial,
    sandbox: options.sandbox ?? false,
    isTemporary: options.isStandIn === true,
    checkElsewhere: options.checkGoals,
    engine: cluster.folder.engine,
    workload,
    panelConsole,
    judge,
    concealment: context.concealment,
    view: () => recorder.view(),
    timing: () => supervisor.timing,
    setTiming: async (timing) => {
      // The start and the end of a lesson must not restart a damaged majority at once.
      const view = context.recorder.view();
      if (!survivesRestart(view) && !needsRepair(view)) await steps.heal(true);
      await setTiming(context, timing);
    },
    onChange: (lesson) => recorder.add({ type: 'lesson', lesson }),
    // A sandbox keeps its nodes until it is reset.
    removeNode: async (nodeId) => (options.sandbox ? undefined : changes.remove(nodeId, 'delete')),
    heal: () => steps.heal(),
  });
}

function dismiss({ recorder, judge, faults }: Context): void {
  if (recorder.view().dataLoss) judge.dismiss();
  faults.report({ type: 'dismiss' });
}

async function setTiming({ supervisor, faults }: Context, timing: Timing): Promise<void> {
  supervisor.checkTiming(timing);
  // The restart must not count toward the result of an incident.
  faults.report({ type: 'interrupt' });
  await supervisor.setTiming(timing);
}

/** Creates a client of one node. The caller must close it. */
function clientAt({ recorder, clients }: Context, nodeId: NodeId, name?: string): Client {
  const process = recorder.view().nodes.find((node) => node.process.nodeId === nodeId)?.process;
  if (process === undefined) throw new Error(`There is no n${nodeId}.`);
  return clients.at(process.clientAddress, name);
}
