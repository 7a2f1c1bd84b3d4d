// Infers the actions of releases before 0.13.0, which recorded them as sentences and reported faults without the ID of
// their action. An inferred ID is negative. It is part of upgrade.ts.
import type { DiskFault, LinkFault, NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, ActionRequest } from '../model/action.ts';
import type { ClusterItem, ClusterView, FeedItem } from '../model/cluster-view.ts';
import {
  endOf,
  type Fault,
  type FaultPart,
  involves,
  isCutPart,
  isOpen,
  isRecordedCut,
} from '../model/fault.ts';
import { accountFor, departureOf } from '../timeline/fault-account.ts';

/** One command reached all of its nodes within this time, and the next node within a fifth of it. */
const COMMAND_MS = 1500;

const NOTABLE =
  /^(Corrupted entry|Merged the logs|Discarded the diverged log|Wiped the data|Stopped in round|The failover test found|Port \d+ is in use)/;

/** The line `partitionBegun`, and the field `partition` of a fault in a frame. */
export interface OldPartition {
  at: number;
  groups: readonly (readonly NodeId[])[];
}

type OldFault = Fault & { partition?: OldPartition };
type Notice = Omit<ClusterItem & { type: 'userAction' }, 'type'>;

/** Upgrades the items of one recording, in order. It keeps an account of its own, on which the inference depends. */
export class OldActions {
  #faults: readonly Fault[] = [];
  /** By the ID of their action. */
  readonly #partitions = new Map<number, OldPartition>();
  #lastId = 0;
  #hasBegun = false;

