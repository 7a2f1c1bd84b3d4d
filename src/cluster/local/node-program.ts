// The executable and the arguments of a node that runs as an operating system process.

import { dirname, join } from 'node:path';
import type { NodeMessage } from '../../../engine/protocol/control/control.ts';
import { nodeConfigSchema } from '../../../engine/protocol/control/node-config.ts';
import { SECRET_VARIABLES, SECRETS } from '../../../engine/protocol/control/secrets.ts';
import { engineNamed } from '../engines.ts';
import type { NodeLaunch, NodeSettings } from './node-launcher.ts';

/** The program of a node beside that of our own nodes, `entryPath`. */
export function programOf(entryPath: string, { engine = 'quorumlab' }: Pick<NodeLaunch, 'engine'>): string {
  const { adapter } = engineNamed(engine);
  return adapter === undefined ? entryPath : join(dirname(entryPath), adapter);
}

/**
 * Returns the arguments of a node's program. Valid settings are also passed with their defaults filled in, so that the node
 * need not load the schema. The node reports invalid settings itself.
 */
export function argumentsOf(settings: NodeSettings): string[] {
  const { stepping: _stepping, syncsEachEntry: _syncsEachEntry, ...config } = settings;
  const { data } = nodeConfigSchema.safeParse(config);
  const validated = data === undefined ? [] : ['--validated-config', JSON.stringify(data)];
  return ['--config', JSON.stringify(settings), ...validated];
}

/** Returns the environment of a node's program. */
export function environmentOf({ secrets = {} }: Pick<NodeLaunch, 'secrets'>): NodeJS.ProcessEnv {
  const variables = SECRETS.map((secret) => [SECRET_VARIABLES[secret], secrets[secret] ?? '']);
  return { ...process.env, ...Object.fromEntries(variables) };
}

/** Only checks that there is a `type`: the node is trusted with the rest. */
export function isNodeMessage(message: unknown): message is NodeMessage {
  return typeof message === 'object' && message !== null && 'type' in message;
}
