// A cluster of a user's Maelstrom nodes, with clients, faults and a recording.
import { join } from 'node:path';
import { Random } from '../../../../engine/platform/random.ts';
import type {
  HeldMessage,
  MessageChoice,
  NextMessage,
  OneMessage,
} from '../../../../engine/protocol/control/stepping.ts';
import { TAPE_VERSION, type TapeHeader, type TapeLine } from '../../../analysis/model/recording-line.ts';
import { wallClockMs } from '../../../cluster/local/wall-clock.ts';
import type { Interpretation } from '../inference/translate.ts';
import { Calls } from './calls.ts';
import { Clients } from './clients.ts';
import { Load } from './load.ts';
import type { Message } from './message.ts';
import { Network } from './network.ts';
import { NodeLog } from './node-log.ts';
import { NodeProcess } from './node-process.ts';
import { Recorder } from './recorder.ts';
import { rejectMessage } from './reject-message.ts';
import type {
  ClientRequest,
  ClientResult,
  ClusterOptions,
  Limits,
  Link,
  NameOf,
  NodeState,
  Notice,
  OperationCounts,
  Report,
} from './types.ts';

const LIMITS: Limits = { initTimeoutMs: 10_000, silenceMs: 5000, recordingBytes: 64 * 1024 * 1024 };
const CALL_TIMEOUT_MS = 5000;
/** Maelstrom's clients wait as long. */
const LOAD_TIMEOUT_MS = 1000;
const NOTICES_MAX = 100;

/** Methods throw an Error with a message for the user if a node or message does not exist or is in the wrong state. */
export class MaelstromCluster {
  readonly nodeIds: readonly number[];
  readonly nameOf: NameOf;
  readonly header: TapeHeader;
  readonly recordingPath: string;
  readonly directory: string;
  readonly #command: readonly string[];
  readonly #limits: Limits;
  readonly #random: Random;
  readonly #recorder: Recorder;
  readonly #calls: Calls;
  readonly #network: Network;
  readonly #clients: Clients;
  readonly #load: Load;
  readonly #logs = new Map<number, NodeLog>();
  readonly #nodes = new Map<number, NodeProcess>();
  readonly #notices: Notice[] = [];
  readonly #lineListeners: ((line: TapeLine) => void)[] = [];
  readonly #noticeListeners: ((notice: Notice) => void)[] = [];
  readonly #heldListeners: (() => void)[] = [];
  /** The inferred term and role of each running node. */
  readonly #roles = new Map<string, { term: number; role: string }>();
  #silentNodes: readonly number[] = [];
  #nextMessageId = 0;
  #hasStarted = false;
  #isClosed = false;

