// Derives the transcript and the final state of a sandbox link, for both the generator and the tests.
// Neither contains explanations or error messages, which a release may reword.
import assert from 'node:assert/strict';
import type { HeldMessage } from '../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../src/analysis/model/cluster-view.ts';
import { decodeSandbox } from '../../src/shared/link-format.ts';
import type { LinkScenario } from './link-scenarios.ts';
import { type CreateBackend, type ReleaseSandbox, withSandbox } from './release-sandbox.ts';

/** A link as the release that created it replayed it. */
export interface ExpectedLink {
  /** The commands from which the release created the link. */
  scenario: LinkScenario;
  state: Record<string, string[]>;
  transcript: string[];
}

/** Executes the commands of a scenario and returns the link to the result. */
export function createLink(
  { nodes, kind = true, script }: LinkScenario,
  backend?: CreateBackend,
): Promise<string> {
  const create = async (sandbox: ReleaseSandbox) => {
    for (const line of script.flatMap((lines) => lines.split(', '))) {
      const error = await sandbox.execute(line.replace(/^!/, ''));
      assert.equal(error !== null, line.startsWith('!'), `"${line}": ${error ?? 'the command succeeded'}`);
    }
    return sandbox.createLink();
  };
  return withSandbox({ nodes, kind }, create, backend);
}

/** Lists each move of a link, followed by the messages that it caused and the node states that it changed. */
export function transcribeLink(link: string, backend?: CreateBackend): Promise<string[]> {
  const decoded = decodeSandbox(link);
  const transcribe = async (sandbox: ReleaseSandbox) => {
    const transcript: string[] = [];
    let states = (await sandbox.view()).nodes.map(describeNode);
    let lastId = 0;
    // A typed line can differ from a stored one, so the link is opened, which checks each result, and then stepped through.
    await sandbox.openLink(link);
    for (const [index, { line, ok }] of decoded.moves.entries()) {
      assert.equal(await sandbox.execute(`jump ${index + 1}`), null);
      transcript.push(ok ? line : `!${line}`);
      if (line === 'sandbox reset') lastId = 0;
      const { nodes, step } = await sandbox.view();
      assert.ok(step);
      // A message that `settle` both causes and delivers appears only in the outcomes.
      const messages = [...step.outcomes.flatMap(({ message }) => message ?? []), ...step.held];
      for (const message of messages.filter(({ id }) => id > lastId).sort((a, b) => a.id - b.id)) {
        assert.equal(message.id, ++lastId, `The transcript lacks message ${lastId} after "${line}".`);
        transcript.push(`    ${describeMessage(message)}`);
      }
      const previous = states;
      states = nodes.map(describeNode);
      transcript.push(...states.filter((state) => !previous.includes(state)).map((state) => `    ${state}`));
    }
    return transcript;
  };
  return withSandbox(decoded, transcribe, backend);
}

/** Opens a link as the playground does, and returns the final state. */
export function openLink(link: string, backend?: CreateBackend): Promise<ExpectedLink['state']> {
  const open = async (sandbox: ReleaseSandbox) => {
    await sandbox.openLink(link);
    const { nodes, step } = await sandbox.view();
    assert.ok(step?.logs);
    return {
      nodes: nodes.map(describeNode),
      logs: step.logs.map(({ nodeId, entries }) =>
        [`n${nodeId}`, ...entries.map(({ index, term }) => `${index}@${term}`)].join(' '),
      ),
      held: step.held.map(describeMessage),
      pending: [...step.pending],
      finished: (step.finished ?? []).map(({ line, ok, text }) => {
        if (!ok) return `!${line}`;
        return /\b(get|incr|retry)\b/.test(line) ? `${line}: ${text}` : line;
      }),
      violations: step.violations.map(({ rule }) => rule),
    };
  };
  return withSandbox(decodeSandbox(link), open, backend);
}

function describeMessage({ id, from, to, type, term, fields }: HeldMessage): string {
  const entries = type === 'AppendEntries' ? ` ${fields.entries}` : '';
  return `#${id} n${from}->n${to} ${type} term ${term}${entries}`;
}

function describeNode({ process, status }: ClusterView['nodes'][number]): string {
  if (process.state !== 'running' || status === null) return `n${process.nodeId} ${process.state}`;
  const { raft } = status;
  return [
    `n${process.nodeId} ${raft.role} term ${raft.currentTerm} vote ${raft.votedFor}`,
    `last ${raft.lastIndex}@${raft.lastLogTerm} commit ${raft.commitIndex}`,
    `snapshot ${raft.lastIncludedIndex} voters ${raft.configuration.voters.join() || 'none'}`,
  ].join(' ');
}
