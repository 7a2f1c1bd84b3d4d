// The steps of a random user, as fast-check commands. The model is the window, which decides what can be clicked.
import fc from 'fast-check';
import { sleep } from '../../../engine/client/timer.ts';
import { TIMING_PRESETS } from '../../../engine/protocol/control/election-timing.ts';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { type Action, partitionCommand } from '../../../src/renderer/model/actions/action.ts';
import { diskActions } from '../../../src/renderer/model/actions/disk-actions.ts';
import { COMMAND_HELP } from '../../../src/shared/console/commands.ts';
import { findTarget } from '../../../src/shared/console/node-target.ts';
import { refusalOf } from '../../../src/shared/console/refusal.ts';
import type { Delivery } from './delivery.ts';
import { commandOf, type HeadlessWindow } from './headless-window.ts';
import type { OutsideFault } from './outside-faults.ts';
import { TruthRun } from './truth-run.ts';
import { inVirtualTime } from './virtual-time.ts';

export type Step = fc.AsyncCommand<HeadlessWindow, TruthRun>;

/** Covers three writes with the slowest fsync that the menus offer. */
const STEADY_MS = 5000;
/** With these timeouts, a leader keeps its role for seconds without a quorum. */
export const LONG_TIMEOUTS = 'timing --election 3000-4000 --heartbeat 200';

/** Returns the type of an action's command. Disk faults and power cuts are divided further. */
function kindOf({ command }: Action): string {
  if (command.type === 'fault') return command.fault.id;
  return command.type === 'powerCut' && command.target === null ? 'powerCutAll' : command.type;
}

function nodeOf({ command }: Action): number | null {
  return 'target' in command && command.target?.kind === 'node' ? command.target.nodeId : null;
}

function step(name: string, run: (truth: TruthRun) => Promise<unknown>): Step {
  return {
    check: () => true,
    async run(_window, truth) {
      await run(truth);
      await truth.check();
    },
    toString: () => name,
  };
}

/** Clicks an enabled action of one kind on up to `nodes` nodes. `choice` selects the action, and the kind for `any`. */
export function click(kind: string, nodes = 1, choice = 0): Step {
  const clicks = step(`click('${kind}', ${nodes}, ${choice})`, async (truth) => {
    const kinds = [...new Set(truth.window.enabledActions().map(kindOf))];
    const chosen = kind === 'any' ? kinds[choice % kinds.length] : kind;
    const visited = new Set<number | null>();
    while (visited.size < nodes) {
      const actions = truth.window
        .enabledActions()
        .filter((action) => kindOf(action) === chosen && !visited.has(nodeOf(action)));
      const action = actions[Math.floor(choice / kinds.length) % actions.length];
      if (action === undefined) return;
      visited.add(nodeOf(action));
      await truth.click(action);
    }
  });
  return {
    ...clicks,
    check: (window) => kind === 'any' || window.enabledActions().some((action) => kindOf(action) === kind),
  };
}

/** Types lines in the console, whether or not their controls are enabled. */
export function typed(...lines: string[]): Step {
  return step(`typed('${lines.join("', '")}')`, async (truth) => {
    for (const line of lines) await truth.type(line);
  });
}

/** Leaves a majority only with a follower that must catch up over a link that loses `percent` of its messages. */
export function catchUp(percent: number): Step {
  return step(`catchUp(${percent})`, async (truth) => {
    const { view } = truth.window;
    const leader = leaderOf(view)?.process.nodeId;
    const [behind, ...others] = view.nodes.map(({ process }) => process.nodeId).filter((id) => id !== leader);
    if (leader === undefined || behind === undefined || view.step !== undefined) return;
    await truth.type(`partition n${behind}`);
    await truth.growLog(8);
    await truth.type(`lose n${leader} n${behind} ${percent}`);
    for (const id of others.slice(Math.floor(others.length / 2))) await truth.type(`kill n${id}`);
    await truth.type('heal cuts');
    await truth.writeInConsole(STEADY_MS);
  });
}

/** Types the lines and writes at once, before the cluster has reacted to them. */
export function writesAfter(...lines: string[]): Step {
  return step(`writesAfter('${lines.join("', '")}')`, async (truth) => {
    for (const line of lines) await truth.type(line);
    await truth.writeInConsole(STEADY_MS);
  });
}

