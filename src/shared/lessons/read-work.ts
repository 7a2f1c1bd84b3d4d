// Reads the work in a link, in any version, for the page and for the grader.
import { isWorkV1, readWorkV1 } from '../legacy/work-v1.ts';
import { decodeWork, type LessonWork } from '../link-format.ts';
import type { Lesson } from './lesson.ts';
import { placeWork } from './place-work.ts';

export interface LinkedWork extends LessonWork {
  /** Set if the link may have been made for a copy of the lesson. */
  warning?: string | undefined;
}

/** Throws if the link is damaged or belongs to another lesson. A renamed file is accepted if it has the same tasks and script. */
export function readWork(link: string, name: string, lesson: Lesson): LinkedWork {
  if (isWorkV1(link)) return readWorkV1(link, lesson);
  const stored = decodeWork(link);
  const work = placeWork(stored, lesson);
  if (stored.lesson === name) return work;
  const names = `the lesson ${JSON.stringify(stored.lesson.slice(0, 60))}, not for "${name}"`;
  if (work.isOutdated)
    throw new Error(`The link was made for ${names}. Use the file of that lesson, under its original name.`);
  return { ...work, warning: `the link was made for ${names}, but both have the same steps.` };
}
