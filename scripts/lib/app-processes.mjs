// Lists the processes of a running desktop app with their CPU time.
import { once } from 'node:events';
import { connect } from 'node:net';

/** @typedef {{ pid: number, kind: string, cpuSeconds: number }} AppProcess */

export const KINDS = ['nodes', 'renderer', 'main', 'GPU', 'total'];
/** @type {Record<string, string>} */
const KIND_BY_TYPE = { Tab: 'renderer', Browser: 'main', GPU: 'GPU' };

/**
 * Combines the processes that Electron reports with the nodes, which report their own CPU time.
 * @param {Electron.ProcessMetric[]} metrics
 * @param {import('../../src/analysis/model/cluster-view.ts').ClusterView} view
 * @returns {Promise<AppProcess[]>}
 */
export async function listProcesses(metrics, view) {
  const nodes = await Promise.all(
    view.nodes.map(async ({ process: { pid, clientAddress } }) => ({
      pid: Number(pid),
      kind: 'nodes',
      cpuSeconds: await readCpuSeconds(clientAddress),
    })),
  );
  // The build that is compared with this one may run its nodes as utility processes.
  const others = metrics.filter(({ pid }) => nodes.every((node) => node.pid !== pid));
  return [
    ...nodes,
    ...others.map(({ pid, type, cpu }) => ({
      pid,
      kind: KIND_BY_TYPE[type] ?? type,
      cpuSeconds: cpu.cumulativeCPUUsage ?? Number.NaN,
    })),
  ];
}

/** @param {import('./plain-app.mjs').PlainApp} app */
export async function processesOf(app) {
  return listProcesses(await app.inMain('electron.app.getAppMetrics()'), await app.view());
}

/** @param {AppProcess[]} all @param {string} wanted one of KINDS */
export function cpuSecondsOf(all, wanted) {
  return all
    .filter(({ kind }) => wanted === 'total' || kind === wanted)
    .reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
}

/** @param {string} address a node's client address */
async function readCpuSeconds(address) {
  const { hostname, port } = new URL(`redis://${address}`);
  const socket = connect(Number(port), hostname);
  socket.write('INFO cpu\r\n');
  const [reply] = await once(socket, 'data').finally(() => socket.destroy());
  const field = (/** @type {string} */ name) => Number(new RegExp(`${name}:(\\S+)`).exec(reply)?.[1]);
  return field('used_cpu_user') + field('used_cpu_sys');
}
