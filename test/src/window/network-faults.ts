// Derives the link faults in effect from the user's commands, and checks property 14 against the nodes' own reports.
import type { LinkEffect } from '../../../engine/protocol/control/faults.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import type { NodeProcessListener } from '../../../src/cluster/local/node-launcher.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { linkStates } from '../../../src/renderer/model/cluster/links.ts';
import type { ConsoleCommand } from '../../../src/shared/console/command.ts';
import { findTarget, type NodeTarget } from '../../../src/shared/console/node-target.ts';
import type { HeadlessWindow } from './headless-window.ts';

/** A fault in one direction of a link. */
interface Lane {
  from: number;
  to: number;
  kind: LinkEffect['kind'];
  /** The ends that have started since the fault was injected. */
  restarted: Set<number>;
}

/** These commands may remove any link fault, even if they fail. */
const CLEARING: readonly ConsoleCommand['type'][] = ['heal', 'repair', 'reset', 'step', 'timing', 'pace'];

export class NetworkFaults {
  #lanes: Lane[] = [];
  /** The last status of each process that has not exited. */
  readonly #statuses = new Map<number, NodeStatus>();

  /** Call this when a node starts. The returned listener reads its reports before the backend does. */
  observe(nodeId: number, listener: NodeProcessListener): NodeProcessListener {
    for (const { restarted } of this.#lanes) restarted.add(nodeId);
    return {
      ...listener,
      onMessage: (message) => {
        if (message.type === 'status') this.#statuses.set(nodeId, message.status);
        listener.onMessage(message);
      },
      onExit: (end) => {
        this.#statuses.delete(nodeId);
        listener.onExit(end);
      },
    };
  }

  clear(): void {
    this.#lanes = [];
  }

  /** `view` is the view before the command. It only resolves the command's targets. */
  performed(command: ConsoleCommand, isDone: boolean, view: ClusterView): void {
    const idOf = (target: NodeTarget): number => findTarget(view, target)?.process.nodeId ?? 0;
    if (CLEARING.includes(command.type) || view.step !== undefined) this.clear();
    else if (['faultClear', 'memberRemove', 'memberReplace'].includes(command.type)) {
      const nodeId = 'target' in command && command.target ? idOf(command.target) : 0;
      this.#remove(({ from, to }) => from === nodeId || to === nodeId);
    } else if (command.type === 'healLinks') {
      const { links } = command;
      if (typeof links === 'string') this.#remove(({ kind }) => links === 'all' || kind === 'cut');
      else this.#remove((lane) => isBetween(lane, links.map(idOf)));
    } else if (command.type === 'link' && isDone) {
      const [from, to, { kind }] = [idOf(command.from), idOf(command.to), command.effect];
      this.#remove((lane) => lane.kind === kind && isBetween(lane, [from, to]));
      this.#add(from, to, kind);
      if (command.direction === 'both') this.#add(to, from, kind);
    } else if (command.type === 'partition' && isDone) {
      if (command.replace) this.#remove(({ kind }) => kind === 'cut');
      const sides = command.groups.map((group) => group.map(idOf));
      const all = view.nodes.map(({ process }) => process.nodeId);
      if (sides.length === 1) sides.push(all.filter((id) => !sides[0]?.includes(id)));
      for (const side of sides)
        for (const to of sides.flat().filter((id) => !side.includes(id)))
          for (const from of side) this.#add(from, to, 'cut');
    }
  }

  check(window: HeadlessWindow): void {
    const { headline } = stripOf(window.view);
    const isCut = this.#lanes.some(({ kind }) => kind === 'cut');
    window.assert(14, !isCut || !/has healed|All faults have ended/.test(headline), 'a link is still cut');
    const shown = linkStates(window.view.nodes).flatMap(({ forward, backward }) => [forward, backward]);
    for (const lane of this.#lanes) {
      const name = `the ${lane.kind} from n${lane.from} to n${lane.to}`;
      window.assert(14, !this.#wasCrossed(lane), `a message crossed ${name} after a restart`);
      window.assert(14, !this.#isMissing(lane), `neither end applies ${name}`);
      const effects = shown.find(({ from, to }) => from === lane.from && to === lane.to)?.effects ?? [];
      const isShown = effects.some(({ kind }) => kind === lane.kind);
      window.assert(14, isShown, `the stage does not show ${name}`);
    }
  }

  /** A process counts messages from its start, so even a moment of contact remains visible. */
  #wasCrossed({ from, to, kind, restarted }: Lane): boolean {
    const received = this.#statuses.get(to)?.links.find(({ peer }) => peer === from)?.received ?? {};
    return kind === 'cut' && restarted.has(to) && Object.values(received).some((count) => count > 0);
  }

  /** A paused node cannot report a new fault, so only a link with a restarted end is judged. */
  #isMissing({ from, to, kind, restarted }: Lane): boolean {
    const lacks = (nodeId: number, peer: number): boolean =>
      this.#statuses
        .get(nodeId)
        ?.faults.links.every((fault) => fault.peer !== peer || fault.effect.kind !== kind) === true;
    return (restarted.has(from) || restarted.has(to)) && lacks(from, to) && lacks(to, from);
  }

  #add(from: number, to: number, kind: Lane['kind']): void {
    this.#lanes.push({ from, to, kind, restarted: new Set() });
  }

  #remove(matches: (lane: Lane) => boolean): void {
    this.#lanes = this.#lanes.filter((lane) => !matches(lane));
  }
}

function isBetween({ from, to }: Lane, ends: readonly number[]): boolean {
  return ends.includes(from) && ends.includes(to);
}
