// How a node looks: its Raft role while its process runs, the state of its process otherwise. Each appearance
// has a word, a letter, a shape and a colour, so that none of them carries the meaning alone.

import type { NodeId, Role } from '../../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { membershipOf } from '../../../analysis/model/membership.ts';
import { isDown, observedState } from '../../../analysis/model/process-state.ts';
import { shortNames } from '../../../drawings/diagram/short-names.ts';
import { nodeName, setNodeNames } from '../../../shared/node-names.ts';

/** `learner`: follows, and has no vote. `outside`: runs, and is no member. */
export type Appearance =
  | Role
  | 'learner'
  | 'outside'
  | 'paused'
  | 'unresponsive'
  | 'crashed'
  | 'stopped'
  | 'starting'
  | 'unreachable';

export type Shape = 'hexagon' | 'circle' | 'diamond' | 'triangle' | 'square' | 'cross' | 'ring';

export interface AppearanceStyle {
  word: string;
  letter: string;
  shape: Shape;
  /** A CSS colour of tokens.css. */
  colour: string;
}

export const APPEARANCE_STYLES: Record<Appearance, AppearanceStyle> = {
  leader: { word: 'Leader', letter: 'L', shape: 'hexagon', colour: 'var(--leader)' },
  follower: { word: 'Follower', letter: 'F', shape: 'circle', colour: 'var(--follower)' },
  learner: { word: 'Learner', letter: 'n', shape: 'ring', colour: 'var(--follower)' },
  outside: { word: 'Non-member', letter: '·', shape: 'ring', colour: 'var(--paused)' },
  preCandidate: { word: 'Pre-candidate', letter: 'P', shape: 'diamond', colour: 'var(--pre-candidate)' },
  candidate: { word: 'Candidate', letter: 'C', shape: 'triangle', colour: 'var(--candidate)' },
  paused: { word: 'Paused', letter: 'Z', shape: 'square', colour: 'var(--paused)' },
  unresponsive: { word: 'Unresponsive', letter: '?', shape: 'square', colour: 'var(--paused)' },
  crashed: { word: 'Down', letter: 'X', shape: 'cross', colour: 'var(--dead)' },
  stopped: { word: 'Stopped', letter: 'X', shape: 'cross', colour: 'var(--paused)' },
  unreachable: { word: 'Unreachable', letter: '?', shape: 'cross', colour: 'var(--paused)' },
  starting: { word: 'Starting', letter: '…', shape: 'ring', colour: 'var(--paused)' },
};

export function isAppearance(word: string | undefined): word is Appearance {
  return word !== undefined && Object.hasOwn(APPEARANCE_STYLES, word);
}

/** What the node may be shown as: never a role that its process can no longer hold. */
export function appearanceOf(node: NodeView): Appearance {
  const state = observedState(node);
  if (state !== 'running') return state;
  if (node.status === null) return 'starting';
  const { role, configuration } = node.status.raft;
  if (role !== 'follower') return role;
  const membership = membershipOf(configuration, node.process.nodeId);
  return membership === 'learner' || membership === 'outside' ? membership : role;
}

export function stateLabel(node: Pick<NodeView, 'process'>): string {
  return node.process.state === 'crashed' ? 'down' : observedState(node);
}

export { isDown, nodeName };

/** Of a cluster or a recording whose nodes have names. The window shows one cluster at a time, and everything names its nodes. */
let briefNames: ReadonlyMap<NodeId, string> = new Map();

export function nameNodes(names: ReadonlyMap<NodeId, string>): void {
  setNodeNames(names);
  const brief = shortNames([...names.values()]);
  briefNames = new Map([...names.keys()].map((nodeId, place) => [nodeId, brief[place] ?? '']));
}

/** What the nodes of a picture are called, if their cluster has names for them. Its feed remembers those that have left. */
export function namesIn({
  nodes,
  feed = [],
}: Pick<ClusterView, 'nodes'> & Partial<Pick<ClusterView, 'feed'>>): ReadonlyMap<NodeId, string> {
  const names = new Map<NodeId, string>();
  for (const told of [...feed, ...nodes]) {
    if ('process' in told && told.process.name !== undefined)
      names.set(told.process.nodeId, told.process.name);
  }
  return names;
}

/** At most five characters, by which it differs from the others. */
export function briefName(nodeId: NodeId): string {
  return briefNames.get(nodeId) ?? `n${nodeId}`;
}

const NAME_CHARS_MAX = 8;

/** For a narrow column, or beside a role: its whole name where that is short. */
export function fittingName(nodeId: NodeId): string {
  const name = nodeName(nodeId);
  return name.length <= NAME_CHARS_MAX ? name : briefName(nodeId);
}
