// Executes the `logs` command: resets the sandbox, and takes its nodes through a planned history.
// docs/guides/step-mode.md defines the resulting state, which must not depend on the plan.

import { sleep } from '../../../engine/client/timer.ts';
import type { RaftStatus } from '../../../engine/protocol/control/node-status.ts';
import {
  DEFAULT_RULES,
  isRuleOn,
  type SandboxRules,
  type StepCommand,
  type StepView,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { Stepper } from '../../cluster/local/stepper.ts';
import type { Leadership } from '../../sandbox/given-logs/history-search.ts';
import { type BuiltPlan, planLogs } from '../../sandbox/given-logs/plan-logs.ts';
import { type TermLog, termLog } from '../../sandbox/given-logs/term-log.ts';
import type { LogsCommand } from '../../shared/console/commands/logs.ts';
import { SANDBOX_RULES } from '../../shared/console/sandbox-limits.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import { succeeded } from '../console/replies.ts';
import { builtLines, builtSummary, failureText } from './given-logs-text.ts';
import type { StepMode } from './step-mode.ts';

/** Copying a log takes at most two round trips per entry. */
const COPY_STEPS_MAX = 200;
/** With these, an AppendEntries carries one entry, so a follower can receive any prefix. */
const COPY_RULES: SandboxRules = { ...DEFAULT_RULES, pipelining: true, 'rejection-hints': true };

export interface GivenLogsOptions {
  /** The number of nodes after a reset. */
  nodeCount: number;
  steps: StepMode;
  supervisor: Supervisor;
  view: () => ClusterView;
  /** Executes a console line without recording it as a move. */
  execute: (line: string) => Promise<unknown>;
  /** Restarts the client IDs, and leaves no write to retry. */
  resetClient: () => void;
}

/** Rejects with the reason if there is no history to build. */
export async function requirePlan({ logs, lastTerm }: LogsCommand): Promise<BuiltPlan> {
  const plan = await planLogs(logs, lastTerm, () => sleep(0));
  if (plan.verdict !== 'built') throw new Error(failureText(plan));
  return plan;
}

/** Returns the commands that take a sandbox from the switches `from` to the switches and edits of a view. */
export function ruleChanges(
  from: SandboxRules,
  { rules, edits }: Partial<StepView>,
): Extract<StepCommand, { type: 'rule' }>[] {
  const expressions: Partial<Record<string, string>> = edits ?? {};
  return SANDBOX_RULES.flatMap((rule) => {
    const [isOn, expression] = [isRuleOn(rules ?? from, rule), expressions[rule]];
    if (isOn === isRuleOn(from, rule) && expression === undefined) return [];
    return [{ type: 'rule', rule, isOn, ...(expression !== undefined && { expression }) }];
  });
}

export class GivenLogs {
  readonly #options: GivenLogsOptions;
  readonly #stepper: Stepper;

  constructor(options: GivenLogsOptions) {
    this.#options = options;
    this.#stepper = options.supervisor.stepper;
  }

  async build(command: LogsCommand): Promise<ConsoleReply> {
    const { nodeCount, steps, supervisor, execute, resetClient } = this.#options;
    const { length } = command.logs;
    if (length !== nodeCount)
      throw new Error(
        `The sandbox started with ${nodeCount} nodes, but ${length} logs were given. Run "sandbox ${length}" first, or set "nodes: ${length}" in the lesson.`,
      );
    const plan = await requirePlan(command);
    const before = steps.view();
    await execute('sandbox reset');
    // Entries without a session leave all client IDs to the user.
    await execute('rule sessions off');
    for (const leadership of plan.history) await this.#lead(leadership);
    // A split vote and a restart replace the votes and roles, which depend on the plan.
    for (const [node, log] of command.logs.entries()) {
      await this.#campaign(node + 1, plan.lastTerm + 1);
      await execute(`restart n${node + 1}`);
      if (this.#logOf(node + 1) !== termLog(log))
        throw new Error(`The planned history did not produce the log of n${node + 1}. Run "undo".`);
    }
    await supervisor.setRules(steps.rules());
    for (const change of ruleChanges(steps.rules(), before)) await steps.perform(change);
    resetClient();
    steps.beginFromLogs(builtSummary(plan));
    return succeeded(builtLines(plan));
  }

  /** No entry commits, because the leader receives no acknowledgement for an entry of its own term. */
  async #lead({ term, leader, voters, logs }: Leadership): Promise<void> {
    const { supervisor, execute } = this.#options;
    const leaderId = leader + 1;
    await supervisor.setRules(COPY_RULES);
    await this.#campaign(leaderId, term);
    for (const voter of voters) await this.#stepper.deliver({ from: leaderId, to: voter + 1 });
    for (const { id, type } of this.#stepper.held)
      if (type === 'RequestVote') await this.#stepper.drop({ id });
    for (const voter of voters) await this.#stepper.deliver({ from: voter + 1, to: leaderId });
    const inherited = this.#logOf(leaderId).length;
    const followers = [...logs.entries()].filter(
      ([node, log]) => node !== leader && log !== this.#logOf(node + 1),
    );
    for (const [node, log] of followers) await this.#copy(leaderId, node + 1, log.slice(0, inherited));
    // Each write now sends all unacknowledged entries.
    await supervisor.setRules(DEFAULT_RULES);
    for (let index = inherited + 1; index <= (logs[leader]?.length ?? 0); index++) {
      await this.#stepper.drop('all');
      await execute(`at n${leaderId} set k${index} ${term}`);
      for (const [node, log] of followers)
        if (log.length === index) await this.#copy(leaderId, node + 1, log);
    }
    await execute(`restart n${leaderId}`);
    await sleep(0);
  }

  /** Afterwards, only the node's requests for `term` are held. */
  async #campaign(nodeId: NodeId, term: number): Promise<void> {
    for (let current = this.#raftOf(nodeId).currentTerm; current < term; current++) {
      await this.#stepper.drop('all');
      await this.#stepper.timeout(nodeId);
    }
  }

  /** Exchanges messages until the follower's log starts with `prefix`. */
  async #copy(leaderId: NodeId, followerId: NodeId, prefix: TermLog): Promise<void> {
    for (let step = 0; step < COPY_STEPS_MAX && !this.#logOf(followerId).startsWith(prefix); step++) {
      const { held } = this.#stepper;
      const next = held.find(({ to }) => to === followerId) ?? held.find(({ from }) => from === followerId);
      await (next === undefined ? this.#stepper.timeout(leaderId) : this.#stepper.deliver({ id: next.id }));
    }
  }

  #logOf(nodeId: NodeId): TermLog {
    const { logTerms, lastIndex } = this.#raftOf(nodeId);
    return termLog(
      Array.from({ length: lastIndex }, (_, at) => logTerms.findLast(([first]) => first <= at + 1)?.[1] ?? 0),
    );
  }

  #raftOf(nodeId: NodeId): RaftStatus {
    const status = this.#options.view().nodes.find(({ process }) => process.nodeId === nodeId)?.status;
    if (!status) throw new Error(`n${nodeId} stopped while the logs were being built.`);
    return status.raft;
  }
}