  /** Creates the recording. No process runs before `start`. */
  constructor({ command, nodes, firstNode = 1, directory, overrides, seed = 0, limits }: ClusterOptions) {
    this.nodeIds = Array.from({ length: nodes }, (_, at) => at + 1);
    this.nameOf = (nodeId) => `n${nodeId - 1 + firstNode}`;
    this.directory = directory;
    this.recordingPath = join(directory, 'lin-kv.tape.jsonl');
    this.header = {
      tape: TAPE_VERSION,
      title: 'Maelstrom lin-kv',
      source: 'quorumlab lab',
      nodes: this.nodeIds.map(this.nameOf),
      startedAt: Math.floor(wallClockMs()),
    };
    this.#command = command;
    this.#limits = { ...LIMITS, ...limits };
    this.#random = new Random(seed);
    const report = this.#report;
    this.#recorder = new Recorder({
      path: this.recordingPath,
      header: this.header,
      bytesMax: this.#limits.recordingBytes,
      overrides,
      report,
      onLine: (line) => this.#publish(line),
    });
    const { observe } = this.#recorder;
    this.#calls = new Calls(observe, report, this.nameOf);
    this.#clients = new Clients(observe, report);
    this.#network = new Network({
      nodeIds: this.nodeIds,
      nameOf: this.nameOf,
      random: this.#random.fork('loss').next,
      deliver: (packet) => this.#node(packet.to).send(packet, packet.isRequest),
      observe,
      report,
      onHeldChange: () => {
        for (const listener of this.#heldListeners) listener();
      },
    });
    this.#load = new Load(this.#random.fork('load'), async (request) =>
      this.call(request, { nodeId: this.#anyNode(), timeoutMs: LOAD_TIMEOUT_MS }),
    );
  }

  onLine(listener: (line: TapeLine) => void): void {
    this.#lineListeners.push(listener);
  }

  onNotice(listener: (notice: Notice) => void): void {
    this.#noticeListeners.push(listener);
  }

  onHeldChange(listener: () => void): void {
    this.#heldListeners.push(listener);
  }

  /** Resolves when every node has sent `init_ok`. Otherwise it closes the cluster and rejects with the cause. */
  async start(): Promise<void> {
    if (this.#isClosed) throw new Error('The cluster is closed.');
    try {
      await Promise.all(this.nodeIds.map((nodeId) => this.#launch(nodeId)));
    } catch (error) {
      await this.close();
      throw error;
    }
    this.#hasStarted = true;
  }

  /** Kills the nodes, completes the recording and the logs, and waits until the processes are gone. */
  async close(): Promise<void> {
    this.killNow();
    await Promise.all([...this.#nodes.values()].map(({ exited }) => exited));
  }

  /** The synchronous part of `close`. */
  killNow(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#silentNodes = this.nodeIds.filter((nodeId) => this.#nodes.get(nodeId)?.isSilent);
    this.#load.setRate(0);
    this.#network.close();
    this.#clients.close();
    this.#recorder.close();
    for (const node of this.#nodes.values()) node.kill();
    for (const log of this.#logs.values()) log.close();
  }

  get notices(): readonly Notice[] {
    return this.#notices;
  }

  get interpretation(): Interpretation {
    return this.#recorder.interpretation;
  }

  get counts(): OperationCounts {
    return { ...this.#clients.counts };
  }

  /** The running node that last acted as leader in the highest term. */
  get leader(): number | null {
    let found: { nodeId: number | null; term: number } = { nodeId: null, term: -1 };
    for (const nodeId of this.nodeIds) {
      const { role, term = 0 } = this.#roles.get(this.nameOf(nodeId)) ?? {};
      if (role === 'leader' && term > found.term) found = { nodeId, term };
    }
    return found.nodeId;
  }

  /** Whether every node has replied to its first `init`. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** The nodes that received requests but had stopped writing when the cluster was closed. */
  get silentNodes(): readonly number[] {
    return this.#silentNodes;
  }

  stateOf(nodeId: number): NodeState {
    this.#requireNodes([nodeId]);
    return this.#nodes.get(nodeId)?.state ?? 'starting';
  }

  /** The default node is the leader, or else any running node. The default timeout is 5 s. */
  async call(
    request: ClientRequest,
    { nodeId, timeoutMs = CALL_TIMEOUT_MS }: { nodeId?: number; timeoutMs?: number } = {},
  ): Promise<ClientResult> {
    const target = nodeId ?? this.leader ?? this.#anyNode();
    return this.#clients.call(request, this.nameOf(target), this.#node(target), timeoutMs);
  }

  /** Operations per second; 0 stops the load. */
  setLoad(rate: number): void {
    if (this.#isClosed) return;
    this.#note(rate > 0 ? `start the load at ${rate} operations per second` : 'stop the load');
    this.#load.setRate(rate);
  }

  kill(nodeId: number): void {
    const node = this.#nodeIn(nodeId, ['starting', 'up', 'paused'], 'is already down');
    this.#note(`kill ${this.nameOf(nodeId)}`);
    node.kill();
  }

  /** Starts a new incarnation, killing a running one first. Maelstrom nodes have no disk, so it is recorded as wiped. */
  async restart(nodeId: number): Promise<void> {
    const node = this.#node(nodeId);
    if (this.#isClosed) throw new Error('The cluster is not running.');
    this.#note(`restart ${this.nameOf(nodeId)} with an empty disk`);
    node.kill();
    this.#calls.nodeRestarted(nodeId);
    this.#recorder.observe({ kind: 'wipe', node: this.nameOf(nodeId) });
    await this.#launch(nodeId);
  }

  pause(nodeId: number): void {
    if (!this.#nodeIn(nodeId, ['up'], 'is not running').pause())
      throw new Error('This system cannot pause a process. Partition the node instead.');
    this.#note(`pause ${this.nameOf(nodeId)}`);
    this.#recorder.observe({ kind: 'pause', node: this.nameOf(nodeId) });
  }

  resume(nodeId: number): void {
    const node = this.#nodeIn(nodeId, ['paused'], 'is not paused');
    this.#recorder.observe({ kind: 'resume', node: this.nameOf(nodeId) });
    node.resume();
  }

  /** Replaces the current partition. Unlisted nodes form one more group. Clients can still reach every node. */
  partition(groups: readonly (readonly number[])[]): void {
    this.#requireNodes(groups.flat());
    this.#network.partition(groups);
  }

  /** Replaces the faults of these directed links. A link without faults is healed. */
  setLinks(links: readonly Link[]): void {
    this.#requireNodes(links.flatMap(({ from, to }) => [from, to]));
    this.#network.setLinks(links);
  }

  /** Removes the partition and all link faults. */
  heal(): void {
    this.#network.heal();
  }

  /** Messages that are already held stay held when this is turned off. */
  holdAll(isOn: boolean): void {
    this.#note(isOn ? 'hold all messages' : 'stop holding all messages');
    this.#network.isHoldingAll = isOn;
  }

  holdNext(from: number, to: number, type: NextMessage['type']): void {
    this.#requireNodes([from, to]);
    this.#network.holdNext({ from, to, type });
  }

  /** Each `holdNext` that has not caught a message yet. */
  get waitingHolds(): readonly NextMessage[] {
    return this.#network.waitingHolds;
  }

  cancelHolds(): void {
    this.#network.cancelHolds();
  }

  get held(): readonly HeldMessage[] {
    return this.#network.held;
  }

  deliver(choice: MessageChoice): HeldMessage[] {
    return this.#network.release(choice, 'deliver');
  }

  drop(choice: MessageChoice): HeldMessage[] {
    return this.#network.release(choice, 'drop');
  }

  /** Holds a copy of a held message. */
  duplicate(choice: OneMessage): [original: HeldMessage, copy: HeldMessage] {
    return this.#network.duplicate(choice);
  }

  #note(action: string): void {
    this.#recorder.observe({ kind: 'line', line: { action } });
  }

  async #launch(nodeId: number): Promise<void> {
    const name = this.nameOf(nodeId);
    const log =
      this.#logs.get(nodeId) ?? new NodeLog(name, join(this.directory, `${name}.log`), this.#report);
    this.#logs.set(nodeId, log);
    const node = new NodeProcess({
      name,
      names: this.header.nodes,
      command: this.#command,
      log,
      limits: this.#limits,
      report: this.#report,
      nextId: () => this.#nextMessageId++,
      onMessage: (message, text) => this.#route(nodeId, message, text),
      onEnd: (reason, problem) => {
        this.#calls.nodeEnded(nodeId);
        this.#recorder.observe({ kind: 'stop', node: name, reason });
        if (problem !== null) this.#report('stopped', problem);
      },
    });
    this.#nodes.set(nodeId, node);
    this.#recorder.observe({ kind: 'start', node: name });
    await node.ready;
  }

  #route(from: number, message: Message, text: string): void {
    const to = this.header.nodes.indexOf(message.dest) + 1;
    if (to > 0) this.#network.send(this.#calls.packetOf({ from, to, message, text }));
    else if (/^c\d+$/.test(message.dest)) this.#clients.receive(this.nameOf(from), message);
    else
      rejectMessage(
        message,
        { name: this.nameOf(from), node: this.#node(from) },
        this.header.nodes,
        this.#report,
      );
  }

  #publish(line: TapeLine): void {
    const { n, term, role, life } = line;
    if (n !== undefined && life === 'dead') this.#roles.delete(n);
    else if (n !== undefined && (term ?? role) !== undefined) {
      const known = this.#roles.get(n);
      this.#roles.set(n, { term: term ?? known?.term ?? 0, role: role ?? known?.role ?? 'follower' });
    }
    for (const listener of this.#lineListeners) listener(line);
  }

  readonly #report: Report = (kind, message) => {
    const canRepeat = kind === 'stopped' && this.#hasStarted;
    if (!canRepeat && this.#notices.some((notice) => notice.kind === kind)) return;
    const notice = { kind, message };
    if (this.#notices.length < NOTICES_MAX) this.#notices.push(notice);
    for (const listener of this.#noticeListeners) listener(notice);
  };

  #anyNode(): number {
    const running = this.nodeIds.filter((nodeId) => this.stateOf(nodeId) !== 'dead');
    if (running.length === 0) throw new Error('All nodes are down. Restart a node first.');
    return this.#random.pick(running);
  }

  #node(nodeId: number): NodeProcess {
    this.#requireNodes([nodeId]);
    const node = this.#nodes.get(nodeId);
    if (node === undefined) throw new Error('The cluster is not running.');
    return node;
  }

  #nodeIn(nodeId: number, states: readonly NodeState[], otherwise: string): NodeProcess {
    const node = this.#node(nodeId);
    if (!states.includes(node.state)) throw new Error(`${this.nameOf(nodeId)} ${otherwise}.`);
    return node;
  }

  #requireNodes(nodeIds: readonly number[]): void {
    const unknown = nodeIds.find((nodeId) => !this.nodeIds.includes(nodeId));
    if (unknown !== undefined)
      throw new Error(
        `${this.nameOf(unknown)} does not exist. The nodes are ${this.header.nodes.join(', ')}.`,
      );
  }
}
