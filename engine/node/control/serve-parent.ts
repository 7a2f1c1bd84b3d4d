// What the program of a node has in common with that of an etcd member: it takes its settings from its arguments, carries out the
// messages of its parent process, and reports to it.
import { existsSync } from 'node:fs';
import { printable } from '../../protocol/bytes/printable.ts';
import { ExitCode } from '../../protocol/control/control.ts';
import type { FaultHost } from '../../protocol/control/kill-point.ts';
import { ParentProtocol, type ServedNode } from '../../replica/runtime/parent-protocol.ts';
import { FOREGROUND_CLOCK } from '../process/process-clock.ts';
import { blockEventLoop } from './block-event-loop.ts';
import { type ControlChannel, deliverMessages, unsentRequestMessages } from './control-channel.ts';
import { claimKillToken, claimToken, journalOf, saveUnsent, tallyOf } from './kill-token.ts';

export type { ServedNode };

/** Time for the last output to leave the process before it exits. */
const EXIT_GRACE_MS = 20;

function afterLastMessages(exit: () => void): void {
  void deliverMessages().then(() => setTimeout(exit, EXIT_GRACE_MS));
}

/** The settings, not checked yet. */
export function readConfig(): unknown {
  const flag = process.argv.indexOf('--config');
  const text = flag === -1 ? process.env.QUORUMLAB_NODE_CONFIG : process.argv[flag + 1];
  if (text === undefined)
    throw new Error('the configuration is missing. Pass --config JSON or set QUORUMLAB_NODE_CONFIG');
  return JSON.parse(text);
}

export function say(level: 'info' | 'warn', fields: object, message: string): void {
  process.stderr.write(
    `${printable(JSON.stringify({ at: new Date().toISOString(), level, message, ...fields }))}\n`,
  );
}

/** Ends the process with this code of ExitCode. The parent shows the message. */
export function fail(code: number, message: string): void {
  say('warn', {}, message);
  process.exitCode = code;
  afterLastMessages(() => process.exit(code));
}

export const PROCESS_FAULT_HOST: FaultHost = {
  tallyOf,
  journalOf,
  claim: claimToken,
  isUnclaimed: existsSync,
  kill(tokenPath, report) {
    if (!claimKillToken(tokenPath, report)) return false;
    afterLastMessages(() => {
      saveUnsent(tokenPath, unsentRequestMessages());
      process.kill(process.pid, 'SIGKILL');
    });
    return true;
  },
};

/** Without a channel, the protocol discards its messages. */
function protocolOn(channel: ControlChannel | null): ParentProtocol {
  return new ParentProtocol((message) => channel?.send(message), FOREGROUND_CLOCK);
}

/** Also stops on SIGTERM and SIGINT. `end` is called once the node has stopped, and ends the process. */
export function serveNode(
  node: ServedNode,
  channel: ControlChannel | null,
  end: () => void,
  protocol = protocolOn(channel),
): void {
  if (channel !== null) serveParent(node, channel, end, protocol);
  const stop = (signal: NodeJS.Signals): void => {
    node.stop(signal).then(end, (error: unknown) => fail(ExitCode.programmerError, String(error)));
  };
  process.once('SIGTERM', stop);
  process.once('SIGINT', stop);
  // Ctrl-Break, which exists only on Windows.
  process.once('SIGBREAK', stop);
  // It reaches the parent too, which decides what it means.
  if (channel !== null) process.on('SIGHUP', () => {});
}

function serveParent(
  node: ServedNode,
  channel: ControlChannel,
  end: () => void,
  protocol: ParentProtocol,
): void {
  channel.onMessage((message) => {
    if (message.type === 'pause') {
      // Both steps are synchronous, so the node does no work after its reply.
      channel.send({ type: 'done', requestId: message.requestId });
      blockEventLoop(message);
      return;
    }
    // A rejection is an internal error, which ends the process.
    void protocol.handle(message).then(() => {
      if (message.type === 'stop') afterLastMessages(end);
    });
  });
  protocol.start(node, process.pid);
  // The parent chooses the first candidate from the statuses.
  protocol.reportStatus();
}
