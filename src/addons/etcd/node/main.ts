// The program of a member of etcd, started like that of one of our own nodes: engine/node/main.ts.

import { openControlChannel } from '../../../../engine/node/control/control-channel.ts';
import { fail, readConfig, say, serveNode } from '../../../../engine/node/control/serve-parent.ts';
import { installHostCodecs } from '../../../../engine/node/process/host-codecs.ts';
import { exitOnInternalError } from '../../../../engine/node/process/internal-errors.ts';
import { ExitCode } from '../../../../engine/protocol/control/control.ts';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import { EtcdNode } from './etcd-node.ts';

async function main(): Promise<void> {
  const channel = openControlChannel();
  // etcd ends with this process: cluster/local/process-guard.ts.
  channel?.onGone(() => process.kill(process.pid, 'SIGKILL'));
  installHostCodecs(null);
  const node = await EtcdNode.start(parseNodeConfig(readConfig()), {
    events: (events) => channel?.send({ type: 'events', events }),
    log: {
      info: (fields, message) => say('info', fields, message),
      warn: (fields, message) => say('warn', fields, message),
    },
    ended: ({ code, signal, reason }) => {
      // Ends by the same signal, so that the parent sees how etcd was killed.
      if (signal !== null) process.kill(process.pid, signal);
      else fail(ExitCode.badConfiguration, `etcd exited with code ${code}: ${reason}`);
    },
  });
  serveNode(node, channel, () => process.exit(ExitCode.stopped));
}

exitOnInternalError((fields, message) => say('warn', fields, message));

main().catch((error: unknown) => {
  fail(ExitCode.badConfiguration, error instanceof Error ? error.message : String(error));
});