  /** A replay shows only its first frame, so the inferred IDs must continue across the later ones. */
  continueFrom({ faults = [] }: Pick<ClusterView, 'faults'>): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#faults = faults;
    for (const { actionId = 0, partition } of faults as readonly OldFault[]) {
      this.#lastId = Math.min(this.#lastId, actionId);
      if (partition) this.#partitions.set(actionId, partition);
    }
  }

  beginPartition(partition: OldPartition): void {
    this.#partitions.set(--this.#lastId, partition);
  }

  /** `at` is the time of the item's line. */
  take(item: ClusterItem, at: number): ClusterItem[] {
    this.#hasBegun = true;
    if (item.type === 'cluster') this.#faults = [];
    if (item.type === 'nodeGone')
      for (const departure of departureOf(this.#faults, item.nodeId, at))
        this.#follow({ ...departure, id: 0 });
    if (item.type === 'userAction') return this.#takeNotice(item);
    if (item.type === 'process') {
      const { nodeId, at } = item.process;
      const { links } = this.#withIds(nodeId, at, { disk: [], links: item.process.links ?? [] }, true);
      const process = links.length === 0 ? item.process : { ...item.process, links };
      this.#follow({ id: 0, at, source: 'process', nodeId, process });
      return [{ ...item, process }];
    }
    if (item.type !== 'event' || item.event.event.type !== 'faultsChanged') return [item];
    const { nodeId, at: reportedAt, event } = item.event;
    const faults = this.#withIds(nodeId, reportedAt, event.faults);
    return [{ ...item, event: { ...item.event, event: this.#report(nodeId, reportedAt, faults) } }];
  }

  /** Returns an item of a frame that has no account, with the IDs of its faults. */
  takeFeedItem(item: FeedItem): FeedItem {
    if (item.source === 'process') this.take({ type: 'process', process: item.process }, item.at);
    if (item.source !== 'node' || item.event.type !== 'faultsChanged') return item;
    const faults = this.#withIds(item.nodeId, item.at, item.event.faults);
    return { ...item, event: this.#report(item.nodeId, item.at, faults) };
  }

  #takeNotice(notice: Notice): ClusterItem[] {
    const action = actionOf(notice, this.#faults);
    if (action !== null)
      return [{ ...action, outcome: 'running' as const }, action].map((each) => ({
        type: 'clusterAction',
        action: each,
      }));
    const { nodeId, at, text } = notice;
    const peer = Number(/^Link n\d+ – n(\d+) cut$/.exec(text)?.[1]);
    const reports = nodeId !== null && peer ? this.#repeatCut(nodeId, peer, at) : [];
    return [{ ...withNotability(notice), type: 'userAction' }, ...reports];
  }

  /** A node reported nothing if a command cut a link that was already cut. Returns the reports that pass such a cut on. */
  #repeatCut(nodeId: NodeId, peer: NodeId, at: number): ClusterItem[] {
    const cuts = this.#openParts.filter(
      (part) => isCutPart(part) && involves(part, nodeId) && involves(part, peer),
    );
    const isInferred = ({ fault }: FaultPart): boolean => (fault.actionId ?? 0) < 0;
    return cuts.filter(isInferred).flatMap((old): ClusterItem[] => {
      const { actionId: ownerId = 0 } = old.fault;
      const owner = this.#faults.find(({ actionId }) => actionId === ownerId);
      const homeId = this.#homeOf({ ...old, from: at });
      const isOfPartition = this.#partitions.has(ownerId) && !this.#partitions.has(homeId ?? 0);
      if (homeId === ownerId || isOfPartition || !owner?.parts.every(isCutPart)) return [];
      const actionId = homeId ?? --this.#lastId;
      const own = this.#openParts.filter((part) => part.nodeId === old.nodeId);
      const event = this.#report(old.nodeId, at, {
        disk: own.flatMap((part) => (part.kind === 'disk' ? part.fault : [])),
        links: own.flatMap((part) =>
          part.kind === 'link' ? { ...part.fault, ...(part === old && { actionId }) } : [],
        ),
      });
      return [{ type: 'event', event: { nodeId: old.nodeId, sequence: 0, at, event } }];
    });
  }

  #withIds(nodeId: NodeId, from: number, { disk, links }: NodeFaults, isAtLaunch = false): NodeFaults {
    let newId: number | undefined;
    const withId = <Listed extends DiskFault | LinkFault>(fault: Listed, part: FaultPart): Listed => {
      if (fault.actionId !== undefined || (part.kind === 'link' && isRecordedCut(part.fault))) return fault;
      const known = this.#openParts.find((other) => keyOf(other) === keyOf(part));
      const actionId = known?.fault.actionId ?? newId ?? this.#homeOf(part, isAtLaunch);
      if (actionId === undefined) newId = --this.#lastId;
      return { ...fault, actionId: actionId ?? newId };
    };
    const span = { nodeId, from, to: null };
    return {
      disk: disk.map((fault) => withId(fault, { ...span, kind: 'disk', fault })),
      links: links.map((fault) => withId(fault, { ...span, kind: 'link', fault })),
    };
  }

  /** Returns the ID of the action to which a new part belongs, or undefined if it begins another one. */
  #homeOf(part: FaultPart, isAtLaunch = false): number | undefined {
    // A node that is added during a partition starts on one of its sides.
    if (isAtLaunch && isCutPart(part))
      return this.#openParts.findLast(({ fault }) =>
        this.#partitions
          .get(fault.actionId ?? 0)
          ?.groups.flat()
          .includes(part.fault.peer),
      )?.fault.actionId;
    const parts = this.#faults.find(({ actionId }) => actionId === this.#lastId)?.parts ?? [];
    const groups = this.#partitions.get(this.#lastId)?.groups;
    if (groups !== undefined) {
      if (!isCutPart(part) || !parts.every(isOpen)) return undefined;
      const sides = [part.nodeId, part.fault.peer].map((id) => groups.findIndex((side) => side.includes(id)));
      return sides[0] !== sides[1] && !sides.includes(-1) ? this.#lastId : undefined;
    }
    const [sinceFirstMs = 0, sinceLastMs = 0] = [0, -1].map(
      (n) => part.from - (parts.at(n)?.from ?? -Infinity),
    );
    const isGrowing = sinceLastMs < COMMAND_MS / 5 || (sinceFirstMs < COMMAND_MS && parts.every(isOpen));
    return isGrowing ? this.#lastId : undefined;
  }

  get #openParts(): FaultPart[] {
    return this.#faults.flatMap(({ parts }) => parts.filter(isOpen));
  }

  #report(nodeId: NodeId, at: number, faults: NodeFaults): { type: 'faultsChanged'; faults: NodeFaults } {
    const event = { type: 'faultsChanged', faults } as const;
    this.#follow({ id: 0, at, source: 'node', nodeId, event });
    return event;
  }

  #follow(item: FeedItem): void {
    this.#faults = accountFor(this.#faults, item).faults;
  }
}

