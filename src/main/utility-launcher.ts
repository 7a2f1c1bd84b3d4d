// Starts nodes as Electron utility processes, for the desktop app. All others use
// src/cluster/local/child-process-launcher.ts.
import { type UtilityProcess, utilityProcess } from 'electron';
import { READ_RECEIPT } from '../../engine/protocol/control/control.ts';
import type { NodeLauncher, ProcessEnd } from '../cluster/local/node-launcher.ts';
import { argumentsOf, environmentOf, isNodeMessage, programOf } from '../cluster/local/node-program.ts';
import { finishTask } from '../cluster/local/node-task.ts';
import { controlProcess } from '../cluster/local/process-control.ts';
import { logProcess } from '../cluster/local/process-log.ts';

const EXIT_EVENT_MS_MAX = 2000;

function fork(path: string, args: string[], serviceName: string, env = process.env): UtilityProcess {
  const child = utilityProcess.fork(path, args, { serviceName, env, stdio: ['ignore', 'pipe', 'pipe'] });
  child.on('message', (message: unknown) => message === READ_RECEIPT && child.postMessage(READ_RECEIPT));
  // After a fatal V8 error, `exit` follows and reports the failure. Without a listener, Electron would open a dialog.
  return child.on('error', () => {});
}

export function createUtilityLauncher({ entryPath }: { entryPath: string }): NodeLauncher {
  return {
    runTask(args, signal) {
      const child = fork(entryPath, [...args], 'quorumlab task');
      // A utility process cannot be killed before it has spawned.
      child.once('spawn', () => signal?.aborted && child.kill());
      signal?.addEventListener('abort', () => child.kill());
      return finishTask(
        { out: child.stdout, error: child.stderr },
        (onExit) => child.on('exit', onExit),
        signal,
      );
    },
    launch(launch) {
      const { settings, logPath, listener } = launch;
      // The V8 flags of node-arguments.ts are left out, because they trade memory for peak throughput.
      const child = fork(
        programOf(entryPath, launch),
        argumentsOf(settings),
        `quorumlab n${settings.nodeId}`,
        environmentOf(launch),
      );
      const log = logProcess(logPath, { out: child.stdout, error: child.stderr }, listener.onLine);
      const control = controlProcess(launch);
      let ended = false;
      let hasReported = false;
      child.on('spawn', () => control.spawned(child.pid ?? 0));
      child.on('message', (message: unknown) => {
        hasReported = true;
        if (!ended && isNodeMessage(message)) control.received(message);
      });
      const exited = async (end: Pick<ProcessEnd, 'code' | 'signal'>): Promise<void> => {
        if (ended) return;
        ended = true;
        // Only a node that exits with an error writes a last report.
        if (end.code) await log.drain();
        log.close();
        control.exited({ ...end, errorTail: log.tail() });
      };
      child.on('exit', (code) => exited(endOf(code)));
      // Electron emits no `exit` for a process that dies just after its start, as by Ctrl-C. Its output still ends.
      child.stderr?.once('end', () => {
        if (!hasReported) setTimeout(() => exited({ code: null, signal: null }), EXIT_EVENT_MS_MAX);
      });
      return {
        ...control.methods,
        send(message) {
          if (!ended) child.postMessage(message);
        },
      };
    },
  };
}

/** Except on Windows, Electron reports the number of a signal as the exit code, plus 128 after a core dump. A node's own exit codes differ. */
const SIGNALS: ReadonlyMap<number, string> = new Map([
  [6, 'SIGABRT'],
  [9, 'SIGKILL'],
  [11, 'SIGSEGV'],
  [15, 'SIGTERM'],
]);

function endOf(code: number): Pick<ProcessEnd, 'code' | 'signal'> {
  const signal = process.platform === 'win32' ? undefined : SIGNALS.get(code % 128);
  return signal === undefined ? { code, signal: null } : { code: null, signal };
}
