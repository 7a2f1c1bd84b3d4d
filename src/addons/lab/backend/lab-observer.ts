// Turns the recording lines of a user's programs into the live cluster view and its timeline.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterItem, ClusterView, RateSample } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import type { TapeLine } from '../../../analysis/model/recording-line.ts';
import { TapeReader } from '../../../analysis/recording/reader.ts';
import { ClientLines } from '../../../analysis/timeline/client-operations.ts';
import { Recorder } from '../../../backend/recorder/recorder.ts';
import { recordingDirectory } from '../../../backend/recorder/recording-directory.ts';
import { TapeRing } from '../../../backend/recorder/recording-ring.ts';
import { SlowOperations } from '../../../backend/recorder/slow-operations.ts';
import { wallClockMs } from '../../../cluster/local/wall-clock.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import { LabChecker } from './lab-checker.ts';

/** Every message is an event here, so a batch per frame would keep the window rendering all the time. */
const BATCH_MS = 150;
/** Keeps a batch below the recorder's limit, above which it drops events. */
const BATCH_LINES_MAX = 200;
const CHECK_INTERVAL_MS = 1000;

export class LabObserver {
  readonly recorder: Recorder;
  readonly timeline: TapeRing;
  readonly #cluster: MaelstromCluster;
  readonly #reader: TapeReader;
  readonly #checker: LabChecker;
  readonly #clients = new ClientLines();
  readonly #operations = new SlowOperations();
  readonly #timer: NodeJS.Timeout;
  #unstored: TapeLine[] = [];
  #sampled = { ok: 0, writes: 0 };

  /** `directory` receives the files of the timeline. */
  constructor(cluster: MaelstromCluster, directory: string) {
    const { header } = cluster;
    this.#cluster = cluster;
    this.#reader = new TapeReader(header);
    const { clusterId, nodes } = this.#reader.begin();
    this.recorder = new Recorder({
      clusterId,
      processes: nodes.map(({ process }) => process),
      now: wallClockMs,
      frameMs: BATCH_MS,
      completeSample: (sample, view) => this.#completeSample(sample, view),
    });
    this.timeline = new TapeRing({
      storage: recordingDirectory(directory),
      view: () => this.recorder.view(),
      now: wallClockMs,
      onTrouble: (message) =>
        this.note(`Could not write the timeline to disk, so only the last few minutes are kept: ${message}`),
      external: { header, take: () => this.#unstored.splice(0), underWay: () => this.#reader.underWay() },
    });
    this.recorder.subscribe((batch) => this.timeline.record(batch, this.recorder.view()));
    this.#checker = new LabChecker(header, this.#reader, (judgement) =>
      this.recorder.add({ type: 'judgement', judgement }),
    );
    cluster.onLine((line) => this.#add(line));
    cluster.onNotice(({ message }) => this.note(message));
    this.#timer = setInterval(() => this.#checkClients(), CHECK_INTERVAL_MS).unref();
  }

  /** Adds a message to the event log. */
  note(action: string): void {
    this.#show({ t: wallClockMs() - this.#cluster.header.startedAt, action });
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.recorder.close();
    await this.timeline.close();
  }

  #add(line: TapeLine): void {
    const items = line.process === undefined ? this.#show(line) : [];
    if (line.process !== undefined) {
      // The timeline stores operations instead of their lines, because a saved range would split calls from replies.
      const operation = this.#clients.add(line, this.#reader.timeOf(line));
      if (operation?.to != null)
        this.#operations.add({ ...operation, to: operation.to, words: () => operation.words });
    }
    this.#checker.add(line, items);
  }

  #show(line: TapeLine): ClusterItem[] {
    const items = this.#reader.items(line);
    this.#unstored.push(line);
    for (const item of items) this.recorder.add(item);
    if (this.#unstored.length >= BATCH_LINES_MAX) this.recorder.flush();
    return items;
  }

  #checkClients(): void {
    const operations = this.#operations.take();
    if (operations.length > 0) this.recorder.add({ type: 'operations', operations });
    this.#checker.update();
  }

  /** The programs report no metrics, so throughput comes from the clients and lag from the inferred logs. */
  #completeSample(sample: RateSample, view: ClusterView): RateSample {
    const { ok, writes } = this.#cluster.counts;
    const written = writes - this.#sampled.writes;
    const read = ok - this.#sampled.ok - written;
    this.#sampled = { ok, writes };
    const perSecond = (count: number): number => Math.round((count * 1000) / Math.max(1, sample.intervalMs));
    return {
      ...sample,
      writesPerSecond: perSecond(written),
      readsPerSecond: perSecond(read),
      lag: lagIn(view),
      sync: [],
    };
  }
}

function lagIn(view: ClusterView): { nodeId: NodeId; entries: number; ms: number }[] {
  const leader = leaderOf(view)?.status;
  if (leader == null) return [];
  return view.nodes.flatMap(({ status }) =>
    status === null || status.nodeId === leader.nodeId
      ? []
      : { nodeId: status.nodeId, entries: Math.max(0, leader.raft.lastIndex - status.raft.lastIndex), ms: 0 },
  );
}