/** Injects a fault into the leader or a follower, and follows the result while the reports arrive as `delivery` says. */
export function replayed(label: string, role: 'leader' | 'follower', delivery: Delivery): Step {
  return step(`replayed('${label}', '${role}')`, async (truth) => {
    const { view, mode } = truth.window;
    const node = findTarget(view, { kind: role });
    const kill = { label: 'Kill', command: commandOf(`kill n${node.process.nodeId}`) };
    const action = [kill, ...diskActions(mode, view, node)].find((entry) => entry.label === label);
    await truth.clickAndReplay(action, delivery);
  });
}

const VICTIMS = ['leader', 'follower', 'followers', 'all'] as const;

/** Kills or freezes nodes without the app's knowledge. With `frozenMs`, they continue after that further time. */
export function outside(fault: OutsideFault, victims: (typeof VICTIMS)[number], frozenMs = 0): Step {
  return step(`outside('${fault}', '${victims}', ${frozenMs})`, async (truth) => {
    const { window } = truth;
    if (window.mode.time !== 'running' || window.view.lesson !== null) return;
    const leader = leaderOf(window.view)?.process.nodeId;
    const all = window.view.nodes
      .filter(({ process, status }) => status && process.state === 'running' && !process.silentSince)
      .map(({ process }) => process.nodeId);
    const followers = all.filter((id) => id !== leader);
    const nodeIds = {
      leader: all.filter((id) => id === leader),
      follower: followers.slice(0, 1),
      followers,
      all,
    }[victims];
    if (nodeIds.length === 0) return;
    await truth.strikeFromOutside(fault, nodeIds);
    if (frozenMs === 0) return;
    await sleep(frozenMs);
    await truth.outside.thaw(window, nodeIds);
  });
}

/** Replaces the partition as the menu does, and lets `waitMs` pass. */
export function isolate(role: 'leader' | 'follower', waitMs: number): Step {
  return step(`isolate('${role}', ${waitMs})`, async (truth) => {
    const { view, mode } = truth.window;
    const nodeId = findTarget(view, { kind: role })?.process.nodeId;
    const command = nodeId && partitionCommand([nodeId]);
    if (!command || refusalOf(command, mode, view) !== null) return;
    await truth.click({ label: 'Isolate', command });
    await sleep(waitMs);
  });
}

/** Makes all nodes forget a term and a write, so that both positions are used again. */
export const FORGET_TERM = step('FORGET_TERM', async (truth) => {
  for (const line of ['fault all sync-lies', 'partition leader']) await truth.type(line);
  await sleep(STEADY_MS / 2);
  for (const line of ['set color red', 'power-cut all --discard', 'heal', 'dismiss']) await truth.type(line);
  await sleep(STEADY_MS / 2);
  await truth.growLog(8);
});

const OWN_LESSON = `
title: Power cut
about: A lesson file of the user.
steps:
  - do: [power-cut all --discard, heal]
    expect: writes within 60s
`;

/** Starts a built-in lesson or, for `own`, a file. Closes the lesson or quits the app after `stops` stops. */
export function lesson(name: string, stops: number, end: 'close' | 'quit' = 'close'): Step {
  const request = name === 'own' ? { text: OWN_LESSON } : { name };
  return step(`lesson('${name}', ${stops}, '${end}')`, (truth) => truth.runLesson(request, stops, end));
}

const EXAMPLES = COMMAND_HELP.flatMap(({ examples }) => examples);
/** Omits the examples that cost too much time. */
const CHEAP_EXAMPLES = EXAMPLES.filter((line) => !/^(load (\d|max)|pace 20)/.test(line));

/** Refused commands change nothing, so one step can try all of them. */
export const REFUSED = step('REFUSED', ({ window }) => window.sendRefused(EXAMPLES));
export const WRITE = step('WRITE', (truth) => truth.writeInConsole());
export const RELAUNCH = step('RELAUNCH', (truth) => truth.relaunch());
export const WAY_OUT = step('WAY_OUT', (truth) => truth.followWayOut());

function clicks(weight: number, kinds: string[], nodes = [1]): fc.WeightedArbitrary<Step> {
  const choices = fc.tuple(fc.constantFrom(...kinds), fc.constantFrom(...nodes), fc.nat(9999));
  return { weight, arbitrary: choices.map((chosen) => click(...chosen)) };
}

