// Writes the playground with the built-in lessons and the user's own.
import { createReadStream } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { lessonNames, readLesson } from '../../backend/lessons/lesson-files.ts';
import { readText } from '../../backend/read-lines.ts';
import { lessonNameOf } from '../../shared/lessons/lesson-name.ts';
import { LessonError, parseLesson } from '../../shared/lessons/parse-lesson.ts';
import { removeSolutions } from '../../shared/lessons/remove-solutions.ts';
import { type PlaygroundLesson, playgroundPage } from '../../shared/playground-page.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { remark } from '../common/terminal.ts';
import { isSameFile, writeOutput } from '../recordings/write-output.ts';
import { withHistory } from './grading-sandbox.ts';

interface PlaygroundFlags {
  out: string;
  lessonFiles: readonly string[];
  /** Whether the added lessons keep their solutions. */
  solutions: boolean;
  lessonsDir: string;
  rendererDir: string;
}

/** Throws a UsageError for an invalid lesson, before anything is written. */
export async function writePlayground(flags: PlaygroundFlags): Promise<void> {
  const { out, lessonsDir, rendererDir, solutions } = flags;
  if (!solutions && flags.lessonFiles.length === 0)
    throw new UsageError('--no-solutions applies only to your own lessons. Add one with --lesson.');
  const lessons: PlaygroundLesson[] = [];
  for (const name of await lessonNames(lessonsDir))
    lessons.push({ name, text: await readLesson(lessonsDir, name) });
  for (const file of flags.lessonFiles) {
    if (await isSameFile(file, out))
      throw new UsageError(`cannot write ${out}: it is a lesson file. Choose another output file.`);
    const lesson = await readAddedLesson(file, solutions);
    if (lessons.some(({ name }) => name === lesson.name))
      throw new UsageError(`${file}: the page already has a lesson named "${lesson.name}". Rename the file.`);
    lessons.push(lesson);
  }
  const page = await playgroundPage((name) => readFile(join(rendererDir, name), 'utf8'), { lessons });
  await writeOutput('', out, page, writeFile);
  remark(`${out}, ${Math.ceil(Buffer.byteLength(page) / 1024)} KiB, ${lessons.length} lessons`);
  if (!solutions) remark('Warning: hints and later steps remain in the page and can reveal an answer.');
  if (lessons.some((lesson) => lesson.solutions === false))
    remark(
      'Warning: this page has no What if, but other copies of Quorumlab do, and its search can solve a goal.',
    );
}

export async function readAddedLesson(file: string, solutions: boolean): Promise<PlaygroundLesson> {
  let text = await readText(createReadStream(file), 'shortDocument').catch((error: Error) => {
    throw new UsageError(`cannot read ${file}: ${error.message}`);
  });
  try {
    const warn = (warning: string): void => remark(`${file}: ${warning}`);
    // A student cannot see what YAML has dropped, so text that it misreads is an error here.
    const misread: string[] = [];
    const lesson = parseLesson(text, (warning, isMisread) =>
      isMisread ? misread.push(`${file}: ${warning}`) : warn(warning),
    );
    if (misread.length > 0) throw new UsageError(misread.join('\n'));
    if (!solutions) text = removeSolutions(await withHistory(lesson), warn);
  } catch (error) {
    throw error instanceof LessonError ? new UsageError(`${file}: ${error.message}`) : error;
  }
  const name = lessonNameOf(basename(file));
  if (!/^[a-z0-9][a-z0-9-]{0,59}$/.test(name)) {
    throw new UsageError(
      `${file}: "${name}" cannot be a lesson name in a link. Rename the file with up to 60 lowercase letters, digits and hyphens, such as week-3.lesson.yaml.`,
    );
  }
  return { name, text, isAdded: true, solutions: parseLesson(text).solutions !== false };
}
