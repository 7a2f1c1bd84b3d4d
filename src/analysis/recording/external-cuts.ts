// Translates the cut links of a third-party recording into the link faults that Quorumlab nodes report.
import type { LinkFault, NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem, ClusterView, RecordedCuts } from '../model/cluster-view.ts';
import { RECORDED_CUT_PREFIX } from '../model/fault.ts';
import type { TapeLine } from '../model/recording-line.ts';

/** A fault can take effect this long after its line. */
const FAULT_DELAY_MS = 100;

type Processes = ReadonlyMap<NodeId, ProcessView>;

/** Whether the line begins or ends the fault that cuts all links of a node. */
export function isDisconnection({ fault, n }: TapeLine): boolean {
  return fault === 'disconnected' && n !== undefined;
}

export class ExternalCuts {
  /** Undefined until the recording has cut a link. */
  #cuts: RecordedCuts | undefined;
  readonly #faults = new Map<NodeId, NodeFaults>();

  continueFrom({ cuts, nodes }: ClusterView): void {
    this.#cuts = cuts;
    this.#faults.clear();
    if (cuts === undefined) return;
    for (const { process, links } of nodes) this.#faults.set(process.nodeId, { disk: [], links });
  }

  /** Returns the `items` of the line together with the changes of faults that the line causes. */
  apply(
    line: TapeLine,
    items: ClusterItem[],
    { at, processes, idOf }: { at: number; processes: Processes; idOf: (name: string) => NodeId },
  ): ClusterItem[] {
    const before = this.#cuts;
    const recorded = cutsAfter(before, line, { at, idOf });
    if (recorded === undefined) return items;
    const cuts = withoutReconnected(recorded, items);
    this.#cuts = cuts;
    const all = items.map((item): ClusterItem => {
      if (item.type !== 'status') return item;
      const faults = this.#faults.get(item.status.nodeId) ?? { disk: [], links: [] };
      return { ...item, status: { ...item.status, faults } };
    });
    if (cuts !== before) all.push({ type: 'cuts', cuts });
    // The view drops the faults of a process that ends, so a restart reports them again.
    if (cuts !== before || line.life !== undefined) all.push(...this.#changes(cuts, processes, at));
    return all;
  }

  #changes(cuts: RecordedCuts, processes: Processes, at: number): ClusterItem[] {
    const wanted = faultsByNode(cuts, [...processes.keys()]);
    const idsOf = (links: readonly LinkFault[] = []) => links.map(({ id }) => id).join();
    return [...processes.values()].flatMap(({ nodeId, state }): ClusterItem[] => {
      const isAlive = state === 'running' || state === 'paused';
      const faults = { disk: [], links: (isAlive && wanted.get(nodeId)) || [] };
      const isChanged = idsOf(faults.links) !== idsOf(this.#faults.get(nodeId)?.links);
      this.#faults.set(nodeId, faults);
      if (!isAlive || !isChanged) return [];
      return [
        { type: 'event', event: { nodeId, sequence: 0, at, event: { type: 'faultsChanged', faults } } },
      ];
    });
  }
}

function cutsAfter(
  before: RecordedCuts | undefined,
  line: TapeLine,
  { at, idOf }: { at: number; idOf: (name: string) => NodeId },
): RecordedCuts | undefined {
  if (line.cut === undefined && !isDisconnection(line)) return before;
  const links = line.cut?.map(([from, to]) => [idOf(from), idOf(to)] as const) ?? before?.links ?? [];
  const disconnected = new Map(before?.disconnected);
  if (isDisconnection(line) && line.over === true) disconnected.delete(idOf(line.n ?? ''));
  else if (isDisconnection(line)) disconnected.set(idOf(line.n ?? ''), at);
  return { links, disconnected: [...disconnected] };
}

/** Ends the disconnection of a node if a message that was sent to or by it since then has arrived. */
function withoutReconnected(cuts: RecordedCuts, items: readonly ClusterItem[]): RecordedCuts {
  const [first] = items;
  if (first?.type !== 'event' || first.event.event.type !== 'messages') return cuts;
  const { nodeId, event } = first.event;
  const [end] = event.messages;
  // The response to a request that arrived before the fault can still be delivered.
  if (end?.sentAt === undefined || end.lost || end.type.endsWith('Response')) return cuts;
  const { peer, sentAt } = end;
  const disconnected = cuts.disconnected.filter(
    ([id, since]) => (id !== nodeId && id !== peer) || sentAt <= since + FAULT_DELAY_MS,
  );
  return disconnected.length === cuts.disconnected.length ? cuts : { ...cuts, disconnected };
}

/**
 * Assigns each cut link to the end that has more of them, or to both ends if they have equally many. Isolating a node
 * then changes the faults of that node only.
 */
function faultsByNode(
  { links, disconnected }: RecordedCuts,
  ids: readonly NodeId[],
): Map<NodeId, LinkFault[]> {
  const cut = new Set(links.map((link) => link.join()));
  const directionOf = (nodeId: NodeId, peer: NodeId): LinkFault['direction'] | null => {
    const [outbound, inbound] = [cut.has(`${nodeId},${peer}`), cut.has(`${peer},${nodeId}`)];
    if (disconnected.some(([id]) => id === nodeId) || (outbound && inbound)) return 'both';
    return outbound ? 'outbound' : inbound ? 'inbound' : null;
  };
  const faultsOf = (nodeId: NodeId) =>
    ids.flatMap((peer): LinkFault[] => {
      const direction = peer === nodeId ? null : directionOf(nodeId, peer);
      if (direction === null) return [];
      return [{ id: `${RECORDED_CUT_PREFIX}${peer}:${direction}`, peer, direction, effect: { kind: 'cut' } }];
    });
  const all = new Map(ids.map((nodeId) => [nodeId, faultsOf(nodeId)]));
  return new Map(
    [...all].map(([nodeId, faults]) => [
      nodeId,
      faults.filter(({ peer }) => faults.length >= (all.get(peer)?.length ?? 0)),
    ]),
  );
}
