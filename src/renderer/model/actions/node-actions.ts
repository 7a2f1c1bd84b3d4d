// The actions on one node.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { membershipOf } from '../../../analysis/model/membership.ts';
import { isSuspended } from '../../../analysis/model/process-state.ts';
import { type Mode, profileOfMode } from '../../../shared/mode.ts';
import { nodeName } from '../text/appearance.ts';
import { type Action, type ActionEntry, SEPARATOR, target } from './action.ts';
import { diskActions, powerCutAction } from './disk-actions.ts';
import { linkCommand } from './link-actions.ts';

export function nodeActions(mode: Mode, view: ClusterView, node: NodeView, platform?: string): ActionEntry[] {
  // A recording supports no action, and can have very many nodes.
  if (mode.cluster === 'recording') return [];
  const { nodeId, isElsewhere } = node.process;
  const name = nodeName(nodeId);
  const peers = view.nodes.map(({ process }) => process.nodeId).filter((id) => id !== nodeId);
  const members = mode.cluster === 'sandbox' ? [sandboxMembership(view, nodeId)] : memberActions(node);
  if (isElsewhere) return [cutActions(nodeId, peers), SEPARATOR, ...members];
  return [
    ...(mode.time === 'stepping' ? [powerCutAction(nodeId), SEPARATOR] : []),
    ...processActions(mode, node, platform),
    SEPARATOR,
    ...leadershipActions(node, peers),
    {
      label: 'Snapshot now',
      paletteLabel: `Snapshot ${name} now`,
      hint: 'compacts the log',
      command: { type: 'snapshot', target: target(nodeId), compact: true },
    },
    SEPARATOR,
    { label: 'Disk fault', entries: diskActions(mode, view, node) },
    cutActions(nodeId, peers),
    {
      label: `Remove all faults of ${name}`,
      command: { type: 'faultClear', target: target(nodeId) },
    },
    SEPARATOR,
    ...members,
  ];
}

/** Returns the action of the card's main button: Kill, or Restart if the node is down. */
export function mainAction(mode: Mode, nodeId: NodeId, isDown: boolean): Action {
  if (!isDown) return { ...processAction('Kill', 'kill', nodeId), tone: 'danger' };
  const loss = profileOfMode(mode).unsupported.persistence;
  if (loss === undefined) return processAction('Restart', 'restart', nodeId);
  return { ...processAction('Wipe and restart', 'restart', nodeId), description: `${loss}.` };
}

function processAction(label: string, type: 'kill' | 'pause' | 'resume' | 'restart', nodeId: NodeId): Action {
  return { label, paletteLabel: `${label} ${nodeName(nodeId)}`, command: { type, target: target(nodeId) } };
}

function processActions(mode: Mode, { process }: NodeView, platform?: string): Action[] {
  const { nodeId, isSimulated } = process;
  const signal = (name: string) => (isSimulated || platform === 'win32' ? undefined : name);
  return [
    { ...mainAction(mode, nodeId, false), hint: signal('SIGKILL') },
    isSuspended({ process })
      ? { ...processAction('Resume', 'resume', nodeId), hint: signal('SIGCONT') }
      : { ...processAction('Pause', 'pause', nodeId), hint: signal('SIGSTOP') },
    { label: 'Stop gracefully', command: { type: 'stop', target: target(nodeId) } },
    mainAction(mode, nodeId, true),
  ];
}

function leadershipActions({ process: { nodeId }, status }: NodeView, peers: NodeId[]): ActionEntry[] {
  const transfer = (successor: NodeId | null): Action => ({
    label: `To ${successor === null ? 'the most up-to-date follower' : nodeName(successor)}`,
    command: { type: 'stepDown', target: target(nodeId), successor },
  });
  return [
    { label: 'Transfer leadership', entries: [null, ...peers].map(transfer) },
    {
      label: 'Start election',
      paletteLabel: `Start an election on ${nodeName(nodeId)}`,
      hint: status?.raft.leaderId
        ? 'rejected while the leader is healthy'
        : 'without waiting for the timeout',
      command: { type: 'campaign', target: target(nodeId) },
    },
  ];
}

function cutActions(nodeId: NodeId, peers: NodeId[]): ActionEntry {
  return {
    label: 'Cut link',
    entries: [
      ...peers.map((peer) => ({ label: `To ${nodeName(peer)}`, command: linkCommand(nodeId, peer) })),
      SEPARATOR,
      { label: 'To all nodes', hint: 'isolate', command: { type: 'partition', groups: [[target(nodeId)]] } },
    ],
  };
}

function memberActions({ process: { nodeId }, status }: NodeView): Action[] {
  const membership = status && membershipOf(status.raft.configuration, nodeId);
  const remove: Action = { ...removal('Remove from cluster…', nodeId), tone: 'danger', input: 'form' };
  if (membership !== 'learner' && membership !== 'outside') return [remove];
  return [
    membership === 'learner'
      ? { label: 'Promote to voter', command: { type: 'memberPromote', nodeId } }
      : { label: 'Add to the cluster', hint: 'joins as a learner', command: { type: 'memberAdd', nodeId } },
    remove,
  ];
}

/** A sandbox changes its membership one configuration entry at a time. */
function sandboxMembership(view: ClusterView, nodeId: NodeId): ActionEntry {
  const name = nodeName(nodeId);
  const learners = leaderOf(view)?.status?.raft.configuration.learners ?? [];
  const changes: Action[] = learners.includes(nodeId)
    ? [{ label: `Promote ${name} to voter`, command: { type: 'memberPromote', nodeId } }]
    : learners.map((by) => ({
        label: `Replace ${name} with ${nodeName(by)}`,
        command: { type: 'memberReplace', target: target(nodeId), by },
      }));
  const add: Action = { label: 'Add a learner', command: { type: 'memberAdd', nodeId: null } };
  return { label: 'Membership', entries: [add, ...changes, removal(`Remove ${name}`, nodeId)] };
}

function removal(label: string, nodeId: NodeId): Action {
  return { label, command: { type: 'memberRemove', target: target(nodeId), folder: 'setAside' } };
}
