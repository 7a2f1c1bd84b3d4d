// Reads a lesson file that the user opens in the window.
import { readFileText } from '../browser/read-file.ts';
import type { Notify } from './notify.ts';

const WARNINGS_SHOWN_MAX = 5;

/** Shows the lesson's warnings and returns its text. Returns null, after a notice, if the file cannot be read. */
export async function readLessonFile(file: File, notify: Notify): Promise<string | null> {
  try {
    const text = await readFileText(file, 'shortDocument');
    const warnings = await warningsOf(text);
    const shown = warnings.slice(0, WARNINGS_SHOWN_MAX);
    if (warnings.length > shown.length) shown.push(`${warnings.length - shown.length} more`);
    if (shown.length > 0) notify(`Warning in ${file.name}`, `${shown.join('; ')}.`);
    return text;
  } catch (error) {
    notify(`Could not read ${file.name}`, (error as Error).message);
    return null;
  }
}

async function warningsOf(text: string): Promise<string[]> {
  const { LessonError, parseLesson } = await import('../../shared/lessons/parse-lesson.ts');
  const warnings: string[] = [];
  try {
    parseLesson(text, (warning) => warnings.push(warning));
  } catch (error) {
    // The backend reports an invalid lesson when it is started.
    if (!(error instanceof LessonError)) throw error;
  }
  return warnings;
}
