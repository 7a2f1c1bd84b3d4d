// Records and replays faults that no command of the app caused, for both the generator and the tests.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterView } from '../../src/analysis/model/cluster-view.ts';
import type { InjectedFault } from '../../src/analysis/model/fault-result.ts';
import type { PanelHost } from '../../src/backend/local-backend.ts';
import type { Playback } from '../../src/playback/playback.ts';
import type { excerptOf } from '../../src/playback/trim-recording.ts';

export const OUTSIDE_FAULTS_RECORDING = 'recording-outside-faults';

const DEADLINE_MS = 60_000;
const FAULTS = [
  { signal: 'SIGKILL', kind: 'exit', remedy: 'restart' },
  { signal: 'SIGSTOP', kind: 'silence', remedy: 'resume' },
];

export interface OutsideFaults {
  faults: (Pick<InjectedFault, 'kind' | 'nodeId' | 'wasLeader' | 'at' | 'endedAt'> & {
    observed?: unknown;
  })[];
  /** The node's state after each change of its process. `signal` is that of its last exit. */
  processes: { nodeId: number; state: string; signal: string | null; silentSince: number | null }[];
}

/** Kills the leader and freezes its successor by pid. Returns the text of the recording. */
export async function recordOutsideFaults(backend: PanelHost, excerpt: typeof excerptOf): Promise<string> {
  const from = Date.now();
  await execute(backend, 'load 5 --clients 1');
  for (const { signal, kind, remedy } of FAULTS) {
    const { nodes } = await waitFor(backend, 'a write', ({ workload }) => Boolean(workload?.acknowledged));
    const leader = nodes.find(({ status }) => status?.raft.role === 'leader')?.process;
    assert.ok(leader?.pid, 'The cluster has no running leader.');
    process.kill(leader.pid, signal);
    await waitFor(
      backend,
      `the election after ${signal}`,
      ({ faultResult }) =>
        faultResult?.faults.at(-1)?.kind === kind &&
        faultResult.observations.some((each) => each.kind === 'leaderElected'),
    );
    // The fault stays visible for several samples of the replay.
    await sleep(500);
    await execute(backend, `${remedy} n${leader.nodeId}`);
    await waitFor(
      backend,
      'the recovery',
      ({ faultResult }) => faultResult?.endedAt != null && faultResult.verdict.loss.kind === 'checked',
    );
  }
  const texts = await excerpt((at) => backend.call('tape:chunk', { at }), { from, to: Date.now() + 1000 });
  return texts.join('');
}

/** Returns the last state of each fault that the replay shows, and the states of the processes. */
export function replayOutsideFaults(playback: Playback): OutsideFaults {
  const incidents = new Map<number, readonly InjectedFault[]>();
  const processes: OutsideFaults['processes'] = [];
  for (const { at, item } of playback.items) {
    if (item.type !== 'faultResult' && item.type !== 'process') continue;
    const { faultResult, nodes } = playback.viewAt(at);
    // A failover can be recorded before the fault that explains it.
    if (faultResult && faultResult.faults[0]?.kind !== 'failover')
      incidents.set(faultResult.id, faultResult.faults);
    if (item.type !== 'process') continue;
    const node = nodes.find(({ process }) => process.nodeId === item.process.nodeId);
    assert.ok(node, `The replay does not show n${item.process.nodeId}.`);
    const { nodeId, state, exit, silentSince = null } = node.process;
    processes.push({ nodeId, state, signal: exit?.signal ?? null, silentSince });
  }
  return { faults: [...incidents.values()].flat().map(pinnedForm), processes };
}

/** The expected files list an exit as an observed kill, and a silence as an observed pause. */
function pinnedForm(fault: InjectedFault): OutsideFaults['faults'][number] {
  const { kind, nodeId, wasLeader, at, endedAt } = fault;
  const common = { nodeId, wasLeader, at, endedAt };
  if (kind === 'exit')
    return { ...common, kind: 'kill', observed: { code: fault.code, signal: fault.signal } };
  return kind === 'silence' ? { ...common, kind: 'pause', observed: kind } : { ...common, kind };
}

async function execute(backend: PanelHost, line: string): Promise<void> {
  const reply = await backend.call('console:execute', { line });
  assert.ok(reply.ok, `"${line}": ${JSON.stringify(reply.lines)}`);
}

async function waitFor(
  backend: PanelHost,
  name: string,
  isMet: (view: ClusterView) => boolean,
): Promise<ClusterView> {
  const deadline = performance.now() + DEADLINE_MS;
  for (;;) {
    const view = await backend.call('cluster:view', undefined);
    if (isMet(view)) return view;
    assert.ok(
      performance.now() < deadline,
      `Timed out waiting for ${name}: ${JSON.stringify(view.faultResult)}`,
    );
    await sleep(50);
  }
}