function lines(weight: number, choices: string[]): fc.WeightedArbitrary<Step> {
  return { weight, arbitrary: fc.constantFrom(...choices).map((line) => typed(line)) };
}

/** Joins steps that chance would rarely put in this order. */
function sequence(weight: number, ...parts: fc.WeightedArbitrary<Step>[]): fc.WeightedArbitrary<Step> {
  const join = (steps: Step[]): Step => ({
    check: () => true,
    run: (model, real) => fc.asyncModelRun(() => ({ model, real }), steps),
    toString: () => steps.join(),
  });
  return { weight, arbitrary: fc.tuple(...parts.map(({ arbitrary }) => arbitrary)).map(join) };
}

const DAMAGE = clicks(3, ['corrupt', 'bit-flip'], [1, 1, 2, 5]);
const LIE = clicks(1, ['sync-lies'], [1, 2, 5, 5]);
const CRASH = clicks(3, ['powerCutAll', 'powerCut', 'powerCut', 'kill', 'restart'], [1, 2, 5]);
const STALL = clicks(1, ['sync-delay', 'sync-hangs', 'disk-full', 'pause', 'kill', 'link'], [1, 2, 3]);
const HEAL = clicks(3, ['heal']);
const TYPE = { weight: 1, arbitrary: fc.constant(WRITE) };
const EXAMPLE = lines(4, CHEAP_EXAMPLES);
const RISKY = lines(2, [
  'repair',
  'heal',
  'power-cut all --discard',
  'wipe n1',
  'restart n2',
  'corrupt leader',
]);
const TIMING = lines(2, [...TIMING_PRESETS.map(({ name }) => `timing ${name}`), 'pace 2']);
const SLUGGISH = lines(1, [LONG_TIMEOUTS, LONG_TIMEOUTS, 'timing etcd', 'pace 5', 'pace 20']);
const NETWORK = lines(1, [
  'partition n1',
  'partition n2 n3 | n1',
  'cut n1 n2',
  'cut n2 n1 --one-way',
  'lose n1 n2 50',
  'slow n2 n1 50',
]);
const RESTART = lines(1, ['restart n1', 'restart n2', 'kill n1', 'wipe n2']);
/** Faults that delay writes while a node still leads. */
const WAITING = {
  weight: 3,
  arbitrary: fc.constantFrom(
    catchUp(50),
    catchUp(80),
    writesAfter('kill follower', 'lose leader follower 70'),
    writesAfter('lose n1 n2 60', 'lose n1 n3 60', 'lose n2 n3 60'),
    writesAfter('partition leader'),
    writesAfter('pause leader'),
    writesAfter('fault n1 sync-delay 2000', 'fault n2 sync-delay 2000'),
  ),
};
const OUTSIDE = {
  weight: 6,
  arbitrary: fc.constantFrom(
    ...VICTIMS.flatMap((victims) => [
      outside('kill', victims),
      outside('freeze', victims),
      outside('freeze', victims, 1000),
    ]),
  ),
};
const ISOLATION = {
  weight: 1,
  arbitrary: fc
    .tuple(fc.constantFrom('leader', 'leader', 'follower'), fc.constantFrom(0, 500, 2000))
    .map((chosen) => isolate(...chosen)),
};
const MEMBERS = lines(2, ['member add', 'member add', 'member remove n1', 'member remove n3']);
const DISABLED = { weight: 2, arbitrary: fc.constant(REFUSED) };
const SNAPSHOT = clicks(1, ['snapshot'], [1, 5]);
const LESSON = {
  weight: 2,
  arbitrary: fc
    .tuple(
      fc.constantFrom('own', 'own', 'own', 'power-cut', 'leader-dies', 'flipped-bit', 'first-election'),
      fc.nat(4),
      fc.constantFrom('close', 'close', 'quit'),
    )
    .map((chosen) => lesson(...chosen)),
};

