// The state of the link between two nodes, put together from the faults that each end says it has.

import {
  type LinkEffect,
  type LinkFault,
  linkEffectWords,
  sumOfLinkEffects,
} from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';

/** One direction of a link, as the faults on both of its ends shape it. */
export interface LaneState {
  from: NodeId;
  to: NodeId;
  cut: boolean;
  /** What becomes of its messages; empty when it is whole. */
  effects: readonly LinkEffect[];
}

export interface LinkState {
  /** The lower id first. */
  a: NodeId;
  b: NodeId;
  forward: LaneState;
  backward: LaneState;
  /** Faults on this link and the node that has each, for healing it. */
  faults: readonly { nodeId: NodeId; fault: LinkFault }[];
  /** The better of both ends' smoothed round trips in milliseconds, to two figures; null while neither measured one. */
  roundTripMs: number | null;
  /** Whether each end runs, so that something can flow. */
  runs: { a: boolean; b: boolean };
  /** Either end says that its connection to the other stands. */
  connected: boolean;
}

/** `faulty`: something else than a cut. */
export type LinkCondition = 'whole' | 'faulty' | 'halfCut' | 'cut';

/** With more nodes, the links would hide each other. */
const NODES_WITH_ALL_LINKS_MAX = 10;

/** Unordered pairs of nodes, in the order of their ids: every one, or of many nodes those that say something. */
export function linkStates(nodes: readonly NodeView[]): LinkState[] {
  const isShown = (left: NodeView, right: NodeView) =>
    nodes.length <= NODES_WITH_ALL_LINKS_MAX || isTelling(left, right) || isTelling(right, left);
  return nodes.flatMap((left, position) =>
    nodes.slice(position + 1).flatMap((right) => (isShown(left, right) ? linkState(left, right) : [])),
  );
}

/** With more nodes, a third-party cluster shows only the links of its leaders and candidates, and links with faults. */
const THIRD_PARTY_NODES_WITH_ALL_LINKS_MAX = 5;

/** Omits the links that would only clutter the stage of a third-party cluster. */
export function notableLinks(
  { nodes }: { nodes: readonly NodeView[] },
  links: readonly LinkState[],
  layout: { columns: readonly unknown[] },
): readonly LinkState[] {
  const isIsolated = (id: NodeId) =>
    links.every((link) => (link.a !== id && link.b !== id) || linkCondition(link) === 'cut');
  const isActive = (id: NodeId) =>
    nodes.some(
      ({ process, status }) => process.nodeId === id && status !== null && status.raft.role !== 'follower',
    );
  return links.filter((link) => {
    // The heading of their side already describes the links between isolated nodes.
    if (layout.columns.length > 0 && isIsolated(link.a) && isIsolated(link.b)) return false;
    const isFew = nodes.length <= THIRD_PARTY_NODES_WITH_ALL_LINKS_MAX;
    return isFew || link.faults.length > 0 || isActive(link.a) || isActive(link.b);
  });
}

/** It leads, or its link to the other one has a fault. */
function isTelling({ status, links }: NodeView, { process }: NodeView): boolean {
  return status?.raft.role === 'leader' || links.some(({ peer }) => peer === process.nodeId);
}

function linkState(left: NodeView, right: NodeView): LinkState {
  const a = left.process.nodeId;
  const b = right.process.nodeId;
  const faults = [
    ...left.links.filter(({ peer }) => peer === b).map((fault) => ({ nodeId: a, fault })),
    ...right.links.filter(({ peer }) => peer === a).map((fault) => ({ nodeId: b, fault })),
  ];
  const trips = [roundTrip(left, right), roundTrip(right, left)].filter((trip) => trip !== null);
  return {
    a,
    b,
    forward: laneState(a, b, faults),
    backward: laneState(b, a, faults),
    faults,
    roundTripMs: trips.length > 0 ? Number(Math.min(...trips).toPrecision(2)) : null,
    runs: { a: isResponsive(left), b: isResponsive(right) },
    connected: isConnected(left, b) || isConnected(right, a),
  };
}

function laneState(from: NodeId, to: NodeId, faults: LinkState['faults']): LaneState {
  const inForce = faults.filter(
    ({ nodeId, fault: { direction } }) =>
      direction === 'both' || direction === (nodeId === from ? 'outbound' : 'inbound'),
  );
  const effects = sumOfLinkEffects(inForce.map(({ fault }) => fault.effect));
  return { from, to, cut: effects.some(({ kind }) => kind === 'cut'), effects };
}

function isConnected(node: NodeView, peer: NodeId): boolean {
  if (node.process.state !== 'running') return false;
  // Simulated nodes and those of other programs do not report their links, and etcd does only in its metrics.
  if (node.status?.links.length === 0) return true;
  return node.status?.links.some((link) => link.peer === peer && link.connected) === true;
}

/** Every node probes its links. The last measurement outlives its connection, and then does not count. */
function roundTrip({ process, status }: NodeView, peer: NodeView): number | null {
  if (process.state !== 'running' || peer.process.state === 'paused' || status === null) return null;
  const link = status.links.find((candidate) => candidate.peer === peer.process.nodeId);
  return link?.connected === true ? link.roundTripMs : null;
}

export function linkCondition(link: LinkState): LinkCondition {
  if (link.forward.cut && link.backward.cut) return 'cut';
  if (link.forward.cut || link.backward.cut) return 'halfCut';
  return link.faults.length > 0 ? 'faulty' : 'whole';
}

/** The ends of the links that are cut both ways. */
export function cutPairs(links: readonly LinkState[]): [NodeId, NodeId][] {
  return links.filter((link) => linkCondition(link) === 'cut').map(({ a, b }) => [a, b]);
}

/** Such as "slowed by 20 ms, loses 5 %". */
export function linkFaultsInWords({ forward, backward }: LinkState): string {
  return [...new Set([...forward.effects, ...backward.effects].map(linkEffectWords))].join(', ');
}

/** Returns the delay or else the loss, such as "20 ms". It lists both directions if they differ. */
export function briefLinkFaults({ forward, backward }: LinkState): string {
  const effects = [...forward.effects, ...backward.effects];
  const delays = effects.flatMap((effect) => (effect.kind === 'delay' ? effect.delayMs : []));
  const losses = effects.flatMap((effect) =>
    effect.kind === 'loss' ? Math.round(100 * effect.probability) : [],
  );
  const [figures, unit] = delays.length > 0 ? [delays, 'ms'] : [losses, '% loss'];
  return `${[...new Set(figures)].join('/')} ${unit}`;
}
