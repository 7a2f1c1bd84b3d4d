// The window without React: it follows a backend, lists the enabled actions, and derives the texts. It does not
// report itself as visible, so the demo load stays paused. Plans use a lighter load.

import { sleep } from '../../../engine/client/timer.ts';
import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import type { WindowHost } from '../../../src/backend/backend.ts';
import type { PanelHost } from '../../../src/backend/cluster-backend.ts';
import { createSwitchableHost } from '../../../src/backend/switchable-backend.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { excerptOf } from '../../../src/playback/trim-recording.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import type { Action } from '../../../src/renderer/model/actions/action.ts';
import { allActions } from '../../../src/renderer/model/actions/cluster-actions.ts';
import { healthOf } from '../../../src/renderer/model/cluster/health.ts';
import type { ConsoleCommand } from '../../../src/shared/console/command.ts';
import { confirmationOf } from '../../../src/shared/console/confirmation.ts';
import { parseConsoleLine } from '../../../src/shared/console/grammar.ts';
import { type Refusal, refusalOf } from '../../../src/shared/console/refusal.ts';
import type { CallArgument, Confirmed, ConsoleReply } from '../../../src/shared/contract.ts';
// The backend loads this on first use, but a run in virtual time cannot wait for I/O.
import '../../../src/shared/lessons/parse-lesson.ts';
import { type Mode, modeOf } from '../../../src/shared/mode.ts';
import { wayOutOf } from '../../../src/shared/way-out.ts';
import { contentOf, incompleteTexts } from './texts.ts';

/** The shortest time between two clicks. */
const REACTION_MS = 300;
/** The user closes a lesson after this time. */
const LESSON_MS_MAX = 6000;
const REFUSAL_CODES = ['UNSUPPORTED', 'REPLAY', 'STEP_MODE', 'WRONG_STATE', 'TEST_RUNNING'];

export function commandOf(line: string): ConsoleCommand {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok || parsed.command === null) throw new Error(`"${line}" is not a command.`);
  return parsed.command;
}

export class HeadlessWindow {
  /** The steps so far, each with its time and its reply. */
  readonly transcript: string[] = [];
  /** When the user last confirmed a warning. */
  warnedAt = -Infinity;
  view!: ClusterView;
  readonly #listeners = new Set<(view: ClusterView) => void>();
  #host!: WindowHost;

