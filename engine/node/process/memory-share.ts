// How much memory a node gives its keys. One that runs out of memory ends, and does so again at every start.
import { totalmem } from 'node:os';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import { processLimit } from './process-limit.ts';

/** Three nodes often share a machine, and under heavy writes each takes about four times the size of its keys. */
const SHARE = 1 / 16;

/** Of the machine, or less where a container or `ulimit` says so. */
function memoryBytes(): number {
  const all = totalmem();
  return Math.min(all, process.constrainedMemory() || all, processLimit('data size') ?? all);
}

/** The same settings with `keyspaceBytesMax`, unless they have one. */
export function withMemoryShare(config: NodeConfig, bytes = memoryBytes()): NodeConfig {
  const keyspaceBytesMax = config.limits.keyspaceBytesMax ?? Math.floor(bytes * SHARE);
  return { ...config, limits: { ...config.limits, keyspaceBytesMax } };
}
