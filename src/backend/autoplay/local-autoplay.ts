// Autoplay on node processes, for the desktop app and `quorumlab panel`.
import { createReadStream } from 'node:fs';
import { isLesson } from '../../shared/openable.ts';
import type { WindowHost } from '../backend.ts';
import { readLesson } from '../lessons/lesson-files.ts';
import { createTemporaryHost, type LocalBackendOptions } from '../local-backend.ts';
import { readText } from '../read-lines.ts';
import { createAutoplayHost } from './autoplay-host.ts';

/** Each of `lessons` is the name of a built-in lesson or the path of a lesson file. */
export function createLocalAutoplay(
  options: Omit<LocalBackendOptions, 'dataDir'>,
  lessons: readonly string[],
  onExit: () => void,
): Promise<WindowHost> {
  return createAutoplayHost({
    lessons,
    readLesson: (name) =>
      isLesson(name)
        ? readText(createReadStream(name), 'shortDocument')
        : readLesson(options.lessonsDir, name),
    createCluster: (nodes, sandbox) => createTemporaryHost({ ...options, isAutoplay: true }, nodes, sandbox),
    onFailure: (text) => options.printNote?.(text),
    onExit,
  });
}