  get mode(): Mode {
    return modeOf(this.#host.info, this.view);
  }

  async open(own: PanelHost): Promise<void> {
    const host = createSwitchableHost({
      own,
      attach: () => Promise.reject(new Error('No cluster to attach to.')),
    });
    const load = async (): Promise<void> => {
      this.view = await host.call('cluster:view', undefined);
    };
    this.#host = host;
    await load();
    host.onSwitched?.(load);
    host.onBatch((batch) => {
      if (host !== this.#host) return;
      this.view = reduceBatch(this.view, batch);
      for (const listener of this.#listeners) listener(this.view);
    });
    await own.started;
    this.#record('launch');
  }

  close(): Promise<void> {
    return this.#host.close();
  }

  /** Passes each view that the window would draw to `listener`, until the returned function is called. */
  onView(listener: (view: ClusterView) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns the backend's recording from `from` until now. */
  async playback(from: number): Promise<Playback> {
    const texts = await excerptOf((at) => this.#host.call('tape:chunk', { at }), { from, to: wallClockMs() });
    return new Playback(readTape(texts.join('')));
  }

  /** Returns the enabled actions of the menus, the palette and the strip. */
  enabledActions(): Action[] {
    const { mode, view } = this;
    return [
      ...allActions(mode, view).filter(({ obstacle }) => obstacle === undefined),
      ...wayOutOf(view).filter(({ command }) => refusalOf(command, mode, view) === null),
    ];
  }

  /** Performs an enabled action, and checks property 1. */
  async click({ label, command }: Action): Promise<void> {
    const refusal = this.#refusalOf(command);
    this.assert(1, refusal === null, `"${label}" is offered but disabled: ${refusal?.reason}`);
    const faulty = this.view.nodes.filter(({ disk }) => disk.length > 0).map(({ process }) => process.nodeId);
    const offeredRepair = this.#offersRepair();
    const reply = await this.#send(command, (answer) => this.#host.call('command', { command, ...answer }));
    const text = this.#record(`${label} ${JSON.stringify(command)}`, reply);
    await sleep(REACTION_MS);
    // Only a start reveals the damage of a node that is down. Heal all then reports it, and the window must offer Repair.
    const revealsDamage = command.type === 'heal' && !offeredRepair && this.#offersRepair();
    // An accepted command can trigger an injected disk error, which ends the node that performs it.
    const triggersFault = this.view.nodes.some(
      ({ process }) => faulty.includes(process.nodeId) && process.exit?.code === 74,
    );
    // An injected disk fault can also fail a snapshot, or keep a membership change from committing.
    const reportsFault = faulty.length > 0 && /\(injected\)|the outcome is unknown/.test(text);
    // Over a lossy link, the leader can reject a membership change, or lose its leadership before the commit.
    const isLossy = this.view.nodes.some(({ links }) => links.some(({ effect }) => effect.kind === 'loss'));
    const reportsLossyLink = isLossy && /\[M8\]|the outcome is unknown/.test(text);
    this.assert(
      1,
      reply.ok || revealsDamage || triggersFault || reportsFault || reportsLossyLink,
      `${command.type} is enabled but failed with ${reply.code}: ${text}`,
    );
  }

  /** Runs a console line, checks property 1, and returns whether the line succeeded. */
  async type(line: string): Promise<boolean> {
    const isDone = await this.execute(line);
    await sleep(REACTION_MS);
    return isDone;
  }

  /** Like `type`, but returns as soon as the reply arrives. */
  async execute(line: string): Promise<boolean> {
    const command = commandOf(line);
    const refusal = this.#refusalOf(command);
    const reply = await this.#send(command, (answer) =>
      this.#host.call('console:execute', { line, ...answer }),
    );
    this.#record(line, reply);
    this.#checkRefusal(line, refusal, reply);
    return reply.ok;
  }

  /** Sends every disabled action, and those of `lines` that the command table refuses. Checks property 1. */
  async sendRefused(lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const refusal = this.#refusalOf(commandOf(line));
      if (refusal) this.#checkRefusal(line, refusal, await this.#host.call('console:execute', { line }));
    }
    for (const { label, command } of allActions(this.mode, this.view)) {
      const refusal = this.#refusalOf(command);
      // Without a leader, "Isolate the leader" has no valid command.
      if (refusal === null || (command.type === 'partition' && command.groups.flat().length === 0)) continue;
      this.#checkRefusal(label, refusal, await this.#host.call('command', { command }));
    }
  }

  /** Starts a lesson, and continues or answers at up to `stops` of its stops. */
  async startLesson(request: CallArgument<'lesson:start'>, stops: number): Promise<void> {
    await this.#host.call('lesson:start', request);
    // The user asks to run a file on their own cluster, which is rejected if that cluster has a fault.
    if ('text' in request) await this.#host.call('lesson:restart', { onOwnCluster: true }).catch(() => {});
    this.#record(`start the lesson ${JSON.stringify(request)}`);
    const deadline = wallClockMs() + LESSON_MS_MAX;
    for (let passed = 0; passed < stops && wallClockMs() < deadline; ) {
      await sleep(REACTION_MS);
      const { waitsFor, ended } = this.view.lesson ?? {};
      if (ended) break;
      if (!waitsFor) continue;
      await this.#host.call('lesson:next', waitsFor === 'answer' ? { choice: 1 } : {});
      passed++;
    }
    await sleep(REACTION_MS);
    this.checkTexts();
  }

  async closeLesson(): Promise<void> {
    await this.#host.call('lesson:stop', undefined);
    await sleep(REACTION_MS);
    this.#record('close the lesson');
  }

  /** Property 6. */
  checkTexts(): void {
    const texts = incompleteTexts(contentOf(this.mode, this.view));
    this.assert(6, texts.length === 0, `incomplete text: ${JSON.stringify(texts)}`);
  }

  assert(property: number, holds: boolean, violation: string): void {
    if (holds) return;
    this.#record(`Strip: ${JSON.stringify(stripOf(this.view))}`);
    throw new Error([`property ${property}: ${violation}`, ...this.transcript].join('\n'));
  }

  #checkRefusal(name: string, refusal: Refusal | null, { code = 'OK', lines }: ConsoleReply): void {
    const text = lines[0]?.text;
    const agrees = refusal === null ? !REFUSAL_CODES.includes(code) : text === refusal.reason;
    this.assert(
      1,
      agrees,
      `"${name}" got ${code}: ${text}, but the table says: ${refusal?.reason ?? 'accept'}`,
    );
  }

  /** The backend accepts a move without messages, which changes nothing, although its button is disabled. */
  #refusalOf(command: ConsoleCommand): Refusal | null {
    const refusal = refusalOf(command, this.mode, this.view);
    return refusal?.code === 'NOTHING_HELD' ? null : refusal;
  }

  /** Sends a command, checks that the backend asks what the control asks, and confirms the warning. */
  async #send(
    command: ConsoleCommand,
    call: (answer: Confirmed) => Promise<ConsoleReply>,
  ): Promise<ConsoleReply> {
    const expected = this.#refusalOf(command) ? undefined : confirmationOf(command, this.view)?.title;
    const reply = await call({});
    const asked = reply.warning?.title;
    this.assert(1, asked === expected, `${command.type} asked "${asked}" instead of "${expected}"`);
    if (asked === undefined) return reply;
    this.warnedAt = wallClockMs();
    this.#record('confirm the warning');
    return call({ confirmed: true, shownWarning: reply.warning });
  }

  #offersRepair(): boolean {
    return wayOutOf(this.view).some(({ command }) => command.type === 'repair');
  }

  #record(step: string, reply?: ConsoleReply): string {
    const text = reply?.lines.map((line) => line.text).join(' ') ?? '';
    this.transcript.push(`${performance.now()} ms [${healthOf(this.view).words}] ${step} ${text}`);
    return text;
  }
}
