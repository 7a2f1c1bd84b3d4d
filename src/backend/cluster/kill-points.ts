// Arms a kill of the leader at an exact moment of a write. Every node is armed, because any of them may lead by then.

import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import type { KillPoint, KillToken, KillTrigger } from '../../../engine/protocol/control/kill-point.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { APP_KEY_PREFIX } from '../../analysis/model/fault-result.ts';
import { isResponsive } from '../../analysis/model/process-state.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import { shownKey } from '../../shared/console/quoting.ts';

interface KillPointParts {
  nodes(): readonly ManagedNode[];
  /** Absent for nodes in memory, which are disarmed before another can be elected. */
  createToken: (() => KillToken) | undefined;
  onRemark(text: string): void;
}

interface Armed {
  trigger: KillTrigger;
  token: KillToken | undefined;
  resolve(nodeId: NodeId): void;
  reject(error: Error): void;
}

export interface ArmedKill {
  /** Describes the kill for the user. */
  text: string;
  /** Resolves when the leader has exited. Rejects if the kill is disarmed first. */
  killed: Promise<NodeId>;
}

const MOMENTS: Record<KillPoint, string> = {
  'before-replication': 'before it replicates',
  'after-commit': 'after it commits',
};

export class KillPoints {
  readonly #parts: KillPointParts;
  #armed: Armed | null = null;

  constructor(parts: KillPointParts) {
    this.#parts = parts;
  }

  /** Replaces an armed kill. Without a key, it selects any write but those of the app's loads. Resolves when it is armed. */
  async arm(point: KillPoint, key: string | null): Promise<ArmedKill> {
    this.disarm('another kill was armed');
    const dying = this.dyingNode();
    if (dying !== undefined) return dying.gone().then(() => this.arm(point, key));
    const token = this.#parts.createToken?.();
    const keys = key === null ? { exceptPrefix: APP_KEY_PREFIX } : { only: byteStringFromText(key) };
    const trigger: KillTrigger = { point, keys, tokenPath: token?.path };
    const killed = new Promise<NodeId>((resolve, reject) => {
      this.#armed = { trigger, token, resolve, reject };
    });
    // A caller need not await the kill.
    killed.catch(() => undefined);
    await this.#send(trigger).catch((error: Error) => {
      this.disarm(error.message);
      throw error;
    });
    const write = key === null ? 'your next write' : `the next write of ${shownKey(key)}`;
    const text = `The leader will be killed ${MOMENTS[point]} ${write}`;
    this.#parts.onRemark(text);
    return { text, killed };
  }

  /** Returns the node that has reached the kill point and whose exit is pending. Its clients can notice the kill first. */
  dyingNode(): ManagedNode | undefined {
    const token = this.#armed?.token;
    return token && this.#parts.nodes().find(({ alive, view }) => alive && token.isClaimedBy(view.pid));
  }

  /** Does nothing unless a kill is armed and no node has reached it. `reason` completes the error of `killed`. */
  disarm(reason: string): void {
    // This comes first, so that no node can claim the token after the check.
    this.#armed?.token?.revoke();
    if (this.dyingNode() !== undefined) return;
    this.#take()?.reject(new Error(`The kill was disarmed before a write reached it, because ${reason}.`));
  }

  /** Arms a node that has started, and completes the kill when a node has exited at the kill point. */
  processChanged({ nodeId, state, exit }: ProcessView): void {
    const node = this.#parts.nodes().find((each) => each.nodeId === nodeId);
    if (this.#armed === null || node === undefined) return;
    if (state === 'crashed' && exit?.killPoint !== undefined) this.#take()?.resolve(nodeId);
    // A node that has run before is armed already, and must keep the entry that it has matched.
    else if (state === 'running' && node.status === null)
      node.armKill(this.#armed.trigger).catch(() => undefined);
  }

  #take(): Armed | null {
    const armed = this.#armed;
    if (armed === null) return null;
    this.#armed = null;
    armed.token?.revoke();
    this.#send(null).catch(() => undefined);
    return armed;
  }

  /** Resolves when every responsive node has replied. A paused node reads the request when it is resumed. */
  async #send(trigger: KillTrigger | null): Promise<void> {
    const started = this.#parts.nodes().filter(({ alive, view }) => alive && view.state !== 'starting');
    const replies: Promise<void>[] = [];
    for (const node of started) {
      const isAwaited = isResponsive({ process: node.view });
      const reply = node.armKill(trigger).catch((error: unknown) => {
        if (isAwaited && node.alive) throw error;
      });
      if (isAwaited) replies.push(reply);
    }
    await Promise.all(replies);
  }
}
