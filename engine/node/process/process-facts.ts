// Facts about this process, for a node's status and for Redis's INFO.
import type { ProcessFacts } from '../../platform/process-facts.ts';
import { createResidentBytes } from './resident-memory.ts';

/** The CPU time counts from `cpuStart`, or else from the start of the process. */
export function processFactsSince(cpuStart?: NodeJS.CpuUsage): ProcessFacts {
  const residentBytes = createResidentBytes();
  return {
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
      const { user, system } = process.cpuUsage(cpuStart);
      return { user: user / 1e6, system: system / 1e6 };
    },
  };
}

export const PROCESS_FACTS: ProcessFacts = processFactsSince();
