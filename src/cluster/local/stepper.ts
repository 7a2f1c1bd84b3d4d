// Step mode of a local cluster: holds the nodes' messages in this process, and delivers them and fires timers on command.
// Commands run one after the other, and only one node works at a time, so the same commands hold the same messages under
// the same IDs.
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type {
  CapturedMessage,
  Explanation,
  StepRequest,
} from '../../../engine/protocol/control/step-request.ts';
import {
  type HeldMessage,
  type MessageChoice,
  SETTLE_ROUNDS_MAX,
  type StepOutcome,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isResponsive, isSuspended } from '../../analysis/model/process-state.ts';
import { type Held, HeldMessages } from './held-messages.ts';
import type { LocalCluster } from './local-cluster.ts';
import type { ManagedNode } from './managed-node.ts';

const FULL = 'Too many messages are held. Deliver or drop some';

/** The owner must pass `nodeSettings` to each node that starts, and call `hold` and `processChanged`. */
export interface StepperOptions {
  cluster(): Pick<LocalCluster, 'nodes' | 'node'>;
  /** Whether the nodes start in step mode. */
  isOn: boolean;
  /** Why this cluster cannot enter step mode now, as a sentence; null when it can. */
  refusal(): string | null;
  onRemark(text: string): void;
}

/** An invalid command rejects with a sentence for the user and changes nothing. */
export class Stepper {
  readonly #options: StepperOptions;
  readonly #held = new HeldMessages();
  readonly #listeners = new Set<() => void>();
  /** The nodes whose current process has become ready. */
  readonly #up = new Set<NodeId>();
  #isOn: boolean;
  /** A node that was starting when the mode changed must be told the mode. */
  #wasEverOn: boolean;
  #isOverflowing = false;
  #isBusy = false;
  #hasChanged = false;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: StepperOptions) {
    this.#options = options;
    this.#isOn = options.isOn;
    this.#wasEverOn = options.isOn;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Oldest first. */
  get held(): readonly HeldMessage[] {
    return this.#held.all.map(({ message }) => message);
  }

