// The platform of a cluster of processes: TCP connections and files in the cluster's directory.

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Dial } from '../../../engine/client/dial.ts';
import { tcpDial } from '../../../engine/client/tcp-dial.ts';
import { renameDurably, syncDirectory } from '../../../engine/node/disk/durable-rename.ts';
import { removeFile } from '../../../engine/node/disk/remove-path.ts';
import { lessonFiles } from '../lessons/lesson-files.ts';
import { recordingDirectory } from '../recorder/recording-directory.ts';
import type { StateMarker } from '../state-marker.ts';
import type { BackendPlatform } from './platform.ts';

interface NodePlatformOptions {
  lessonsDir: string;
  password?: string | undefined;
  /** Default: plain TCP. */
  dial?: Dial | undefined;
}

export function nodePlatform(
  clusterDir: string,
  { lessonsDir, password, dial = tcpDial }: NodePlatformOptions,
): BackendPlatform {
  const connect: Dial = (...args) => dial(...args);
  return {
    dial: Object.assign(connect, { password, isFromApp: true as const }),
    recordings: recordingDirectory(join(clusterDir, 'tape')),
    demoMarker: markerFile(join(clusterDir, 'demo-load')),
    lossMarker: markerFile(join(clusterDir, 'loss-check.json')),
    lessons: lessonFiles(lessonsDir),
  };
}

function markerFile(path: string): StateMarker {
  return {
    read() {
      try {
        return readFileSync(path, 'utf8');
      } catch {
        return null;
      }
    },
    write(text) {
      // Every launch stores its state, and must not wait for an fsync if that is unchanged.
      if (text === this.read()) return;
      try {
        if (text === null) {
          removeFile(path);
          syncDirectory(dirname(path));
        } else {
          // A kill or power cut during the write must leave the previous state.
          writeFileSync(`${path}.tmp`, text, { flush: true });
          renameDurably(`${path}.tmp`, path);
        }
      } catch {
        // The app still works on a full disk; the state is only not remembered.
      }
    },
  };
}
