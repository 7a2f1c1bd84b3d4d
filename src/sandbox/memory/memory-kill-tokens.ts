// The tokens of armed kills for nodes in memory. It is the counterpart of engine/node/control/kill-token.ts.

import type { TriggerTokens } from '../../../engine/protocol/control/client-fault.ts';
import type { KillToken, SeenWrite, WriteTally } from '../../../engine/protocol/control/kill-point.ts';

const ENDED: WriteTally = { count: () => 0, list: () => {} };

export class MemoryKillTokens implements TriggerTokens {
  readonly #tallies = new Map<string, WriteTally>();
  #lastId = 0;

  create(): KillToken {
    const path = `kill-${++this.#lastId}`;
    const listed: SeenWrite[] = [];
    let count = 0;
    this.#tallies.set(path, { count: () => ++count, list: (write) => void listed.push(write) });
    return {
      path,
      revoke: () => void this.#tallies.delete(path),
      // The parent receives the exit of a node in memory before any client can notice it.
      isClaimedBy: () => false,
      takeWrites: () => ({ count, listed }),
    };
  }

  count(path: string): number {
    return this.tallyOf(path).count();
  }

  claim(path: string): boolean {
    return this.#tallies.delete(path);
  }

  tallyOf(path: string): WriteTally {
    return this.#tallies.get(path) ?? ENDED;
  }
}
