// Sees each read or write of keys once, and applies the armed faults to it: first those of a client's link, and then, if
// the request is a write that is still to be executed, the kill or the sweep.

import type { ClientFaultTrigger } from '../protocol/control/client-fault.ts';
import type { KillTrigger } from '../protocol/control/kill-point.ts';
import { CountedKill } from './counted-kill.ts';
import type { ArmedWrites, FaultParts } from './fault-parts.ts';
import type { FollowedRequest } from './followed-request.ts';
import { isSelected } from './key-selection.ts';
import type { RequestDetails } from './reports/request-details.ts';
import { SweepRun } from './sweep/sweep-run.ts';

const NO_ROOM = "held requests would have taken more than half of the node's memory limit for clients";

export class Striker {
  readonly #parts: FaultParts;
  #triggers: readonly ClientFaultTrigger[] = [];
  #writes: ArmedWrites | null = null;
  /** By trigger ID. */
  readonly #held = new Map<number, { request: FollowedRequest; details: RequestDetails }>();

  constructor(parts: FaultParts) {
    this.#parts = parts;
  }

  get isArmed(): boolean {
    return this.#triggers.length > 0 || this.#writes !== null;
  }

  get followsWrites(): boolean {
    return this.#writes !== null;
  }

  /** Replaces the faults of clients' links. Held requests stay held. */
  armClientFaults(triggers: readonly ClientFaultTrigger[]): void {
    this.#triggers = triggers;
  }

  /** Replaces the kill or the sweep. Null disarms it. */
  armWrites(trigger: KillTrigger | null): void {
    this.#writes?.stop?.();
    if (trigger === null) this.#writes = null;
    else if ('target' in trigger) this.#writes = new SweepRun(this.#parts, trigger);
    else this.#writes = new CountedKill(this.#parts, trigger);
    this.#parts.node.replica.loop.hook = this.#writes?.loopHook ?? null;
  }

  take(request: FollowedRequest, details: RequestDetails): void {
    const trigger = this.#claimTrigger(details);
    if (trigger === undefined) {
      this.#proceed(request, details);
      return;
    }
    const { clientName: client, text } = details.description;
    const strike = { triggerId: trigger.id, client, text };
    if (trigger.fault === 'hold-request' && !this.#parts.canHold(request)) {
      request.whenEnded(() => this.#parts.onStrike({ ...strike, declined: NO_ROOM }));
      this.#proceed(request, details);
      return;
    }
    this.#parts.onStrike(strike);
    switch (trigger.fault) {
      case 'lose-request':
        request.lose();
        return;
      case 'lose-reply':
        request.loseReply();
        this.#proceed(request, details);
        return;
      case 'hold-request':
        this.#held.set(trigger.id, { request, details });
        request.hold();
    }
  }

  rejected(command: string): void {
    this.#writes?.rejected?.(command);
  }

  /** Executes the request that the trigger holds, if there is one. Resolves when it has its result, or a sweep strikes it. */
  release(triggerId: number): Promise<void> {
    const held = this.#held.get(triggerId);
    if (held === undefined) return Promise.resolve();
    this.#held.delete(triggerId);
    return new Promise((resolve) => {
      held.request.whenEnded(resolve);
      held.request.release();
      this.#proceed(held.request, held.details);
      if (held.request.isHeld) resolve();
    });
  }

  #proceed(request: FollowedRequest, details: RequestDetails): void {
    if (this.#writes !== null && details.description.isWrite) this.#writes.take(request, details);
    else request.execute();
  }

  /** Every trigger counts the request. If several are due, the oldest strikes and the others remain due. */
  #claimTrigger(details: RequestDetails): ClientFaultTrigger | undefined {
    const { host } = this.#parts;
    const due = this.#triggers.filter(
      (trigger) => selects(trigger, details) && host.tallyOf(trigger.tokenPath).count() >= trigger.nth,
    );
    const claimed = due.find(({ tokenPath }) => host.claim(tokenPath));
    if (claimed !== undefined) this.#triggers = this.#triggers.filter((trigger) => trigger !== claimed);
    return claimed;
  }
}

function selects({ client, keys }: ClientFaultTrigger, details: RequestDetails): boolean {
  if (client !== null && client !== details.description.clientName) return false;
  return keys === null || details.keys.some((key) => isSelected(key, keys));
}
