// A random number that a cluster gets with its first entry, and that every node keeps beside its log. People give clusters the same
// name again, and the log of an earlier one would pass for this one's wherever index and term agree.
//
// Only one node ever draws it: the leader that wrote the first entry, when that is committed. The others hear it from their peers.
// If that leader dies in between, the cluster has no origin, and is known by its name alone.
import { randomInt } from 'node:crypto';
import { readNodeOwner, writeNodeOwner } from '../disk/node-owner.ts';
import type { Logger } from '../host/log.ts';
import type { Origin } from '../peers/peer-identity.ts';

export class ClusterOrigin implements Origin {
  value: number;
  readonly #dataDir: string;
  readonly #log: Logger;

  /** To be made after `claimFolder`. */
  constructor(dataDir: string, log: Logger) {
    this.#dataDir = dataDir;
    this.#log = log;
    this.value = readNodeOwner(dataDir)?.origin ?? 0;
  }

  learn(value: number): void {
    this.value = value;
    try {
      const owner = readNodeOwner(this.#dataDir);
      if (owner !== null) writeNodeOwner(this.#dataDir, { ...owner, origin: value });
    } catch (error) {
      this.#log.warn({ error: String(error) }, 'the origin of the cluster is not noted beside the log');
    }
  }

  /** To be called by the leader whose first entry of the log is committed. */
  draw(): void {
    if (this.value === 0) this.learn(randomInt(1, 2 ** 48));
  }
}