/** Favors the faults that damage data, and the actions that reveal the damage. */
const FAULT_STEPS = fc.oneof(
  clicks(8, ['any']),
  clicks(3, ['link', 'partition', 'killLeader', 'wipe']),
  DAMAGE,
  LIE,
  CRASH,
  STALL,
  HEAL,
  TYPE,
  EXAMPLE,
  RISKY,
  TIMING,
  DISABLED,
  LESSON,
  WAITING,
  OUTSIDE,
  MEMBERS,
  { weight: 2, arbitrary: fc.constant(FORGET_TERM) },
  sequence(3, ISOLATION, ISOLATION, ISOLATION),
  sequence(1, MEMBERS, NETWORK, MEMBERS),
  sequence(1, DAMAGE, CRASH, HEAL, lines(1, ['repair'])),
  sequence(2, OUTSIDE, TYPE, HEAL),
  // The write waits for the first election with the new timing.
  sequence(3, SLUGGISH, TYPE, WAITING),
  sequence(3, NETWORK, RESTART),
  sequence(1, DAMAGE, LESSON),
  sequence(1, LIE, LESSON),
  sequence(2, DAMAGE, SNAPSHOT, CRASH),
  sequence(1, DAMAGE, TIMING),
  sequence(1, DAMAGE, RISKY),
  sequence(2, LIE, CRASH, HEAL),
  sequence(1, LIE, CRASH),
  sequence(1, DAMAGE, CRASH),
  sequence(2, STALL, TYPE),
  { weight: 2, arbitrary: fc.constantFrom(RELAUNCH, WAY_OUT) },
);

/** In step mode, nothing happens unless the user fires timeouts and delivers messages. */
const STEPPING_STEPS = fc.oneof(
  clicks(12, ['any']),
  lines(8, ['timeout n1', 'timeout n2', 'settle', 'settle', 'set x 1']),
  EXAMPLE,
  DISABLED,
);

/** Successive seeds begin with these steps, so that even a few plans reach each of their states. */
const OPENINGS: Step[][] = [
  [],
  [click('corrupt'), click('heal'), click('corrupt'), click('snapshot', 5), click('kill'), click('heal')],
  // One cut link leaves a quorum.
  [click('link')],
  [],
  [lesson('leader-dies', 2)],
  [],
  [],
];

interface Plan {
  seed: number;
  nodes: number;
  /** Whether the cluster has a history before the setup. */
  isUsed?: boolean;
  /** Whether an outage may end one round trip before a write that opens a session. This can hide a short verdict. */
  allowsSessionDelay?: boolean;
  /** The console lines that run before the steps. */
  setup: readonly string[];
  opening?: Step[];
  steps: Iterable<Step>;
}

/** Runs the steps, follows the way out and restarts all nodes. Returns the transcript, or throws it with a violation. */
export function runPlan({
  seed,
  nodes,
  isUsed = false,
  allowsSessionDelay = false,
  setup,
  opening = [],
  steps,
}: Plan): Promise<string[]> {
  return inVirtualTime(seed, async () => {
    const truth = new TruthRun(nodes, seed, isUsed, allowsSessionDelay);
    const { window } = truth;
    await truth.launch();
    if (isUsed) await truth.age(seed);
    await truth.setUp(setup);
    await fc.asyncModelRun(() => ({ model: window, real: truth }), [...opening, ...steps]);
    await truth.followWayOut();
    await truth.restartAll(seed % 2 === 0 ? 'launch' : 'powerCut');
    await window.close();
    return window.transcript;
  });
}

/** Returns the plans of one seed. Most have three nodes and no load, which costs the least time. */
export function plans(seed: number, mode: 'running' | 'step' | 'sandbox'): fc.Arbitrary<Plan> {
  const enter = {
    running: [],
    step: ['step on'],
    sandbox: ['sandbox', 'timeout n1', 'settle', 'set x 0', 'settle'],
  }[mode];
  return fc.record({
    seed: fc.constant(seed),
    nodes: fc.constantFrom(3, 3, 3, 3, 3, 5),
    // Odd and even seeds end differently, so both occur in each half.
    isUsed: fc.constant(seed % 4 < 2),
    allowsSessionDelay: fc.constant(true),
    opening: fc.constant(mode === 'running' ? (OPENINGS[seed % OPENINGS.length] ?? []) : []),
    setup: fc.constantFrom('load stop', 'load stop', 'load 5 --clients 1').map((load) => [load, ...enter]),
    steps: fc.commands([mode === 'running' ? FAULT_STEPS : STEPPING_STEPS], {
      maxCommands: { running: 8, step: 14, sandbox: 30 }[mode],
      size: 'max',
    }),
  });
}
