// Starts and stops the load on a user's programs, and keeps `workload` in the cluster view current.

import { IDLE_WORKLOAD, sameJson } from '../../../analysis/reducer/reduce.ts';
import type { Recorder } from '../../../backend/recorder/recorder.ts';
import { LOAD_DEFAULTS } from '../../../shared/console/commands/load.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import { LAB_RATE_MAX } from './lab-profile.ts';

const PUBLISH_INTERVAL_MS = 500;
/** Two of the three operations of the workload, write and cas, can change a key. */
const WRITE_RATIO = 2 / 3;

export class LabLoad {
  readonly #cluster: MaelstromCluster;
  readonly #recorder: Recorder;
  readonly #timer = setInterval(() => this.#publish(), PUBLISH_INTERVAL_MS).unref();
  #status = IDLE_WORKLOAD;
  #countsAtStart = { ok: 0, fail: 0, info: 0 };

  constructor(cluster: MaelstromCluster, recorder: Recorder) {
    this.#cluster = cluster;
    this.#recorder = recorder;
  }

  start(ratePerSecond: number): void {
    if (ratePerSecond <= 0 || ratePerSecond > LAB_RATE_MAX)
      throw new Error(`The load on these nodes needs a rate of 1 to ${LAB_RATE_MAX} operations per second.`);
    this.#cluster.setLoad(ratePerSecond);
    this.#countsAtStart = this.#cluster.counts;
    const lastRequest = { ...LOAD_DEFAULTS, ratePerSecond };
    this.#publish({ running: true, ratePerSecond, writeRatio: WRITE_RATIO, lastRequest });
  }

  stop(): void {
    this.#cluster.setLoad(0);
    this.#publish({ running: false });
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #publish(change: Partial<typeof IDLE_WORKLOAD> = {}): void {
    if (!this.#status.running && change.running !== true) return;
    const { ok, fail, info } = this.#cluster.counts;
    const before = this.#countsAtStart;
    const counts = { acknowledged: ok - before.ok, failed: fail - before.fail, unknown: info - before.info };
    const workload = { ...this.#status, ...change, ...counts };
    if (sameJson(workload, this.#status)) return;
    this.#status = workload;
    this.#recorder.add({ type: 'workload', workload });
  }
}
