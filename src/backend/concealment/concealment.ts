// Hides the cause of a lesson's fault from the windows. From `begin` until `end`, they are served by a second recorder,
// with its own results and recording, which receives only the symptoms. The full recorder continues unchanged.

import type { Report } from '../../analysis/incident/reports.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import type { Outline } from '../../analysis/timeline/outline.ts';
import { FaultTracker, type FaultTrackerOptions } from '../../cluster/failover/fault-tracker.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { TapeChunk } from '../../playback/trim-recording.ts';
import { Recorder } from '../recorder/recorder.ts';
import { TapeRing } from '../recorder/recording-ring.ts';
import { memoryRecordingStorage } from '../recorder/recording-storage.ts';
import { SymptomFilter } from './symptom-filter.ts';
import { viewSymptoms } from './symptoms.ts';

export type TrackerReads = Pick<FaultTrackerOptions, 'probe' | 'createLedger' | 'readBack'>;

export interface ConcealmentOptions {
  recorder: Recorder;
  tape: TapeRing;
  reads: TrackerReads;
}

interface Symptoms {
  recorder: Recorder;
  tracker: FaultTracker;
  tape: TapeRing;
  filter: SymptomFilter;
  /** The Unix time in milliseconds up to which the full recording has no hidden cause. */
  since: number;
}

export class Concealment {
  readonly #options: ConcealmentOptions;
  #symptoms: Symptoms | null = null;

  constructor(options: ConcealmentOptions) {
    this.#options = options;
  }

  get isActive(): boolean {
    return this.#symptoms !== null;
  }

  begin(): void {
    if (this.#symptoms !== null) return;
    const { recorder: full, tape: fullTape, reads } = this.#options;
    const before = full.view();
    const since = fullTape.beginFile(before);
    const view = { ...viewSymptoms(before), sequence: before.sequence + 1 };
    const recorder = new Recorder({ continues: view, now: wallClockMs });
    const tracker = new FaultTracker({
      ...reads,
      isEnabled: true,
      view: () => recorder.view(),
      now: wallClockMs,
      record: (item) => recorder.add(item),
    });
    recorder.reviewer = tracker;
    const tape = new TapeRing({
      storage: memoryRecordingStorage(),
      view: () => recorder.view(),
      now: wallClockMs,
      onTrouble: (message) => recorder.notice(message, null),
      earlierOutline: fullTape.outline(),
    });
    recorder.subscribe((batch) => tape.record(batch, recorder.view()));
    const filter = new SymptomFilter(view, (item) => record(item, recorder, tracker));
    this.#symptoms = { recorder, tracker, tape, filter, since };
    full.divert({ recorder, take: (item) => filter.take(item) });
  }

  /** Sends the full view to the windows. */
  end(): void {
    if (this.#symptoms === null) return;
    this.#options.recorder.endDiversion();
    this.close();
    this.#symptoms = null;
  }

  /** Stops the timers, and reveals nothing. */
  close(): void {
    this.#symptoms?.filter.close();
    this.#symptoms?.tracker.close();
    this.#symptoms?.recorder.close();
  }

  /** Takes a report about a write of the app's clients. */
  step(report: Report): void {
    this.#symptoms?.tracker.step(report);
  }

  /** Returns the outline of the recording that the windows may see. */
  outline(): Outline {
    return (this.#symptoms ?? this.#options).tape.outline();
  }

  /** Returns a part of the recording that the windows may see. */
  async chunk(at: number): Promise<TapeChunk> {
    const symptoms = this.#symptoms;
    (symptoms ?? this.#options).recorder.flush();
    if (symptoms === null) return this.#options.tape.chunk(at);
    // The full recording returns a later part if it no longer has this moment.
    const earlier = at < symptoms.since ? await this.#options.tape.chunk(at) : null;
    return earlier !== null && earlier.from < symptoms.since ? earlier : symptoms.tape.chunk(at);
  }
}

function record(item: ClusterItem, recorder: Recorder, tracker: FaultTracker): void {
  recorder.add(item);
  if (item.type === 'process' || item.type === 'event') tracker.step(item);
  if (item.type === 'clusterAction') tracker.report({ type: 'action', action: item.action });
}
