// The program of a node's process. It runs a node with the given settings, and carries out the messages of its parent process.
// With one of TASK_FLAGS, it runs that task on data directories and exits.
import { installFaults } from '../faults/install-faults.ts';
import { ExitCode, type NodeMessage } from '../protocol/control/control.ts';
import type { NodeConfig } from '../protocol/control/node-config.ts';
import { secretsOf } from '../protocol/control/secrets.ts';
import { SPARE_FLAG } from '../protocol/control/spare.ts';
import { ParentProtocol } from '../replica/runtime/parent-protocol.ts';
import type { NodeHost } from '../replica/runtime/running-node.ts';
import { type ControlChannel, openControlChannel } from './control/control-channel.ts';
import { fail, PROCESS_FAULT_HOST, readConfig, say, serveNode } from './control/serve-parent.ts';
import { runSpare } from './control/spare-process.ts';
import { type RunningNode, startNode, WHOLE_PROCESS } from './node.ts';
import { installHostCodecs } from './process/host-codecs.ts';
import { exitOnInternalError } from './process/internal-errors.ts';
import type { NodeScope } from './process/node-scope.ts';

const TASK_FLAGS: readonly string[] = ['--corrupt-record', '--repair-logs', '--predict-recovery'];

/** Writes the result to standard output, as one line of JSON. */
async function runTask(args: readonly string[]): Promise<void> {
  const { runDiskTask } = await import('./disk/disk-tasks.ts');
  installHostCodecs(null);
  const result = await runDiskTask(args);
  process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(ExitCode.stopped));
}

/**
 * The parent adds `stepping: true` to start a node in step mode, and `syncsEachEntry: true` to turn group commit off. They
 * are not settings, and have no effect on a node without a parent.
 */
function splitParentOptions(input: unknown): {
  settings: unknown;
  isStepping: boolean;
  syncsEachEntry: boolean;
} {
  if (typeof input !== 'object' || input === null || !('stepping' in input || 'syncsEachEntry' in input))
    return { settings: input, isStepping: false, syncsEachEntry: false };
  const { stepping, syncsEachEntry, ...settings } = input as Record<string, unknown>;
  return { settings, isStepping: stepping === true, syncsEachEntry: syncsEachEntry === true };
}

/** Uses the result of the parent's validation if there is one, because loading the schema delays the start. */
async function configFrom(settings: unknown): Promise<NodeConfig> {
  const flag = process.argv.indexOf('--validated-config');
  if (flag !== -1) return JSON.parse(process.argv[flag + 1] ?? '') as NodeConfig;
  const { parseNodeConfig } = await import('../protocol/control/node-config.ts');
  return parseNodeConfig(settings);
}

async function main(): Promise<void> {
  const taskFlag = process.argv.findIndex((flag) => TASK_FLAGS.includes(flag));
  if (taskFlag !== -1) return runTask(process.argv.slice(taskFlag));
  const channel = openControlChannel();
  // When the parent is gone, the node must end at once, also when its disk hangs. Nobody reads its exit code, and everything
  // that was acknowledged is on disk.
  channel?.onGone(() => process.kill(process.pid, 'SIGKILL'));
  if (!process.argv.includes(SPARE_FLAG)) return void (await serve(channel));
  await new Promise<void>((onServing) => {
    runSpare((scope) => serve(channel, scope).finally(onServing)).catch(failToStart);
  });
}

/** Starts the node that the arguments describe. Only a spare process has a scope. */
async function serve(channel: ControlChannel | null, scope?: NodeScope): Promise<RunningNode> {
  const { settings, isStepping, syncsEachEntry } = splitParentOptions(readConfig());
  const config = { ...(await configFrom(settings)), ...secretsOf(process.env) };
  installHostCodecs(config);
  const parts = scope ?? WHOLE_PROCESS;
  const send = (message: NodeMessage): void => {
    if (!scope?.isClosed) channel?.send(message);
  };
  const protocol = new ParentProtocol(send, parts.foregroundTimers);
  const faults = { host: PROCESS_FAULT_HOST, send, reportsRequests: config.reportRequests === true };
  const host: NodeHost = {
    ...protocol.callbacks(isStepping && channel !== null),
    syncsEachEntry: syncsEachEntry && channel !== null,
    fatal: fail,
    extend: channel === null ? undefined : (node) => installFaults(node, faults),
    log: {
      info: (fields, message) => say('info', fields, message),
      warn: (fields, message) => say('warn', fields, message),
    },
  };
  const node = await startNode(config, host, parts);
  const end = (): void => {
    // `process.exit` waits for all file operations, and with a disk that hangs it would wait for ever. Then SIGKILL loses
    // nothing that was acknowledged. [W11]
    if (node.diskHangs) process.kill(process.pid, 'SIGKILL');
    process.exit(ExitCode.stopped);
  };
  serveNode(node, channel, end, protocol);
  return node;
}

function failToStart(error: unknown): void {
  fail(ExitCode.badConfiguration, error instanceof Error ? error.message : String(error));
}

exitOnInternalError((fields, message) => say('warn', fields, message));

/** Resolves when the first node serves, or has failed to start. */
export const started: Promise<void> = main().catch(failToStart);
