// Arms the faults of clients' links, and releases held requests. Every node is armed, because a client may use any.

import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import type {
  ClientFaultTrigger,
  Strike,
  SweepStrike,
  TriggerStrike,
} from '../../../engine/protocol/control/client-fault.ts';
import type { KillToken } from '../../../engine/protocol/control/kill-point.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClientFaultRequest } from '../../analysis/model/client-fault-request.ts';
import { withoutPrivateClient } from '../../analysis/recording/client-names.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import { selectionWords, targetWords } from '../../shared/client-fault-text.ts';
import type { ActionLog } from './action-log.ts';
import { sendToStarted } from './started-nodes.ts';

/** The most faults that are armed or hold a request at a time. */
const PENDING_MAX = 100;

interface ClientFaultParts {
  actions: ActionLog;
  nodes(): readonly ManagedNode[];
  createToken(): KillToken;
  /** Records a notice. Every saved recording has its text, so it must not contain a private name. */
  onRemark(text: string): void;
}

export interface StruckRequest extends Omit<TriggerStrike, 'triggerId' | 'declined'> {
  /** The node that received the request. */
  node: NodeId;
}

export interface ArmedClientFault {
  /** Resolves when the selected request has arrived. Rejects if the fault is disarmed first. */
  struck: Promise<StruckRequest>;
}

interface Armed {
  request: ClientFaultRequest;
  /** Its ID is that of the action that armed it. */
  trigger: ClientFaultTrigger;
  token: KillToken;
  /** Set while the nodes are being disarmed. One of them may still report a strike. */
  isRevoked: boolean;
  resolve(struck: StruckRequest): void;
  reject(error: Error): void;
}

interface Held extends StruckRequest {
  request: ClientFaultRequest;
  triggerId: number;
  /** The ID of the strike's action. */
  actionId: number;
}

export class ClientFaults {
  readonly #parts: ClientFaultParts;
  /** By trigger ID. */
  readonly #armed = new Map<number, Armed>();
  /** In the order of the strikes. */
  #held: Held[] = [];
  /** The ID of the action of a sweep's strike. Only the node can release that request. */
  #sweepActionId = 0;

  constructor(parts: ClientFaultParts) {
    this.#parts = parts;
  }

