// Clusters of production nodes on the memory host, in virtual time, and sweeps over them.
import { ClusterClient } from '../../../engine/client/cluster-client.ts';
import { streamDial } from '../../../engine/client/stream-dial.ts';
import { Attempts } from '../../../engine/faults/sweep/attempts.ts';
import { Random } from '../../../engine/platform/random.ts';
import { Supervisor } from '../../../src/backend/cluster/supervisor.ts';
import { memoryPlatform } from '../../../src/backend/local/platform.ts';
import { openMemoryCluster } from '../../../src/cluster/local/memory-cluster.ts';
import { Sweep } from '../../../src/testing/sweep.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { inVirtualTime } from '../window/virtual-time.ts';

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const ignore = () => {};

export function onMemoryCluster({ seed = 1, nodes = 3 }, body) {
  return inVirtualTime(seed, async () => {
    const host = openMemoryCluster({ nodes, isSandbox: false, seed });
    const dial = streamDial(host.connect);
    const reports = new Map();
    const onEvents = (events) => {
      for (const { nodeId, event } of events)
        for (const report of event.reports ?? []) reports.set(`${nodeId} ${report.number}`, report);
    };
    const listener = {
      onProcess: ignore,
      onStatus: ignore,
      onRemark: ignore,
      onCluster: ignore,
      onGone: ignore,
    };
    const supervisor = new Supervisor({
      ...host,
      nodeSettings: { reportRequests: true },
      listener: { ...listener, onEvents },
    });
    await supervisor.startAll();
    await supervisor.cluster.untilWhole(30_000);
    const { addresses } = supervisor.cluster;
    const clients = [];
    const client = (options = {}, clientDial = dial) => {
      clients.push(new ClusterClient({ addresses, deadlineMs: 30_000, ...options }, clientDial));
      return clients.at(-1);
    };
    /** Opens a connection that sends text, and collects the replies. */
    const connect = async (nodeId) => {
      const peer = { isOpen: false, isClosed: false, received: '' };
      const { write, destroy } = dial(addresses[nodeId - 1], {
        opened: () => (peer.isOpen = true),
        received: (bytes) => (peer.received += new TextDecoder().decode(bytes)),
        closed: () => (peer.isClosed = true),
      });
      await waitUntil('the connection', () => peer.isOpen);
      return Object.assign(peer, { write, destroy, lines: () => peer.received.split('\n').slice(0, -1) });
    };
    const app = client({}, memoryPlatform(host.connect).dial);
    const leader = async () => (await supervisor.cluster.untilLeader()).nodeId;
    try {
      const { next: random } = new Random(seed);
      return await body({
        random,
        supervisor,
        app,
        client,
        connect,
        leader,
        reports: () => [...reports.values()],
      });
    } finally {
      for (const each of clients) each.close();
      await supervisor.cluster.kill('the test ended');
      await host.folder.close();
    }
  });
}

/** Sweeps a body. Each run has another seed. A failure of the body rejects, with the run's target. */
export function sweepInMemory(body, { seed = 1, nodes = 3, titles = [], ...options } = {}) {
  const makeRun = ({ title, target }) =>
    onMemoryCluster({ seed: 1000 * seed + titles.push(title), nodes }, async (cluster) => {
      const { killPoints } = cluster.supervisor;
      const { outcome } = await killPoints.armSweep({}, target);
      await body(cluster).catch((error) => Promise.reject(Object.assign(error, { target })));
      killPoints.disarm('the body ended');
      return { attempts: new Attempts((await outcome).journal), hasFailed: false };
    });
  return new Sweep(makeRun, options).run();
}
