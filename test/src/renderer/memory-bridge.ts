// A bridge to a cluster that a test tells what happens: the contract over memory, with the real reducer behind
// `cluster:view`. Calls are kept for the test to look at and answered by what it registered.

import type { ClusterItem, ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { OutlineBuilder } from '../../../src/analysis/timeline/outline.ts';
import type {
  AppInfo,
  Bridge,
  CallArgument,
  CallChannel,
  CallResult,
  PushChannel,
  Pushes,
} from '../../../src/shared/contract.ts';
import { START } from './sample-view.ts';

export const INFO: AppInfo = {
  name: 'Quorumlab',
  version: '0.0.0',
  host: 'browser',
  platform: 'test',
  runtime: 'memory',
  dataDir: '/data',
  ephemeral: true,
  attached: null,
};

type Answers = { [C in CallChannel]?: (argument: CallArgument<C>) => CallResult<C> | Promise<CallResult<C>> };

export class MemoryBridge implements Bridge {
  view: ClusterView;
  readonly calls: { channel: CallChannel; argument: unknown }[] = [];
  readonly answers: Answers = { 'keys:copies': () => null };
  /** While set, every call fails with it. */
  broken: string | null = null;
  /** Of the host, in milliseconds since 1970. */
  now = () => START;
  readonly #listeners = new Set<(batch: Pushes['cluster:batch']) => void>();
  /** Called when a file that the window gave out is saved, or not. */
  onSaved: (saved: Pushes['file:saved']) => void = () => {};

  constructor(view: ClusterView) {
    this.view = view;
  }

  async call<C extends CallChannel>(channel: C, argument: CallArgument<C>): Promise<CallResult<C>> {
    this.calls.push({ channel, argument });
    if (this.broken !== null) throw new Error(this.broken);
    const answer = this.answers[channel];
    if (answer !== undefined) return answer(argument);
    const known: { [K in CallChannel]?: unknown } = {
      'cluster:view': this.view,
      'app:info': INFO,
      'console:watches': [],
      command: { ok: true, lines: [], receipt: null },
      'tape:outline': OutlineBuilder.from(this.view).outline(),
    };
    return known[channel] as CallResult<C>;
  }

  on<P extends PushChannel>(channel: P, listener: (payload: Pushes[P]) => void): () => void {
    if (channel === 'file:saved') this.onSaved = listener as typeof this.onSaved;
    if (channel !== 'cluster:batch') return () => {};
    const onBatch = listener as (batch: Pushes['cluster:batch']) => void;
    this.#listeners.add(onBatch);
    return () => this.#listeners.delete(onBatch);
  }

  /** What the host does when something happens: reduce it and push it. */
  push(...items: ClusterItem[]): void {
    const batch = { sequence: this.view.sequence + 1, at: this.now(), dropped: 0, items };
    this.view = reduceBatch(this.view, batch);
    this.send(batch);
  }

  /** A batch as it is, whatever its sequence. */
  send(batch: Pushes['cluster:batch']): void {
    for (const listener of this.#listeners) listener(batch);
  }

  asked(channel: CallChannel): unknown[] {
    return this.calls.filter((call) => call.channel === channel).map(({ argument }) => argument);
  }

  get commands(): unknown[] {
    return this.asked('command').map((argument) => (argument as CallArgument<'command'>).command);
  }

  get listenerCount(): number {
    return this.#listeners.size;
  }
}