  /** The IDs of the actions whose faults are armed. */
  get armedActions(): number[] {
    return [...this.#armed.keys()];
  }

  /** Resolves when the fault is armed. Faults that are armed already stay so. */
  async arm(request: ClientFaultRequest): Promise<ArmedClientFault> {
    if (this.#armed.size + this.#held.length >= PENDING_MAX)
      throw new Error(`${PENDING_MAX} faults of clients' links are pending. Run "heal" to remove them.`);
    return this.#parts.actions.run({ kind: 'armClientFault', nodeIds: [], ...request }, async (id) => {
      const token = this.#parts.createToken();
      const trigger = triggerOf(id, request, token);
      const struck = new Promise<StruckRequest>((resolve, reject) => {
        this.#armed.set(id, { request, trigger, token, isRevoked: false, resolve, reject });
      });
      // A caller need not await the strike.
      struck.catch(() => undefined);
      await this.#send().catch((error: Error) => {
        this.#abandon(id, error.message);
        throw error;
      });
      return { struck };
    });
  }

  /** Records the strike that a node has reported. */
  takeStrike(node: NodeId, strike: Strike): void {
    if ('triggerId' in strike) this.#takeTriggerStrike(node, strike);
    else this.#takeSweepStrike(node, strike);
  }

  #takeSweepStrike(node: NodeId, { fault, isRelease }: SweepStrike): void {
    const { actions } = this.#parts;
    const nodeIds = [node];
    if (isRelease) actions.record({ kind: 'releaseRequest', nodeIds, fault, ends: [this.#sweepActionId] });
    else this.#sweepActionId = actions.record({ kind: 'clientFault', nodeIds, fault });
  }

  #takeTriggerStrike(node: NodeId, { triggerId, declined, ...strike }: TriggerStrike): void {
    const armed = this.#armed.get(triggerId);
    if (armed === undefined) {
      // The node was unresponsive while the fault was disarmed, and must not keep the request.
      void this.#releaseOn(node, triggerId);
      return;
    }
    if (declined !== undefined) {
      this.#parts.actions.record({ kind: 'disarmClientFaults', nodeIds: [], ends: [triggerId] });
      this.#abandon(triggerId, `n${node} executed the request instead: ${declined}`);
      return;
    }
    this.#forget(armed);
    const { request } = armed;
    const action = { kind: 'clientFault', nodeIds: [node], ends: [triggerId], ...request } as const;
    const actionId = this.#parts.actions.record(action);
    if (request.fault === 'hold-request') this.#held.push({ ...strike, node, request, triggerId, actionId });
    armed.resolve({ ...strike, node });
  }

  /** Executes the held requests of a client, or of all clients, one at a time. Resolves to their number. */
  async release(client?: string): Promise<number> {
    // The replies to this follow the report of any strike that has happened.
    if (this.#armed.size > 0) await this.#send().catch(() => undefined);
    const isChosen = (held: Held): boolean => client === undefined || held.client === client;
    let count = 0;
    for (const held of this.#held.filter(isChosen)) {
      if (!this.#held.includes(held)) continue;
      this.#held = this.#held.filter((other) => other !== held);
      const { node, request, triggerId, actionId } = held;
      const action = { kind: 'releaseRequest', nodeIds: [node], ends: [actionId], ...request } as const;
      await this.#parts.actions.run(action, () => this.#releaseOn(node, triggerId));
      count++;
    }
    return count;
  }

  /** Disarms the faults that wait for a client, or all faults, as an action of the user. Resolves to their number. */
  async cancel(client?: string): Promise<number> {
    const chosen = [...this.#armed].filter(
      ([, { request }]) => client === undefined || request.client === client,
    );
    const ends = chosen.map(([id]) => id);
    if (ends.length > 0)
      await this.#parts.actions.run({ kind: 'disarmClientFaults', nodeIds: [], ends }, () =>
        this.disarm('of the command "disarm"', ends),
      );
    return ends.length;
  }

  /** Disarms faults, by default all. A request that a node has struck meanwhile still counts. `reason` completes the error of `struck`. */
  async disarm(reason: string, ids = this.armedActions): Promise<void> {
    if (ids.length === 0) return;
    for (const armed of ids.flatMap((id) => this.#armed.get(id) ?? [])) {
      armed.token.revoke();
      armed.isRevoked = true;
    }
    await this.#send().catch(() => undefined);
    for (const id of ids) this.#abandon(id, reason);
  }

  /** Arms a node that has started, and forgets the requests that a process held when it exited. */
  processChanged({ nodeId, state }: ProcessView): void {
    const node = this.#parts.nodes().find((each) => each.nodeId === nodeId);
    if (state === 'running' && node?.status === null && this.#armed.size > 0)
      node.armClientFaults(this.#triggers()).catch(() => undefined);
    if (state !== 'crashed' && state !== 'stopped') return;
    const lost = this.#held.filter((held) => held.node === nodeId);
    this.#held = this.#held.filter((held) => held.node !== nodeId);
    for (const { request } of lost) {
      const selection = selectionWords(withoutPrivateClient(request));
      this.#parts.onRemark(`The held request${selection} was lost when n${nodeId} exited`);
    }
  }

  /** Does not fail if the node exits or the result is late, because the list of requests shows the outcome. */
  async #releaseOn(nodeId: NodeId, triggerId: number): Promise<void> {
    const nodes = this.#parts.nodes().filter((node) => node.nodeId === nodeId);
    await sendToStarted(nodes, (node) => node.releaseRequest(triggerId)).catch(() => undefined);
  }

  #abandon(id: number, reason: string): void {
    const armed = this.#armed.get(id);
    if (armed === undefined) return;
    const count = this.#forget(armed);
    const verb = armed.request.fault === 'hold-request' ? 'hold' : 'lose';
    const awaited = `It waited to ${verb} ${targetWords(withoutPrivateClient(armed.request))}. Matching requests: ${count}`;
    const text = `The fault never struck, and was disarmed because ${reason}. ${awaited}`;
    this.#parts.onRemark(text);
    armed.reject(new Error(text));
  }

  /** Returns the number of requests that the fault has counted. */
  #forget({ trigger, token, isRevoked }: Armed): number {
    this.#armed.delete(trigger.id);
    token.revoke();
    if (!isRevoked) this.#send().catch(() => undefined);
    return token.takeWrites().count;
  }

  #triggers(): ClientFaultTrigger[] {
    return [...this.#armed.values()].flatMap(({ trigger, isRevoked }) => (isRevoked ? [] : trigger));
  }

  #send(): Promise<void> {
    const triggers = this.#triggers();
    return sendToStarted(this.#parts.nodes(), (node) => node.armClientFaults(triggers));
  }
}

function triggerOf(id: number, request: ClientFaultRequest, token: KillToken): ClientFaultTrigger {
  const { fault, client = null, nth = 1 } = request;
  return { id, fault, client, keys: keysOf(request), nth, tokenPath: token.path };
}

function keysOf({ key, prefix }: ClientFaultRequest): ClientFaultTrigger['keys'] {
  if (key !== undefined) return { only: byteStringFromText(key) };
  return prefix === undefined ? null : { prefix: byteStringFromText(prefix) };
}