  /** The listener is called when `isOn` or `held` has changed, at most once per command. Returns a function that removes it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** May be called before the nodes start. Does nothing in step mode. */
  enter(): Promise<void> {
    return this.#run(async () => {
      if (this.#isOn) return;
      const refusal = this.#options.refusal();
      if (refusal !== null) throw new Error(refusal);
      this.#isOn = true;
      this.#wasEverOn = true;
      this.#changed();
      await this.#askAll(() => ({ kind: 'enter' }));
    });
  }

  /** Releases the held messages. Does nothing outside step mode. */
  leave(): Promise<void> {
    return this.#run(async () => {
      if (!this.#isOn) return;
      const released = this.#held.all.filter(({ message }) => !this.#isCut(message));
      this.#isOn = false;
      this.clear();
      await this.#askAll(({ nodeId }) => ({
        kind: 'leave',
        frames: released.filter(({ message }) => message.to === nodeId).map(({ frame }) => frame),
      }));
    });
  }

  /** A message to a dead node or over a cut link is lost. With `all`, messages to a paused node stay held. */
  deliver(choice: MessageChoice): Promise<StepOutcome[]> {
    return this.#command(() => {
      const chosen = this.#held.choose(choice);
      const receiver = choice === 'all' ? undefined : this.#find(chosen[0]?.message.to ?? 0);
      if (receiver?.alive) receiver.mustAnswer();
      return this.#deliverEach(chosen);
    });
  }

  drop(choice: MessageChoice): Promise<void> {
    return this.#command(async () => {
      for (const held of this.#held.choose(choice)) this.#held.remove(held);
      this.#changed();
    });
  }

  duplicate(id: number): Promise<void> {
    return this.#command(async () => {
      for (const { message, frame } of this.#held.choose({ id })) {
        if (!this.#held.add({ ...message, frame })) throw new Error(`${FULL} first.`);
      }
      this.#changed();
    });
  }

  /** Delivers in rounds until nothing more can be delivered. `afterRound` gets the outcomes so far. */
  settle(
    afterRound?: (outcomes: readonly StepOutcome[], round: number) => Promise<void>,
    deliveriesMax = Infinity,
  ): Promise<StepOutcome[]> {
    return this.#command(async () => {
      const outcomes: StepOutcome[] = [];
      let round = 0;
      for (; round < SETTLE_ROUNDS_MAX && outcomes.length < deliveriesMax; round++) {
        const delivered = await this.#deliverEach(this.#held.all);
        if (delivered.length === 0) return outcomes;
        outcomes.push(...delivered);
        await afterRound?.(outcomes, round);
      }
      this.#options.onRemark(`Stopped delivering after ${round} rounds`);
      return outcomes;
    });
  }

  timeout(nodeId: NodeId): Promise<StepOutcome[]> {
    return this.#command(async () => {
      const node = this.#options.cluster().node(nodeId);
      node.mustAnswer();
      return [{ nodeId, message: null, ...(await this.#explained(node, { kind: 'timeout' })) }];
    });
  }

  /**
   * Resolves when earlier commands, starts and exits are dealt with, and every running node is idle, has synced its log, has
   * its outgoing messages held and has reported its status. A client request that no node has read yet is not waited for.
   */
  quiesce(): Promise<void> {
    return this.#run(async () => {
      if (this.#isOn) await this.#askAll(() => ({ kind: 'quiesce' }));
    });
  }

  /** Discards the held messages, and starts the IDs at 1 again. */
  clear(): void {
    this.#held.clear();
    this.#changed();
  }

  get nodeSettings(): { stepping?: true } {
    return this.#isOn ? { stepping: true } : {};
  }

  /** Messages that a node hands over just after step mode has ended are lost, which Raft tolerates. */
  hold(messages: readonly CapturedMessage[]): void {
    if (!this.#isOn) return;
    for (const message of messages) {
      const isHeld = this.#held.add(message);
      if (!isHeld && !this.#isOverflowing)
        this.#options.onRemark(`${FULL}; until then, new messages are lost`);
      this.#isOverflowing = !isHeld;
    }
    this.#changed();
  }

  processChanged({ nodeId, state }: ProcessView): void {
    if (state === 'running' && !this.#up.has(nodeId)) {
      this.#up.add(nodeId);
      if (this.#wasEverOn) this.#inBackground(() => this.#started(nodeId));
    } else if ((state === 'stopped' || state === 'crashed') && this.#up.delete(nodeId) && this.#isOn) {
      this.#inBackground(() => this.#exited(nodeId));
    }
  }

  async #started(nodeId: NodeId): Promise<void> {
    const node = this.#find(nodeId);
    if (node === undefined) return;
    await this.#ask(node, this.#isOn ? { kind: 'enter' } : { kind: 'leave', frames: [] });
    for (const peer of this.#nodes) {
      if (!this.#isOn || !isRunning(node) || peer === node || !isRunning(peer)) continue;
      await this.#ask(peer, { kind: 'connected', peer: nodeId });
      await this.#ask(node, { kind: 'connected', peer: peer.nodeId });
    }
  }

  async #exited(peer: NodeId): Promise<void> {
    for (const node of this.#nodes) {
      if (node.nodeId !== peer) await this.#ask(node, { kind: 'disconnected', peer });
    }
  }

  async #deliverEach(chosen: readonly Held[]): Promise<StepOutcome[]> {
    const outcomes: StepOutcome[] = [];
    for (const held of chosen) {
      const { message } = held;
      const receiver = this.#find(message.to);
      const process = receiver?.view;
      if ((process && isSuspended({ process })) || process?.state === 'starting' || !this.#held.remove(held))
        continue;
      this.#changed();
      outcomes.push({ nodeId: message.to, message, ...(await this.#deliverOne(held)) });
    }
    return outcomes;
  }

  async #deliverOne({ message, frame }: Held): Promise<Explanation> {
    const { from, to, type } = message;
    const node = this.#find(to);
    const lost = (why: string): Explanation => ({
      text: `The ${type} was lost, because ${why}.`,
      rule: null,
      effect: { kind: 'lost' },
    });
    if (node === undefined || !isRunning(node)) return lost(`n${to} is not running`);
    if (this.#isCut(message)) return lost(`the link from n${from} to n${to} is cut`);
    return this.#explained(node, { kind: 'deliver', frame });
  }

  async #explained(node: ManagedNode, request: StepRequest): Promise<Explanation> {
    const explanation = await this.#ask(node, request);
    return explanation ?? { text: `${node.name} exited before it finished the step.`, rule: null };
  }

  /** Delays and random loss do not apply in step mode: the user decides both. */
  #isCut({ from, to }: HeldMessage): boolean {
    const cuts = (nodeId: NodeId, other: NodeId, way: 'inbound' | 'outbound') =>
      this.#find(nodeId)?.faults.links.some(
        ({ peer, direction, effect }) =>
          peer === other && effect.kind === 'cut' && (direction === 'both' || direction === way),
      ) ?? false;
    return cuts(from, to, 'outbound') || cuts(to, from, 'inbound');
  }

  async #askAll(request: (node: ManagedNode) => StepRequest): Promise<void> {
    await Promise.all(this.#nodes.map((node) => this.#ask(node, request(node))));
  }

  /** Returns null if the node is not running or exits before it replies. A paused node executes the request on resume. */
  async #ask(node: ManagedNode, request: StepRequest): Promise<Explanation | null> {
    if (isSuspended({ process: node.view }) && request.kind !== 'quiesce')
      node.step(request).catch(() => undefined);
    if (!isRunning(node)) return null;
    return node.step(request).catch((error: unknown) => {
      if (isRunning(node)) throw error;
      return null;
    });
  }

  get #nodes(): readonly ManagedNode[] {
    return this.#options.cluster().nodes;
  }

  #find(nodeId: NodeId): ManagedNode | undefined {
    return this.#nodes.find((node) => node.nodeId === nodeId);
  }

  #command<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#run(() => {
      if (!this.#isOn) throw new Error('The cluster is not in step mode. Run "step on" first.');
      return task();
    });
  }

  #inBackground(task: () => Promise<void>): void {
    this.#run(task).catch((error: Error) => this.#options.onRemark(error.message));
  }

  #run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(async () => {
      this.#isBusy = true;
      try {
        return await task();
      } finally {
        this.#isBusy = false;
        if (this.#hasChanged) this.#changed();
      }
    });
    this.#queue = result.catch(() => undefined);
    return result;
  }

  #changed(): void {
    this.#hasChanged = this.#isBusy;
    if (!this.#isBusy) for (const listener of this.#listeners) listener();
  }
}

/** An unresponsive node is treated as a paused one, so that no command waits for it. */
function isRunning(node: ManagedNode): boolean {
  return isResponsive({ process: node.view }) && !node.ending;
}
