// Executes the commands of step mode and the sandbox, and keeps `step` in the cluster view current.

import type { Timer } from '../../../engine/client/timer.ts';
import { decisionText } from '../../../engine/protocol/control/decision-text.ts';
import {
  type EditableRule,
  hasSwitch,
  type RuleEdits,
  SAFETY_RULES,
  type SandboxRule,
  type SandboxRules,
  type StepCommand,
  type StepOutcome,
  type StepView,
} from '../../../engine/protocol/control/stepping.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { BypassedRules } from '../../cluster/local/cluster-host.ts';
import { editWarnings } from '../../sandbox/rule-language/compile-rule.ts';
import { RULE_DEFINITIONS } from '../../sandbox/rule-language/editable-rules.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import type { LiveJudge } from '../recorder/live-checker.ts';
import type { Recorder } from '../recorder/recorder.ts';
import { attributeViolation } from './allowed-by.ts';
import { findDifferingEntries } from './differing-entries.ts';
import { executeOnMessages, type StepResult, summarized } from './message-commands.ts';
import type { PendingRequests } from './pending-requests.ts';
import type { SandboxMoves } from './sandbox-moves.ts';
import { actionBetween } from './step-action.ts';
import { StepLogs } from './step-logs.ts';

/** Changes that no command has caused are shown after this delay, so that a burst becomes one update. */
const PUBLISH_DELAY_MS = 30;
const LEFT_STEP_MODE = 'Step mode is off: the held messages were released';

/** The later rounds of a `settle` are shown together. */
const SHOWN_ROUNDS_MAX = 40;

const MESSAGE_COMMANDS: readonly StepCommand['type'][] = [
  'deliver',
  'settle',
  'timeout',
  'drop',
  'duplicate',
];

type NodeStep = Exclude<StepCommand, { type: 'hold' }>;

export interface StepModeOptions {
  isSandbox: boolean;
  /** The rules of a sandbox at its start and after a reset. */
  initialRules: SandboxRules;
  bypassedRules: BypassedRules;
  supervisor: Supervisor;
  recorder: Recorder;
  judge: LiveJudge;
  requests: PendingRequests;
  /** Null outside a sandbox. */
  moves: SandboxMoves | null;
  /** Throws if work is in progress that cannot continue in step mode. */
  mustBeIdle: () => void;
  /** Stops or resumes every client that sends requests in the background. */
  setClientsPaused: (isPaused: boolean) => void;
  /** Deletes all data and starts a new cluster. */
  reset: () => Promise<unknown>;
}

export class StepMode {
  /** True during `sandbox reset`, which does not end a running lesson as other resets do. */
  isResettingSandbox = false;
  readonly #options: StepModeOptions;
  #queue: Promise<unknown> = Promise.resolve();
  #outcomes: readonly StepOutcome[] = [];
  /** What the step view says about the latest move, apart from its outcomes. */
  #latest: Pick<StepView, 'action' | 'hasNewViolation'> = {};
  #isMoving = false;
  #hasGivenLogs = false;
  readonly #logs: StepLogs;
  #rules: SandboxRules;
  #edits: RuleEdits = {};
  /** The rules that have been off or edited since the last reset. */
  readonly #changedRules = new Set<SandboxRule>();
  #violations: StepView['violations'] = [];
  #published: StepView | null = null;
  #areClientsPaused = false;
  #commandsRunning = 0;
  #timer: Timer | null = null;
  #isClosed = false;

  constructor(options: StepModeOptions) {
    this.#options = options;
    this.#rules = options.initialRules;
    this.#logs = new StepLogs(options.supervisor);
    options.supervisor.stepper.onChange(() => this.publishSoon());
    this.publish();
  }

  get isOn(): boolean {
    return this.#options.isSandbox || this.#options.supervisor.stepper.isOn;
  }

  /** Null outside a sandbox. */
  get moves(): SandboxMoves | null {
    return this.#options.moves;
  }

