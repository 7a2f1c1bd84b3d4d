// Client faults, kill points and sweeps strike the pipelines of both protocols as a model predicts, across restarts.
import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { CLIENT_FAULTS } from '../../../../engine/protocol/control/client-fault.ts';
import { KILL_POINTS } from '../../../../engine/protocol/control/kill-point.ts';
import { SWEEP_POINTS } from '../../../../engine/protocol/control/sweep.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { onMemoryCluster, sleep } from '../../testing/memory-runs.ts';

const INCREMENTS = { redis: 'INCR n\r\n', json: '{"command":"incr","key":"n","forward":true}\n' };
const WRITE_FAULTS = [
  ...KILL_POINTS.map((point) => ({ isSweep: false, point })),
  ...SWEEP_POINTS.map((point) => ({ isSweep: true, point })),
];

/** Predicts each pipeline of increments from the documented counts alone. */
class Model {
  value = 0;
  arrivals = 0;
  writes = 0;
  isLate = false;

  constructor(clientFault, writeFault) {
    Object.assign(this, { clientFault, writeFault });
  }

  /** Returns what the client sees. */
  send(count) {
    let released = 0;
    let isHeld = false;
    for (let position = 1; position <= count; position++) {
      const fault = ++this.arrivals === this.clientFault.nth ? this.clientFault.fault : null;
      if (fault === 'hold-request') [isHeld, released] = [true, position - 1];
      const point =
        fault !== 'lose-request' && ++this.writes === this.writeFault.nth ? this.writeFault.point : null;
      const isExecuted = fault !== 'lose-request' && [null, 'after-commit', 'lose-reply'].includes(point);
      if (isExecuted) this.value += this.isLate ? 2 : 1;
      this.isLate = point === 'late-request' || (this.isLate && !isExecuted);
      if (point !== null || (fault !== null && !isHeld)) return { isHeld, isClosed: true, replies: released };
    }
    return { isHeld, isClosed: false, replies: count };
  }
}

test.each(seedsFrom(SEED, 4 * WRITE_FAULTS.length * VOLUME))('seed %i', (seed) =>
  onMemoryCluster({ seed }, async ({ supervisor, app, connect, leader }) => {
    const random = new Random(seed);
    const pick = (items) => items[random.below(items.length)];
    const writeFault = { ...WRITE_FAULTS[seed % WRITE_FAULTS.length], nth: random.within([1, 8]) };
    const clientFault = {
      fault: pick(CLIENT_FAULTS),
      nth: Math.max(1, writeFault.nth + random.within([-2, 1])),
    };
    const { isSweep, point, nth } = writeFault;
    const { killPoints, clientFaults, cluster } = supervisor;
    await (isSweep
      ? killPoints.armSweep({}, { point, shape: 'incr n', nth })
      : killPoints.arm({ point, nth }));
    const { struck } = await clientFaults.arm(clientFault);
    const model = new Model(clientFault, writeFault);
    while (model.writes <= nth + 2) {
      if (!model.isLate && random.chance(0.3)) await supervisor.restart(pick([1, 2, 3]));
      await cluster.untilWhole(30_000);
      await sleep(500);
      const leaderId = await leader();
      const count = random.within([1, 4]);
      const isKill = KILL_POINTS.includes(point) && model.writes < nth && nth <= model.writes + count;
      // After a kill, a follower's connection would execute the rest of the pipeline at the next leader.
      const peer = await connect(isKill ? leaderId : pick([1, 2, 3]));
      const expected = model.send(count);
      peer.write(INCREMENTS[pick(['redis', 'json'])].repeat(count));
      if (expected.isHeld) await struck.then(() => sleep(100)).then(() => clientFaults.release());
      await waitUntil('the replies', () =>
        expected.isClosed ? peer.isClosed : peer.lines().length === count,
      );
      await sleep(100);
      expect(peer.lines()).toHaveLength(expected.replies);
      if (!cluster.node(leaderId).alive) await supervisor.restart(leaderId);
      expect(Number((await app.get('n')).value), JSON.stringify(model)).toBe(model.value);
    }
  }),
);