/** Returns the faults and the feed of a frame, with inferred actions. */
export function withInferredActions(view: ClusterView): Pick<ClusterView, 'faults' | 'feed'> {
  const latest = new Map<number, Fault>();
  const feed = view.feed.map((old): FeedItem => {
    const item = old.faults ? { ...old, faults: old.faults.map(withInferredId) } : old;
    for (const fault of item.faults ?? []) latest.set(fault.id, fault);
    if (item.source !== 'userAction') return item;
    const action = actionOf(item, [...latest.values()]);
    if (action === null) return withNotability(item);
    const { id, at, nodeId } = item;
    return accountFor([...latest.values()], { id, at, nodeId, source: 'action', action }).item;
  });
  return { feed, faults: view.faults?.map(withInferredId) };
}

function withInferredId(fault: Fault): Fault {
  const isRecorded = fault.parts.some((part) => part.kind === 'link' && isRecordedCut(part.fault));
  if (fault.actionId !== undefined || isRecorded) return fault;
  const actionId = -fault.id;
  const parts = fault.parts.map((part) => ({ ...part, fault: { ...part.fault, actionId } }) as FaultPart);
  return { ...fault, actionId, parts };
}

/** Returns the action of a sentence on which a view depends, or null. */
function actionOf({ text, nodeId, at }: Notice, faults: readonly Fault[]): Action | null {
  if (nodeId === null) return null;
  const done = (request: ActionRequest, began = at): Action => ({
    ...request,
    id: 0,
    at: began,
    outcome: 'done',
  });
  const nodeIds = [nodeId];
  const kill = /^(?:SIGKILL sent to n\d+(?: \(PID (\d+)\))?|Killed n\d+ \((simulated)\))$/.exec(text);
  if (kill)
    return done({
      kind: 'kill',
      nodeIds,
      pids: [Number(kill[1] ?? 0)],
      ...(kill[2] && { isSimulated: true }),
    });
  const flip = /^Corrupted entry (\d+) on n\d+'s disk \(bit (\d) at offset (\d+) of (\S+)\)(.*)/.exec(text);
  if (flip) {
    const [, index, bit, offset, file = '', rest = ''] = flip;
    const outlook = rest.startsWith('.') ? (/snapshot/i.test(rest) ? 'covered' : 'torn') : undefined;
    const place = { index: Number(index), bit: Number(bit), offsetBytes: Number(offset), file };
    return done({ kind: 'corrupt', nodeIds, record: { ...place, outlook, wasRunning: rest !== '' } });
  }
  const removal = /^Removed (?:all faults|the fault (.+)) from n\d+$/.exec(text);
  if (!removal) return null;
  // The sentence followed the node's report of the removal.
  const ended = faults.findLast(
    (fault) =>
      (endOf(fault) ?? at) > at - COMMAND_MS &&
      fault.parts.some(
        (part) =>
          part.kind === 'disk' && part.nodeId === nodeId && (removal[1] ?? part.fault.id) === part.fault.id,
      ),
  );
  const ends = ended?.actionId === undefined ? [] : [ended.actionId];
  const began = Math.min(at, (ended && endOf(ended)) ?? at);
  return done({ kind: 'clear', nodeIds, scope: 'all', faultId: removal[1], ends }, began);
}

function withNotability<Item extends Notice>(notice: Item): Item {
  return NOTABLE.test(notice.text) ? { ...notice, isNotable: true } : notice;
}

/** A fault with the ID of an active one replaced it, so the effect is part of the key. */
function keyOf({ nodeId, fault }: FaultPart): string {
  return `${nodeId} ${fault.id} ${JSON.stringify(fault.effect)}`;
}
