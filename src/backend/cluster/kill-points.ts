// Arms a kill of the leader at an exact moment of a write. Every node is armed, because any of them may lead by then.

import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import type {
  CountedTrigger,
  KeySelection,
  KillToken,
  KillTrigger,
  SeenWrite,
  SeenWrites,
} from '../../../engine/protocol/control/kill-point.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { SweepTarget } from '../../../engine/protocol/control/sweep.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { APP_KEY_PREFIX } from '../../analysis/model/fault-result.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import {
  armedText,
  disarmedText,
  type KillRequest,
  seenWritesText,
  type WriteSelection,
} from './kill-point-text.ts';
import { sendToStarted } from './started-nodes.ts';

interface KillPointParts {
  nodes(): readonly ManagedNode[];
  createToken(): KillToken;
  onRemark(text: string): void;
}

/** How a trigger ended, and the writes that the leaders had appended by then. */
export type KillOutcome = SeenWrites &
  (
    | { hasFired: true; nodeId: NodeId; write: SeenWrite | undefined }
    | { hasFired: false /** Why the trigger was disarmed. */; reason: string }
  );

interface Armed {
  trigger: KillTrigger;
  token: KillToken;
  end(outcome: KillOutcome): void;
}

export interface ArmedKill {
  /** Describes the kill for the user. */
  text: string;
  /** Resolves when the leader has exited. Rejects if the kill is disarmed first. */
  killed: Promise<NodeId>;
  /** Resolves when `killed` settles. */
  outcome: Promise<KillOutcome>;
}

export class KillPoints {
  readonly #parts: KillPointParts;
  #armed: Armed | null = null;

  constructor(parts: KillPointParts) {
    this.#parts = parts;
  }

  /** Replaces an armed kill. Resolves when it is armed. */
  async arm(request: KillRequest): Promise<ArmedKill> {
    const { outcome } = await this.#arm((tokenPath) => triggerOf(request, tokenPath));
    const text = armedText(request);
    this.#parts.onRemark(text);
    const killed = outcome.then((ended) => {
      if (ended.hasFired) return ended.nodeId;
      const summary = disarmedText(request, ended.reason, ended);
      this.#parts.onRemark(summary);
      throw new Error(`${summary}${seenWritesText(ended)}`);
    });
    // A caller need not await the kill.
    killed.catch(() => undefined);
    return { text, killed, outcome };
  }

  /** Replaces an armed kill with a run of a sweep, whose outcome has the journal. Without a target, nothing is struck. */
  armSweep(selection: WriteSelection, target: SweepTarget | null): Promise<Pick<ArmedKill, 'outcome'>> {
    return this.#arm((tokenPath) => ({ target, keys: keysOf(selection), tokenPath }));
  }

  async #arm(createTrigger: (tokenPath: string) => KillTrigger): Promise<Pick<ArmedKill, 'outcome'>> {
    this.disarm('another kill was armed');
    const dying = this.dyingNode();
    if (dying !== undefined) return dying.gone().then(() => this.#arm(createTrigger));
    const token = this.#parts.createToken();
    const trigger = createTrigger(token.path);
    const outcome = new Promise<KillOutcome>((end) => {
      this.#armed = { trigger, token, end };
    });
    await this.#send(trigger).catch((error: Error) => {
      this.disarm(error.message);
      throw error;
    });
    return { outcome };
  }

  /** Returns the node that has reached the kill point and whose exit is pending. Its clients can notice the kill first. */
  dyingNode(): ManagedNode | undefined {
    const token = this.#armed?.token;
    return token && this.#parts.nodes().find(({ alive, view }) => alive && token.isClaimedBy(view.pid));
  }

  /** Does nothing unless a kill is armed and no node has reached it. `reason` completes the error of `killed`. */
  disarm(reason: string): void {
    // This comes first, so that no node can claim the token after the check.
    this.#armed?.token.revoke();
    if (this.dyingNode() !== undefined) return;
    this.#end((seen) => ({ ...seen, hasFired: false, reason }));
  }

  /** Disarms a kill. A sweep stays armed, so that the writes after the heal count too. */
  heal(): void {
    if (this.#armed !== null && !('target' in this.#armed.trigger)) this.disarm('the cluster was healed');
  }

  /** Arms a node that has started, and completes the kill when a node has exited at the kill point. */
  processChanged({ nodeId, state, exit }: ProcessView): void {
    const node = this.#parts.nodes().find((each) => each.nodeId === nodeId);
    if (this.#armed === null || node === undefined) return;
    if (state === 'crashed' && exit?.killPoint !== undefined) {
      const { index, term } = exit.killPoint;
      const isFatal = (write: SeenWrite): boolean => write.index === index && write.term === term;
      this.#end((seen) => ({ ...seen, hasFired: true, nodeId, write: seen.listed.find(isFatal) }));
    } else if (state === 'running' && node.status === null) {
      // A node that has run before is armed already, and must keep the entry that it has matched.
      node.armKill(this.#armed.trigger).catch(() => undefined);
    } else if (state !== 'running') {
      this.#armed.token.record({ type: 'unavailable', node: nodeId });
    }
  }

  #end(outcomeOf: (seen: SeenWrites) => KillOutcome): void {
    const armed = this.#armed;
    if (armed === null) return;
    this.#armed = null;
    armed.token.revoke();
    this.#send(null).catch(() => undefined);
    armed.end(outcomeOf(armed.token.takeWrites()));
  }

  #send(trigger: KillTrigger | null): Promise<void> {
    return sendToStarted(this.#parts.nodes(), (node) => node.armKill(trigger));
  }
}

function keysOf({ key = null, prefix = '' }: WriteSelection): KeySelection {
  return key === null ? { prefix: byteStringFromText(prefix) } : { only: byteStringFromText(key) };
}

/** The app's own keys count only if the key or the prefix names them. */
function triggerOf(request: KillRequest, tokenPath: string): CountedTrigger {
  const { point, key, prefix = '', nth = 1 } = request;
  const ignoredPrefix = (key ?? prefix).startsWith(APP_KEY_PREFIX) ? null : APP_KEY_PREFIX;
  return { point, keys: keysOf(request), ignoredPrefix, nth, tokenPath };
}
