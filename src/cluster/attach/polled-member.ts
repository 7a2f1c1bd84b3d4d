// One member that somebody else has started, as far as it can be known by asking it twice a second.

import type { Timer } from '../../../engine/client/timer.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { failuresOf } from './attach-error.ts';
import { changesBetween } from './changes-between.ts';
import type { MemberSource } from './member-source.ts';

const ASK_INTERVAL_MS = 500;
/** One that is silent is asked less and less often, down to this. */
const SILENT_INTERVAL_MS_MAX = 4_000;

export interface MemberListener {
  /** Comes before all else of an answer. The id is another one when the cluster was made anew in the same places. */
  onAnswer?(clusterId: string, at: number): void;
  onProcess(process: ProcessView): void;
  onStatus(status: NodeStatus): void;
  onEvents(events: readonly NodeEvent[]): void;
}

export interface AskedMemberOptions {
  nodeId: NodeId;
  /** `host:port` for clients; empty while it is not known. */
  address: string;
  source: MemberSource;
  listener: MemberListener;
  /** Called when it has not answered, to look for it at other addresses. */
  seek?: (member: AskedMember) => Promise<void>;
}

export class AskedMember {
  readonly #options: AskedMemberOptions;
  #process: ProcessView;
  #status: NodeStatus | null = null;
  /** Its own numbers begin anew with each process. */
  #sequence = 0;
  #failuresInRow = 0;
  /** Null while a question is under way, and while it is not followed. */
  #timer: Timer | null = null;
  #isUrged = false;
  #isClosed = false;

  constructor(options: AskedMemberOptions) {
    this.#options = options;
    const { nodeId, address, source } = options;
    const name = source.nameOf(nodeId);
    this.#process = {
      ...{ nodeId, state: 'starting', pid: 0, clientAddress: address, peerAddress: '', dataDir: '' },
      ...{ restarts: 0, exit: null, at: Date.now(), isElsewhere: true, ...(name !== null && { name }) },
    };
  }

  get address(): string {
    return this.#process.clientAddress;
  }

  get process(): ProcessView {
    return this.#process;
  }

  /** What it said last, also when it does not answer any more. */
  get status(): NodeStatus | null {
    return this.#status;
  }

  /** Asks it again and again from now on. */
  follow(delayMs = this.#status === null ? 0 : ASK_INTERVAL_MS): void {
    this.#timer = setTimeout(async () => {
      this.#timer = null;
      this.#isUrged = false;
      const startedAt = performance.now();
      await this.ask();
      if (!this.#isClosed) this.follow(this.#restMs(performance.now() - startedAt));
    }, delayMs);
  }

  /** Something may have changed there: the next question does not wait for its turn. */
  urge(): void {
    this.#isUrged = true;
    if (this.#timer === null) return;
    clearTimeout(this.#timer);
    this.follow(0);
  }

  /** Nothing is asked or told any more. */
  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  /** Once. Never rejects: a member that does not answer is `unreachable`. */
  async ask(): Promise<void> {
    try {
      if (this.address === '') throw new Error('the member has not advertised a client address');
      const status = await this.#read();
      if (status.nodeId === this.#process.nodeId) this.heard(status);
      else await this.#askElsewhere(status);
    } catch (error) {
      this.#lost(error as Error);
      await this.#options.seek?.(this);
    }
  }

  /** It has answered, perhaps to somebody else's question. */
  heard(said: NodeStatus): void {
    if (this.#isClosed) return;
    const at = Date.now();
    const { nodeId, state, pid } = this.#process;
    const sequence = ++this.#sequence;
    // Clocks of other machines differ.
    const status = { ...said, sequence, at };
    const { process, clusterId } = status;
    this.#options.listener.onAnswer?.(clusterId, at);
    const wasAway = state !== 'running' || pid !== process.pid;
    if (wasAway) {
      // etcd's status has no peer address; its list of members has.
      const peerAddress = process.peerAddress || (status.members.find(({ id }) => id === nodeId)?.peer ?? '');
      const { dataDir } = process;
      this.change({ state: 'running', pid: process.pid, peerAddress, dataDir, exit: null, at });
    }
    const before = this.#status?.clusterId === clusterId ? this.#status : null;
    const events = changesBetween(before, status, wasAway).map((event) => ({
      nodeId,
      sequence,
      at,
      event,
    }));
    this.#status = status;
    this.#failuresInRow = 0;
    if (events.length > 0) this.#options.listener.onEvents(events);
    this.#options.listener.onStatus(status);
  }

  /** With another `clientAddress`, it is asked there from now on. */
  change(changes: Partial<ProcessView>): void {
    if (this.#isClosed) return;
    this.#process = { ...this.#process, ...changes };
    this.#options.listener.onProcess(this.#process);
  }

  #restMs(askedMs: number): number {
    if (this.#isUrged) return 0;
    return this.#failuresInRow === 0
      ? Math.max(0, ASK_INTERVAL_MS - askedMs)
      : Math.min(SILENT_INTERVAL_MS_MAX, ASK_INTERVAL_MS * 2 ** (this.#failuresInRow - 1));
  }

  #lost(error: Error): void {
    this.#failuresInRow += 1;
    if (this.#process.state === 'unreachable') return;
    const at = Date.now();
    const said = error.message.replace(`${this.address}: `, '');
    const reason = failuresOf(error).includes('closed') ? 'the connection was lost' : said;
    this.change({ state: 'unreachable', at, exit: { code: null, signal: null, reason, at } });
  }

  async #read(): Promise<NodeStatus> {
    const { source } = this.#options;
    try {
      return await source.read(this.address);
    } catch (error) {
      // The connection was open for a while, and may be gone though the member is there: the next one tells.
      if (this.#isClosed || !failuresOf(error).includes('closed')) throw error;
      return await source.read(this.address);
    }
  }

  /** Behind a load balancer, any member may answer. Its list tells where the one that was asked for is itself. */
  async #askElsewhere({ members }: NodeStatus): Promise<void> {
    const told = members.find(({ id }) => id === this.#process.nodeId)?.client ?? '';
    if (this.#isClosed || told === '' || told === this.address) {
      throw new Error('a different member responded at this address; check the advertised client address');
    }
    this.change({ clientAddress: told });
    await this.ask();
  }
}