  /** Returns the current state. Throws outside step mode. */
  view(): StepView {
    this.#mustBeOn();
    const { supervisor, recorder, requests, isSandbox, moves } = this.#options;
    const { finished } = requests;
    return {
      held: [...supervisor.stepper.held],
      outcomes: this.#outcomes,
      ...this.#latest,
      ...(this.#isMoving && { isMoving: true }),
      ...(isSandbox && { logs: this.#logs.view(recorder.view().nodes) }),
      ...(this.#hasGivenLogs && { hasGivenLogs: true }),
      pending: requests.lines,
      requests: requests.recent,
      ...(finished.length > 0 && { finished }),
      ...(moves !== null && { moves: moves.view() }),
      rules: isSandbox ? this.#rules : null,
      ...(Object.keys(this.#edits).length > 0 && { edits: this.#edits }),
      violations: this.#violations,
    };
  }

  rules(): SandboxRules {
    return this.#rules;
  }

  /** Rejects if the command is invalid. Nothing has changed in that case. */
  perform(command: NodeStep): Promise<StepResult> {
    const work = async (): Promise<StepResult> => {
      if (
        this.isOn &&
        (command.type === 'deliver' || command.type === 'settle' || command.type === 'timeout')
      ) {
        this.#isMoving = true;
        if (!this.moves?.isReplaying) this.publish();
      }
      const result = await this.#execute(command);
      if (result.outcomes.length > 0) this.#setOutcomes(result.outcomes);
      return result;
    };
    return this.inTurn(work, this.#options.isSandbox && MESSAGE_COMMANDS.includes(command.type));
  }

  /** Runs `work` like `settled`, after the commands that were given before it. */
  inTurn<Result>(work: () => Promise<Result>, isReported = false): Promise<Result> {
    // A sandbox has already queued the whole move.
    if (this.moves !== null) return this.settled(work, isReported);
    const result = this.#queue.then(() => this.settled(work, isReported));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  /**
   * Runs `work` immediately. In step mode, it then waits until the nodes are idle, and the view shows their state and
   * the findings of the checkers. `isReported`: every node that `work` involves reports its own state.
   */
  async settled<Result>(work: () => Result | Promise<Result>, isReported = false): Promise<Result> {
    const { supervisor, recorder, requests } = this.#options;
    this.#commandsRunning += 1;
    try {
      const [before, outcomes, pendingCount] = [recorder.view(), this.#outcomes, requests.lines.length];
      const { sent } = requests;
      const isCalm = isReported && !this.#hasDiskFault();
      const running = this.#countRunning();
      const result = await work();
      if (this.isOn && !this.#isClosed) {
        await requests.flush();
        // Asking every node for its state would take most of the time of a replay.
        if (!isCalm || requests.sent !== sent || this.#countRunning() !== running) {
          await supervisor.stepper.quiesce();
          await requests.flush();
        }
        if (this.#wasUnsafe()) await this.#compareLogs();
        await this.#readLogs();
        const action =
          outcomes === this.#outcomes
            ? actionBetween(before, recorder.view(), requests.lines[pendingCount])
            : null;
        if (action !== null) this.#latest = { action };
      }
      return result;
    } finally {
      this.#commandsRunning -= 1;
      if (this.#commandsRunning === 0) this.#isMoving = false;
      this.publish();
    }
  }

  /** Removes all faults. Outside a sandbox, this also ends step mode. */
  heal(repair = false): Promise<void> {
    const { supervisor, isSandbox } = this.#options;
    return this.settled(async () => {
      supervisor.mustNotReset();
      // Leaving step mode needs a reply from every running node.
      for (const { nodeId, silentSince } of supervisor.processes())
        if (silentSince !== undefined) supervisor.resume(nodeId);
      // The supervisor leaves step mode as part of the action, so a fault that is given meanwhile is a later one.
      if (this.isOn && !isSandbox) this.#noted(LEFT_STEP_MODE);
      await supervisor.heal({ repair });
    });
  }

  /** Runs a reset of the nodes. Outside a sandbox, the new cluster is not in step mode. */
  duringReset<Result>(reset: () => Promise<Result>): Promise<Result> {
    return this.settled(async () => {
      if (this.isOn && !this.#options.isSandbox) await this.#leave();
      return reset();
    });
  }

  /** Call this during a reset, while no node is running. */
  forget(): void {
    this.#options.requests.cancelAll();
    this.#outcomes = [];
    this.#latest = {};
    this.#logs.clear();
    this.#hasGivenLogs = false;
    this.#violations = [];
    this.#changedRules.clear();
    this.#edits = {};
    this.#rules = this.#options.initialRules;
    if (this.#options.isSandbox) void this.#options.supervisor.setRules(this.#rules).catch(console.error);
  }

  /** Discards the messages and requests that built given logs, and starts their IDs at 1 again. */
  beginFromLogs(action: string): void {
    this.#options.supervisor.stepper.clear();
    this.#options.requests.cancelAll();
    this.#latest = { action: `${this.#noted(action)}.` };
    this.#hasGivenLogs = true;
  }

  close(): void {
    this.#isClosed = true;
    this.moves?.replay.close();
    clearTimeout(this.#timer ?? undefined);
    this.#options.requests.cancelAll();
  }

  publishSoon(): void {
    if (this.#isClosed || this.#commandsRunning > 0) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      this.publishUnlessBusy();
    }, PUBLISH_DELAY_MS);
  }

  /** A command in progress publishes when it ends. */
  publishUnlessBusy(): void {
    if (this.#commandsRunning === 0) this.publish();
  }

  async #execute(command: NodeStep): Promise<StepResult> {
    const { supervisor } = this.#options;
    supervisor.mustNotReset();
    if (command.type === 'step') return summarized(command.isOn ? await this.#enter() : await this.#leave());
    if (command.type === 'rule') return summarized(await this.#setRule(command));
    if (command.type === 'sandboxReset') return summarized(await this.#resetSandbox());
    this.#mustBeOn();
    return executeOnMessages(command, {
      stepper: supervisor.stepper,
      hasEdits: Object.keys(this.#edits).length > 0,
      afterRound: (outcomes, round) => this.#showRound(outcomes, round),
      noted: (text) => this.#noted(text),
    });
  }

  /** A replay reads the logs at the same points, so that it reaches the same state. */
  async #showRound(outcomes: readonly StepOutcome[], round: number): Promise<void> {
    await this.#readLogs();
    if (round >= SHOWN_ROUNDS_MAX || this.moves?.isReplaying) return;
    this.#setOutcomes([...outcomes]);
    this.publish();
  }

  /** A command's outcomes grow round by round. Its first outcome begins a new move. */
  #setOutcomes(outcomes: readonly StepOutcome[]): void {
    if (outcomes[0] !== this.#outcomes[0]) this.#latest = {};
    this.#outcomes = outcomes;
  }

  async #readLogs(): Promise<void> {
    const { isSandbox, recorder } = this.#options;
    if (isSandbox) await this.#logs.refresh(recorder.view().nodes, this.#wasUnsafe());
  }

  #wasUnsafe(): boolean {
    return SAFETY_RULES.some((rule) => this.#changedRules.has(rule));
  }

  /** A faulty disk can finish work in the background. */
  #hasDiskFault(): boolean {
    return this.#options.recorder.view().nodes.some(({ disk }) => disk.length > 0);
  }

  #countRunning(): number {
    return this.#options.supervisor.processes().filter(({ state }) => state === 'running').length;
  }

  async #compareLogs(): Promise<void> {
    const { recorder, supervisor, judge } = this.#options;
    recorder.flush();
    for (const finding of await findDifferingEntries(recorder.view(), supervisor)) judge.reportOnce(finding);
  }

  /** A lost entry already explains the assertions that it causes. */
  #reportAssertion(): void {
    const { judge, isSandbox } = this.#options;
    const failed = this.#outcomes.find(({ assertion }) => assertion !== undefined);
    if (
      !isSandbox ||
      failed === undefined ||
      judge.findings.some(({ rule }) => rule === 'committedEntryLost')
    )
      return;
    const sentences = [
      ...(failed.decisions ?? []).map(decisionText),
      `On n${failed.nodeId}, ${failed.assertion}`,
    ];
    judge.reportOnce({ rule: 'impossibleState', message: sentences.join(' ') });
  }

  async #enter(): Promise<string> {
    const { supervisor, mustBeIdle } = this.#options;
    if (this.isOn) return 'Step mode is already on';
    const [unmanaged] = supervisor.outsiders;
    if (unmanaged !== undefined)
      throw new Error(`Step mode must control every node, but n${unmanaged} was started elsewhere.`);
    mustBeIdle();
    this.#setClientsPaused(true);
    await supervisor.stepper.enter();
    return this.#noted('Step mode is on: Raft time is stopped, and messages between nodes are held');
  }

  async #leave(): Promise<string> {
    if (!this.isOn) return 'Step mode is already off';
    const summary = this.#noted(LEFT_STEP_MODE);
    await this.#options.supervisor.stepper.leave();
    return summary;
  }

  async #setRule({ rule, isOn, expression }: Extract<StepCommand, { type: 'rule' }>): Promise<string> {
    const rules = hasSwitch(rule) ? { ...this.rules(), [rule]: isOn } : this.rules();
    const edits = Object.fromEntries(Object.entries(this.#edits).filter(([name]) => name !== rule));
    if (expression !== undefined) edits[rule] = expression;
    await this.#options.supervisor.setRules(rules, edits);
    const discarded = rule in this.#edits ? ', and its edit was discarded' : '';
    [this.#rules, this.#edits] = [rules, edits];
    if (!isOn || expression !== undefined) this.#changedRules.add(rule);
    if (expression !== undefined) {
      const warnings = editWarnings({ [rule]: expression }).map((warning) => `. ${warning.slice(0, -1)}`);
      const { prompt } = RULE_DEFINITIONS[rule as EditableRule];
      return this.#noted(
        `The rule ${rule} is edited. ${prompt} ${JSON.stringify(expression)}${warnings.join('')}`,
      );
    }
    return this.#noted(`The rule ${rule} is ${isOn ? 'on' : 'off'}${discarded}`);
  }

  async #resetSandbox(): Promise<string> {
    this.isResettingSandbox = true;
    await this.#options.reset().finally(() => {
      this.isResettingSandbox = false;
    });
    return 'The sandbox was reset: every node is a follower in term 0, with an empty log and the default rules';
  }

  #mustBeOn(): void {
    if (!this.isOn) throw new Error('Step mode is off. Run "step on" first, or "sandbox" to open a sandbox.');
  }

  /** Adds the text to the event log and returns it. */
  #noted(text: string): string {
    this.#options.recorder.notice(text, null);
    return text;
  }

  #setClientsPaused(isPaused: boolean): void {
    if (isPaused === this.#areClientsPaused) return;
    this.#areClientsPaused = isPaused;
    this.#options.setClientsPaused(isPaused);
  }

  /** Updates `step` in the view now. */
  publish(): void {
    if (this.#isClosed) return;
    const { recorder, judge } = this.#options;
    if (this.isOn || this.#commandsRunning === 0) this.#setClientsPaused(this.isOn);
    if (this.isOn) {
      // The checkers read the nodes' reports when the recorder flushes them.
      recorder.flush();
      judge.flush();
      this.#reportAssertion();
      const found = judge.findings
        .slice(this.#violations.length)
        .map((finding) => ({ ...finding, ...attributeViolation(finding.rule, this.#options.bypassedRules) }));
      this.#violations = [...this.#violations, ...found];
      if (found.length > 0) this.#latest = { ...this.#latest, hasNewViolation: true };
    } else [this.#outcomes, this.#latest] = [[], {}];
    if (this.moves?.isReplaying) return;
    const step = this.isOn ? this.view() : null;
    if (sameJson(step, this.#published)) return;
    this.#published = step;
    recorder.add({ type: 'step', step });
    recorder.flush();
  }
}
