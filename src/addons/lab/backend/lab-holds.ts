// Executes the message commands of step mode on a user's programs, and keeps `step` in the cluster view current.

import type { HeldMessage, StepCommand, StepView } from '../../../../engine/protocol/control/stepping.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { sameJson } from '../../../analysis/reducer/reduce.ts';
import type { Recorder } from '../../../backend/recorder/recorder.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import { TIMERS_KEEP_RUNNING } from './lab-profile.ts';

/** While all messages are held, the nodes keep sending. A burst becomes one update. */
const PUBLISH_DELAY_MS = 250;

type HoldCommand = Extract<StepCommand, { type: 'step' | 'hold' | 'deliver' | 'drop' | 'duplicate' }>;

export class LabHolds {
  readonly #cluster: MaelstromCluster;
  readonly #recorder: Recorder;
  #holdsAll = false;
  #published: StepView | null = null;
  #timer: NodeJS.Timeout | null = null;

  constructor(cluster: MaelstromCluster, recorder: Recorder) {
    this.#cluster = cluster;
    this.#recorder = recorder;
    cluster.onHeldChange(() => {
      this.#timer ??= setTimeout(() => this.#publish(), PUBLISH_DELAY_MS).unref();
    });
  }

  view(): StepView {
    const { held, waitingHolds } = this.#cluster;
    const holds = { all: this.#holdsAll, next: [...waitingHolds] };
    return { held: [...held], outcomes: [], pending: [], rules: null, violations: [], holds };
  }

  /** Returns a summary. Throws if the command is invalid or cannot work on these nodes. */
  perform(command: HoldCommand): string {
    const summary = this.#execute(command);
    this.#publish();
    return summary;
  }

  #execute(command: HoldCommand): string {
    const cluster = this.#cluster;
    switch (command.type) {
      case 'step':
        return command.isOn ? this.#holdAll() : this.#releaseAll();
      case 'hold': {
        if (command.next === null) {
          cluster.cancelHolds();
          return 'No further single message will be held';
        }
        const { from, to, type } = command.next;
        if (from === to) throw new Error('The sender and the receiver must be different nodes.');
        cluster.holdNext(from, to, type);
        return `The next ${type} from n${from} to n${to} will be held`;
      }
      case 'deliver':
        return `Delivered ${describe(cluster.deliver(command.messages))}`;
      case 'drop':
        return `Dropped ${describe(cluster.drop(command.messages))}`;
      case 'duplicate': {
        const [original, copy] = cluster.duplicate(command.message);
        return `Message ${copy.id} is a copy of message ${original.id}`;
      }
    }
  }

  #holdAll(): string {
    this.#cluster.holdAll(true);
    this.#holdsAll = true;
    return `Messages between nodes are held, up to a limit. ${TIMERS_KEEP_RUNNING}`;
  }

  #releaseAll(): string {
    const cluster = this.#cluster;
    if (this.#holdsAll) cluster.holdAll(false);
    this.#holdsAll = false;
    if (cluster.waitingHolds.length > 0) cluster.cancelHolds();
    const released = cluster.held.length === 0 ? [] : cluster.deliver('all');
    return `Stopped holding messages and delivered ${describe(released)}`;
  }

  #publish(): void {
    clearTimeout(this.#timer ?? undefined);
    this.#timer = null;
    const view = this.view();
    const isActive = this.#holdsAll || view.held.length > 0 || this.#cluster.waitingHolds.length > 0;
    const step = isActive ? view : null;
    if (sameJson(step, this.#published)) return;
    this.#published = step;
    this.#recorder.add({ type: 'step', step });
    this.#recorder.flush();
  }
}

function describe(messages: readonly HeldMessage[]): string {
  const [only] = messages.length === 1 ? messages : [];
  return only === undefined
    ? counted(messages.length, 'held message')
    : `the held ${only.type} from n${only.from} to n${only.to}`;
}
