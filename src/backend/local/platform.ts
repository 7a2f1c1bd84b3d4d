// What the parts of the backend need from their environment. node-platform.ts provides it with Node.js.

import type { Dial } from '../../../engine/client/dial.ts';
import { type ClientStream, streamDial } from '../../../engine/client/stream-dial.ts';
import type { LessonSource } from '../lessons/lesson-catalog.ts';
import { memoryRecordingStorage, type RecordingStorage } from '../recorder/recording-storage.ts';
import type { StateMarker } from '../state-marker.ts';

export interface BackendPlatform {
  /** Connects the backend's clients to the nodes. */
  dial: Dial;
  recordings: RecordingStorage;
  demoMarker: StateMarker;
  lossMarker: StateMarker;
  lessons: LessonSource;
}

/** Returns the platform of one cluster in memory. `open` connects to one of its nodes. */
export function memoryPlatform(
  open: (address: string) => ClientStream,
  lessons: LessonSource,
): BackendPlatform {
  return {
    dial: Object.assign(streamDial(open), { isFromApp: true as const }),
    recordings: memoryRecordingStorage(),
    // A cluster in memory has no next launch.
    demoMarker: { read: () => null, write: () => {} },
    lossMarker: { read: () => null, write: () => {} },
    lessons,
  };
}
