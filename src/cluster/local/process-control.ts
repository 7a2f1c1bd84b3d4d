// Pauses and kills a node's process. A pause is SIGSTOP, or on Windows a request to the node to block its event loop.
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { createKillToken, takeKillReport, takeUnsent } from '../../../engine/node/control/kill-token.ts';
import { removeFile } from '../../../engine/node/disk/remove-path.ts';
import type { NodeMessage } from '../../../engine/protocol/control/control.ts';
import type { KillToken } from '../../../engine/protocol/control/kill-point.ts';
import { engineNamed } from '../engines.ts';
import type { ClusterFolder } from './cluster-host.ts';
import type { NodeLaunch, NodeProcess, ProcessEnd } from './node-launcher.ts';
import { guardProcess } from './process-guard.ts';

/** `signal` pauses any process, except on Windows. `request` pauses only Quorumlab nodes, on every system. */
export type PauseMethod = 'signal' | 'request';

const DEFAULT_PAUSE_METHOD: PauseMethod = process.platform === 'win32' ? 'request' : 'signal';

interface ProcessPause {
  /** Resolves when the pause has taken effect, or when the node has failed to confirm it. Never rejects. */
  readonly started: Promise<unknown>;
  resume(): void;
  /** Frees the resources of the pause after the process has exited. Never throws. */
  release(): void;
}

export interface ProcessControl {
  /** The part of `NodeProcess` that is the same for every launcher of operating system processes. */
  readonly methods: Omit<NodeProcess, 'send'>;
  /** Returns whether the node has become ready, and is neither paused nor killed. */
  isResponsive(): boolean;
  /** The launcher calls this when the process exists. */
  spawned(pid: number): void;
  /** The launcher calls this for each message from the process. */
  received(message: NodeMessage): void;
  /** The launcher calls this when the process has exited. */
  exited(end: ProcessEnd): void;
}

export function controlProcess(
  { engine = 'quorumlab', logPath, settings, listener }: NodeLaunch,
  pauseMethod: PauseMethod = DEFAULT_PAUSE_METHOD,
): ProcessControl {
  let pid = 0;
  let isReady = false;
  let isKilled = false;
  let pause: ProcessPause | null = null;
  return {
    isResponsive: () => isReady && !isKilled && pause === null,
    spawned(spawnedPid) {
      pid = spawnedPid;
      listener.onSpawned(pid);
      if (isKilled) sendSignal(pid, 'SIGKILL');
    },
    received(message) {
      // An etcd member is a child of the launched adapter, and signals must reach the member.
      if (message.type === 'ready' && pid !== 0) pid = message.pid;
      isReady ||= message.type === 'ready';
      listener.onMessage(message);
    },
    exited(end) {
      const killPoint = takeKillReport(dirname(logPath), pid);
      if (killPoint !== undefined)
        for (const message of takeUnsent(dirname(logPath), pid)) listener.onMessage(message);
      pid = 0;
      pause?.release();
      pause = null;
      listener.onExit({ ...end, killPoint, hidesSignal: process.platform === 'win32' });
    },
    methods: {
      pausesBySignal: pauseMethod === 'signal',
      kill() {
        isKilled = true;
        sendSignal(pid, 'SIGKILL');
      },
      pause(request) {
        if (pauseMethod === 'request' && !engineNamed(engine).pausesOnRequest) {
          throw new Error(
            `n${settings.nodeId} cannot be paused: ${engine} needs SIGSTOP for that, which Windows does not have. Cut the node's links instead, which has the same effect on its peers.`,
          );
        }
        pause =
          pauseMethod === 'signal'
            ? pauseBySignal(pid)
            : pauseByRequest(resolve(dirname(logPath)), (markerPath) =>
                request({ type: 'pause', markerPath, parentPid: process.pid }),
              );
        return pause.started;
      },
      resume() {
        if (pause !== null) pause.resume();
        else if (pauseMethod === 'signal') sendSignal(pid, 'SIGCONT');
        pause = null;
      },
    },
  };
}

/** Creates the token of a kill point beside the nodes' logs, where `controlProcess` looks for the claim. */
export function killTokenOf(folder: ClusterFolder): KillToken {
  return createKillToken(resolve(dirname(folder.logPath(1))));
}

function pauseBySignal(pid: number): ProcessPause {
  const guard = guardProcess(pid, 'CONT');
  sendSignal(pid, 'SIGSTOP');
  return {
    started: Promise.resolve(),
    resume: () => {
      guard.release();
      sendSignal(pid, 'SIGCONT');
    },
    release: () => guard.release(),
  };
}

/** Creates a marker file in `directory` and passes its path to `request`. The node blocks until the file is deleted. */
function pauseByRequest(directory: string, request: (markerPath: string) => Promise<unknown>): ProcessPause {
  // Each pause has its own file, so a request that the node reads late does not act on a later pause.
  const markerPath = join(directory, `pause-${randomUUID()}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(markerPath, '');
  const resume = (): void => removeFile(markerPath);
  return {
    // A busy node replies late, and still pauses when it reads the request.
    started: request(markerPath).catch(() => undefined),
    resume,
    release: () => {
      try {
        resume();
      } catch {
        // No process reads the empty file again.
      }
    },
  };
}

/** Does nothing when there is no pid yet, or when the process has just exited. */
function sendSignal(pid: number, name: NodeJS.Signals): void {
  if (pid === 0) return;
  try {
    process.kill(pid, name);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Windows denies access to a process that is already terminating.
    const isGone = code === 'ESRCH' || (code === 'EPERM' && process.platform === 'win32');
    if (!isGone) throw error;
  }
}
