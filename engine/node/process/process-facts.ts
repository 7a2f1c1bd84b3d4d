// Facts about this process, for a node's status and for Redis's INFO.
import type { ProcessFacts } from '../../platform/process-facts.ts';
import { residentBytes } from './resident-memory.ts';

export const PROCESS_FACTS: ProcessFacts = {
  pid: process.pid,
  platform: `${process.platform} ${process.arch}`,
  nodeVersion: process.version,
  get allowsDebug() {
    return process.env.QUORUMLAB_DEBUG === '1';
  },
  block: (ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
  residentBytes: () => residentBytes(performance.now()),
  memory() {
    const { heapUsed, heapTotal, arrayBuffers } = process.memoryUsage();
    return { heapUsedBytes: heapUsed, heapTotalBytes: heapTotal, outsideBytes: arrayBuffers };
  },
  cpuSeconds() {
    const { user, system } = process.cpuUsage();
    return { user: user / 1e6, system: system / 1e6 };
  },
};
