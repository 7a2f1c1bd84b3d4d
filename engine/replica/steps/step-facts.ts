// What was observed of a node during one step.
import type { NodeEvent } from '../../protocol/control/node-status.ts';
import type { EditableRule, RuleDecision } from '../../protocol/control/stepping.ts';
import type { CoreStatus } from '../../raft/status.ts';
import type { Message, NodeId } from '../../raft/types.ts';

export interface StepFacts {
  nodeId: NodeId;
  before: CoreStatus;
  after: CoreStatus;
  events: readonly NodeEvent['event'][];
  sent: readonly Message[];
  /** The evaluations of edited rules, which only a sandbox has. */
  decisions?: readonly RuleDecision[];
  isWaitingForDisk: boolean;
}

export function decisionOf({ decisions }: StepFacts, rule: EditableRule): RuleDecision | undefined {
  return decisions?.find((decision) => decision.rule === rule);
}
