// Lists the processes of a running desktop app with their CPU time.

/** @typedef {{ pid: number, kind: string, cpuSeconds: number }} AppProcess */

export const KINDS = ['nodes', 'renderer', 'main', 'GPU', 'total'];
/** @type {Record<string, string>} */
const KIND_BY_TYPE = { Tab: 'renderer', Browser: 'main', GPU: 'GPU' };

/** @param {Electron.ProcessMetric[]} metrics @returns {AppProcess[]} */
export function listProcesses(metrics) {
  return metrics.map(({ pid, type, name, cpu }) => ({
    pid,
    kind: name?.startsWith('quorumlab n') ? 'nodes' : (KIND_BY_TYPE[type] ?? type),
    cpuSeconds: cpu.cumulativeCPUUsage ?? Number.NaN,
  }));
}

/** @param {import('./plain-app.mjs').PlainApp} app */
export async function processesOf(app) {
  return listProcesses(await app.inMain('electron.app.getAppMetrics()'));
}

/** @param {AppProcess[]} all @param {string} wanted one of KINDS */
export function cpuSecondsOf(all, wanted) {
  return all
    .filter(({ kind }) => wanted === 'total' || kind === wanted)
    .reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
}
