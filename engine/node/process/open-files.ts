// How many files and sockets the system lets this process open. A node that has no more left cannot go on with its log.

import type { Logger } from '../../platform/log.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import { processLimit } from './process-limit.ts';

/** For the log, snapshots, peers, and connections that are refused. */
const RESERVED = 256;

/** The same settings with no more connections than the system allows. */
export function withinOpenFiles(
  config: NodeConfig,
  log: Logger,
  filesMax = processLimit('open files'),
): NodeConfig {
  const { limits } = config;
  const connectionsMax = filesMax === null ? limits.connectionsMax : Math.max(1, filesMax - RESERVED);
  if (limits.connectionsMax <= connectionsMax) return config;
  log.warn(
    { filesMax, connectionsMax },
    `client connections are limited to ${connectionsMax} instead of ${limits.connectionsMax}, because the open file limit is ${filesMax} (ulimit -n)`,
  );
  return { ...config, limits: { ...limits, connectionsMax } };
}
