// A sandbox for tests, driven through the window's calls.

import { onTestFinished } from 'vitest';
import type { SandboxKind } from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { lessonFiles } from '../../../../src/backend/lessons/lesson-files.ts';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';

export type Sandbox = Awaited<ReturnType<typeof openSandbox>>;

/** The sandbox is closed when the test ends. */
export async function openSandbox(nodes = 3, sandbox: SandboxKind = 'paper') {
  const host = await createMemoryBackend({
    lessons: lessonFiles('lessons'),
    system: 'test',
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
    nodes,
    sandbox,
  });
  onTestFinished(() => host.close());
  await host.started;
  const view = () => host.call('cluster:view', undefined);
  const execute = (line: string) => host.call('console:execute', { line, confirmed: true });
  /** Runs the commands, which are separated by commas outside parentheses, and returns the text of the last reply. */
  const run = async (script: string): Promise<string> => {
    let text = '';
    for (const line of script.split(/, (?![^(]*\))/)) {
      const reply = await execute(line);
      text = reply.lines.map((each) => each.text).join('\n');
      if (!reply.ok) throw new Error(`${line}: ${text}`);
    }
    return text;
  };
  /** The state that must depend only on the moves in effect. */
  const state = async () => {
    // A command waits until the nodes have caught up with a jump.
    await execute('messages');
    const { nodes: all, step, judgement } = await view();
    const logs = await Promise.all(all.map(({ process: { nodeId } }) => logOf(nodeId)));
    const moves = { ...step?.moves, canRedo: undefined, history: undefined };
    return { nodes: all.map(nodeState), logs, step: { ...step, moves }, broken: judgement?.broken?.message };
  };
  const logOf = (nodeId: number) =>
    host.call('node:entries', { nodeId, from: 1, count: 200 }).then(
      ({ entries }) => entries.map(({ term, words, checksum }) => [term, words, checksum]),
      () => null,
    );
  return { host, view, execute, run, state };
}

function nodeState({ process, status, lastWords, disk, links }: ClusterView['nodes'][number]) {
  const raft = (status ?? lastWords)?.raft;
  // `lagMs` is measured when the node reports, which a rejected request also makes it do.
  const progress = raft?.progress.map(({ lagMs: _, ...follower }) => follower);
  return { state: process.state, raft: { ...raft, progress }, disk, links };
}
