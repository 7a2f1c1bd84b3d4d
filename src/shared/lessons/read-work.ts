// Reads the work in a link, in any version, for the page and for the grader.
import { isWorkV1, readWorkV1 } from '../legacy/work-v1.ts';
import { isWorkV2, readWorkV2 } from '../legacy/work-v2.ts';
import { isWorkV3, readWorkV3 } from '../legacy/work-v3.ts';
import { describeLesson } from './describe-lesson.ts';
import type { Lesson } from './lesson.ts';
import { decodeWork, type StoredWork } from './work-format.ts';

export interface LinkedWork extends StoredWork {
  /** Set if the link may have been made for a copy of the lesson. */
  warning?: string | undefined;
}

/** Throws if the link is damaged or belongs to another lesson. A renamed file is accepted if it has the same tasks and script. */
export function readWork(link: string, name: string, lesson: Lesson): LinkedWork {
  if (isWorkV1(link)) return readWorkV1(link, lesson);
  const work = readRecord(link, lesson);
  if (work.lesson === name) return work;
  const names = `the lesson ${JSON.stringify(work.lesson.slice(0, 60))}, not for "${name}"`;
  if (isOutdated(work, lesson))
    throw new Error(`The link was made for ${names}. Use the file of that lesson, under its original name.`);
  return { ...work, warning: `the link was made for ${names}, but both have the same steps.` };
}

/** Reads work that names its lesson. Throws if it is damaged. */
export function readRecord(text: string, lesson: Lesson): StoredWork {
  if (isWorkV2(text)) return readWorkV2(text, lesson);
  return isWorkV3(text) ? readWorkV3(text) : decodeWork(text);
}

/** Returns whether the lesson was edited after the work was saved, so that its stop and current moves no longer apply. */
export function isOutdated({ version }: StoredWork, lesson: Lesson): boolean {
  return version !== describeLesson(lesson).version;
}
