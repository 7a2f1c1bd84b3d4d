// Loads and validates the lessons of autoplay before the first one starts.
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { parseLesson } from '../../shared/lessons/parse-lesson.ts';
import { UsageError } from '../../shared/usage-error.ts';

/** The lesson that plays if none is named. */
const TOUR = 'tour';

export interface PlaylistEntry {
  text: string;
  lesson: Lesson;
}

export type Playlist = readonly [PlaylistEntry, ...PlaylistEntry[]];

/** `read` returns the text of a lesson. Rejects with a UsageError if a lesson is missing or invalid. */
export async function loadPlaylist(
  [first = TOUR, ...others]: readonly string[],
  read: (name: string) => Promise<string>,
): Promise<Playlist> {
  const load = async (name: string): Promise<PlaylistEntry> => {
    try {
      const text = await read(name);
      return { text, lesson: parseLesson(text) };
    } catch (error) {
      throw new UsageError(`cannot play "${name}": ${(error as Error).message}`);
    }
  };
  return Promise.all([load(first), ...others.map(load)]);
}
