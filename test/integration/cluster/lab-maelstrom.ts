// Starts Maelstrom nodes for a test, and drives the timerless Raft node in lab-maelstrom-fixture.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { checkRun } from '../../../src/addons/lab/cli/maelstrom-verdict.ts';
import { MaelstromCluster } from '../../../src/addons/lab/maelstrom/cluster.ts';
import type { ClientRequest, ClusterOptions } from '../../../src/addons/lab/maelstrom/types.ts';
import type { TapeLine } from '../../../src/analysis/model/recording-line.ts';

export const NO_TIMEOUT_MS = 600_000;

export function raftNode(...options: string[]) {
  return [process.execPath, join(import.meta.dirname, 'lab-maelstrom-fixture', 'raft-node.mjs'), ...options];
}

/** A node that replies to `init` and then runs `script`. A shell starts much faster than Node.js. */
export function shellNode(script: string) {
  const initOk = JSON.stringify({ src: 'n', dest: 'c0', body: { type: 'init_ok', in_reply_to: 1 } });
  return ['sh', '-c', `read -r init; echo '${initOk}'; ${script}`];
}

export function temporaryDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-maelstrom-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export class TestLab {
  readonly cluster: MaelstromCluster;
  readonly lines: TapeLine[] = [];
  #lastValue = 0;

  constructor(command: readonly string[], options: Partial<ClusterOptions> = {}) {
    const limits = { initTimeoutMs: NO_TIMEOUT_MS, silenceMs: NO_TIMEOUT_MS, ...options.limits };
    this.cluster = new MaelstromCluster({
      command,
      nodes: 3,
      directory: temporaryDirectory(),
      ...options,
      limits,
    });
    this.cluster.onLine((line) => this.lines.push(line));
    onTestFinished(() => this.cluster.close());
  }

  call(nodeId: number, request: ClientRequest) {
    return this.cluster.call(request, { nodeId, timeoutMs: NO_TIMEOUT_MS });
  }

  /** Waits until a round of pings causes no message between nodes. A node handles its input in order. */
  async settle() {
    for (let isBusy = true; isBusy; ) {
      const from = this.lines.length;
      const running = this.cluster.nodeIds.filter((nodeId) => this.cluster.stateOf(nodeId) === 'up');
      await Promise.all(running.map((nodeId) => this.call(nodeId, { f: 'read', key: 'ping' })));
      isBusy = this.lines.slice(from).some((line) => line.process === undefined);
    }
  }

  async trigger(nodeId: number, key: 'campaign' | 'replicate') {
    await this.call(nodeId, { f: 'read', key });
    await this.settle();
  }

  /** Does not wait for the reply, which a partitioned leader never sends. */
  async submit(nodeId: number, f: 'read' | 'write') {
    void this.call(nodeId, f === 'read' ? { f, key: 'x' } : { f, key: 'x', value: ++this.#lastValue });
    await this.settle();
  }

  async report() {
    await this.cluster.close();
    return checkRun(this.cluster, false);
  }
}
