// Runs lessons, each on a new cluster, and prints whether everything was as expected.

import { randomInt } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { HeldMessage } from '../../../engine/protocol/control/stepping.ts';
import { VERSION } from '../../../engine/protocol/control/version.ts';
import { choiceText } from '../../analysis/model/choice.ts';
import { counted } from '../../analysis/model/counted.ts';
import { tallyWords } from '../../analysis/model/lesson-text.ts';
import type { ComparisonPrompt } from '../../analysis/model/lesson-view.ts';
import { lessonRefusal } from '../../backend/cluster/unsupported.ts';
import { lessonSection } from '../../backend/lessons/lesson-catalog.ts';
import { lessonGroup, lessonNames, readLesson } from '../../backend/lessons/lesson-files.ts';
import { createPanelHost } from '../../backend/local-backend.ts';
import { readText } from '../../backend/read-lines.ts';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { excerptOf } from '../../playback/trim-recording.ts';
import { changeRow } from '../../shared/lessons/change-row.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { LessonError, parseLesson } from '../../shared/lessons/parse-lesson.ts';
import { repliedLines } from '../../shared/lessons/replied-lines.ts';
import type { LessonEvent } from '../../shared/lessons/run-lesson.ts';
import { successText } from '../../shared/lessons/success-text.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode, UnavailableError } from '../common/exit-code.ts';
import { findNodeEntry } from '../common/node-entry.ts';
import { whenNpmEnds } from '../common/stop-signals.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';
import { isSameFile } from '../recordings/write-output.ts';
import { checkLinks } from './check-link.ts';
import { RehearsalFiles } from './rehearsal-files.ts';

/** A recording begins so long before the first step, and ends so long after the last one. */
const AROUND_MS = 500;
const GROUP_TITLES = {
  learn: 'Learn Raft',
  applications: 'Write applications',
  operate: 'Operations',
};

export interface RehearseFlags {
  all?: true;
  repeat: number;
  pace?: number;
  seed?: number;
  engine?: ClusterEngine;
  recording?: string | undefined;
  report?: string;
  link?: string[];
  json?: true;
  /** The folder of the built-in lessons. */
  lessonsDir: string;
  /** The folder of the built window. */
  rendererDir: string;
}

export async function rehearse(name: string | undefined, flags: RehearseFlags): Promise<void> {
  if (flags.all && name !== undefined) {
    throw new UsageError(`--all cannot be combined with a lesson name (${name}). Remove one of them.`);
  }
  if (flags.link !== undefined) {
    if (name === undefined)
      throw new UsageError('--link needs a lesson. Run "quorumlab lesson FILE --link LINK".');
    const lesson = await load(name, flags);
    const texts = flags.link.filter((text) => text !== '-');
    // The link of a long quiz exceeds the limit of a command line.
    if (texts.length < flags.link.length) texts.push(await readText(process.stdin, 'document'));
    return checkLinks(name, lesson, texts, flags);
  }
  const names = flags.all ? await lessonNames(flags.lessonsDir) : name === undefined ? [] : [name];
  if (names.length === 0) return list(flags);
  let warnings = 0;
  // All lessons are read first, so that an error in one is found before the first begins.
  const all = await Promise.all(
    names.map(async (each) => ({ name: each, lesson: await load(each, flags, () => warnings++) })),
  );
  const lessons = all.filter(({ name: each, lesson }) => canBeTaken(each, lesson, flags));
  for (const file of [flags.recording, flags.report]) {
    if (file === undefined) continue;
    if (await isSameFile(name ?? '', file))
      throw new UsageError(`cannot write ${file}: it is the lesson file. Choose another output file.`);
    // Tried before anything runs, because a wrong path would cost the verdict. Nothing is overwritten yet.
    await writeFile(file, '', { flag: 'a', mode: 0o600 }).catch((error: Error) => {
      throw new UsageError(`cannot write ${file}: ${error.message}`);
    });
  }
  if (await isSameFile(flags.recording ?? '', flags.report ?? ''))
    throw new UsageError('--recording and --report name the same file. Use a different file for each.');
  const firstSeed = flags.seed ?? randomInt(1_000_000);
  const files = new RehearsalFiles(flags);
  whenNpmEnds(() => process.kill(process.pid, 'SIGTERM'));
  let failures = 0;
  let checksPassed = 0;
  for (const { name: each, lesson } of lessons) {
    const times: Times = new Map();
    try {
      for (let round = 1; round <= flags.repeat; round++) {
        const held = await takeLesson(each, lesson, {
          ...{ flags, files, times },
          seed: firstSeed + round - 1,
          isQuiet: round > 1,
          onWarning: () => warnings++,
        }).catch((error: Error) => {
          throw new UnavailableError(`could not run ${each}: ${error.message}`);
        });
        if (!held) failures += 1;
        if (flags.repeat > 1 && !flags.json)
          remark(
            `${each}, run ${round} of ${flags.repeat}: ${held ? 'passed' : `failed (--seed ${firstSeed + round - 1})`}`,
          );
      }
      for (const held of times.values()) checksPassed += held.all.length;
    } finally {
      if (flags.repeat > 1) printSpread(each, times, flags);
    }
  }
  const runs = lessons.length * flags.repeat;
  if (flags.json) printJson({ event: 'verdict', runs, failures, checksPassed, warnings });
  else
    printLine(
      failures === 0
        ? (checksPassed > 0 && warnings === 0 ? pc.green : pc.yellow)(successText(checksPassed, warnings))
        : pc.red(`${failures} of ${counted(runs, 'run')} failed.`),
    );
  if (failures > 0) process.exitCode = CliExitCode.negative;
}

/** Of all lessons, those that make no sense on this engine are left out; one that was asked for is an error. */
function canBeTaken(name: string, lesson: Lesson, { all, engine = 'quorumlab' }: RehearseFlags): boolean {
  const refusal = lessonRefusal(engine, lesson);
  if (refusal === null) return true;
  if (!all) throw new UsageError(`${name} cannot run on ${engine}: ${refusal}`);
  remark(`Skipping ${name}: ${refusal}`);
  return false;
}

async function list(flags: RehearseFlags): Promise<void> {
  let previous: string | null = null;
  const names = await lessonNames(flags.lessonsDir);
  const width = Math.max(...names.map(({ length }) => length));
  for (const name of names) {
    const { title, about } = await load(name, flags);
    const group = lessonGroup(name);
    const section = lessonSection(name);
    const groupTitle = section.id === 'added' ? section.title : GROUP_TITLES[group];
    if (flags.json) printJson({ name, title, about, group });
    else {
      if (groupTitle !== previous) printLine(`${previous === null ? '' : '\n'}${groupTitle}`);
      const heading = /[.?!]$/.test(title) ? title : `${title}.`;
      printLine(`  ${pc.bold(name.padEnd(width))} ${heading} ${pc.dim(about)}`);
    }
    previous = groupTitle;
  }
}

function printWarning(name: string, message: string, flags: RehearseFlags): void {
  remark(`warning: ${name}, ${message}`);
  if (flags.json) printJson({ lesson: name, event: 'warning', message });
}

async function load(name: string, flags: RehearseFlags, onWarning?: () => void): Promise<Lesson> {
  const isFile = /[\\/]|\.ya?ml$/.test(name);
  const reading = isFile
    ? readText(createReadStream(name), 'shortDocument')
    : readLesson(flags.lessonsDir, name);
  const text = await reading.catch((error: Error) => {
    throw new UsageError(
      isFile
        ? `cannot read ${name}: ${error.message}`
        : `${error.message}. To run a lesson file, specify its path.`,
    );
  });
  try {
    const lesson = parseLesson(text, (warning) => {
      printWarning(name, warning, flags);
      onWarning?.();
    });
    if (lesson.solutions === false)
      throw new UsageError(`${name}: this copy has no solutions. Use the complete lesson file.`);
    return lesson;
  } catch (error) {
    if (error instanceof LessonError) throw new UsageError(`${name}, ${error.message}`);
    throw error;
  }
}

/** The milliseconds that an expectation took in each run. By step and text as written, because steps may expect the same. */
type Times = Map<string, { step: number; text: string; all: number[] }>;

interface Run {
  flags: RehearseFlags;
  files: RehearsalFiles;
  times: Times;
  isQuiet: boolean;
  onWarning: () => void;
  seed: number;
}

async function takeLesson(
  name: string,
  lesson: Lesson,
  { flags, files, times, isQuiet, seed, onWarning }: Run,
): Promise<boolean> {
  const host = await createPanelHost({
    ...{
      launcher: createChildProcessLauncher({ entryPath: findNodeEntry() }),
      dataDir: null,
      nodes: lesson.nodes,
    },
    ...{ host: 'browser', version: VERSION, runtime: `Node.js ${process.versions.node}`, ports: 'any' },
    ...{ lessonsDir: flags.lessonsDir, seed, engine: flags.engine },
    ...(lesson.sandbox && { sandbox: lesson.sandbox }),
    keepsFirstTimeout: true,
  });
  process.once('exit', host.killNow);
  const stop = () => void host.close().finally(() => process.exit(130));
  process.once('SIGINT', stop).once('SIGTERM', stop);
  let startedAt = 0;
  let lastStep: LessonEvent[] = [];
  if (flags.json) printJson({ lesson: name, event: 'begin', seed });
  else if (!isQuiet) printLine(`${pc.bold(lesson.title)}  ${pc.dim(`${lesson.about} (seed ${seed})`)}`);
  try {
    await host.started;
    const paced = { ...lesson, pace: flags.pace ?? lesson.pace };
    const onEvent = (event: LessonEvent): void => {
      startedAt ||= beginOf(event) - AROUND_MS;
      if (event.type === 'expected' && event.outcome.held) note(times, event);
      // An answer belongs to an earlier step.
      if (event.type !== 'answered') {
        lastStep = [...lastStep.filter(({ step }) => step === event.step), event];
      }
      if (flags.json) printJson({ lesson: name, event: event.type, ...event, type: undefined });
      else if (!isQuiet) printLine(eventText(event));
    };
    const { held, tally } = await host.rehearse(paced, onEvent, (finding) => {
      if (finding.kind === 'warning') {
        if (isQuiet) return;
        printWarning(name, finding.message, flags);
        return onWarning();
      }
      const { rule, moves, difference } = finding;
      if (flags.json) printJson({ lesson: name, event: 'comparison', rule, moves, difference });
      else if (!isQuiet) printLine(comparisonText(finding));
    });
    if (isQuiet && !held && !flags.json) for (const event of lastStep) printLine(eventText(event));
    if (tally && flags.json) printJson({ lesson: name, event: 'tally', ...tally });
    else if (tally && !isQuiet) printLine(`\n${tallyWords(tally)}`);
    if (files.wants(held)) {
      const part = { from: startedAt, to: wallClockMs() + AROUND_MS };
      const texts = await excerptOf((at) => host.call('tape:chunk', { at }), part);
      await files.write(titled(texts.join(''), lesson.title), held).catch((error: Error) => {
        remark(`The recording could not be written: ${error.message}`);
        process.exitCode = CliExitCode.usage;
      });
    }
    return held;
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop).off('exit', host.killNow);
    await host.close();
  }
}

/** When that began of which an event tells: commands and expectations are told when they are over. */
function beginOf(event: LessonEvent): number {
  if (event.type === 'expected') return event.at - event.outcome.afterMs;
  return event.type === 'done' ? event.at : wallClockMs();
}

/** A tape says in its first line what it is called. */
function titled(tape: string, title: string): string {
  const end = tape.indexOf('\n');
  return JSON.stringify({ ...JSON.parse(tape.slice(0, end)), title }) + tape.slice(end);
}

function note(times: Times, { step, written, outcome }: Extract<LessonEvent, { type: 'expected' }>): void {
  const name = `${step} ${written}`;
  times.set(name, { step, text: written, all: [...(times.get(name)?.all ?? []), outcome.afterMs] });
}

function eventText(event: LessonEvent): string {
  switch (event.type) {
    case 'said':
      return `\n${event.text}`;
    case 'asked': {
      const { ask, options } = event.question;
      const numbered = options.map((option, position) => `\n    ${position + 1}  ${option}`);
      return `\n${pc.cyan('?')} ${ask}${numbered.join('')}`;
    }
    case 'answered': {
      const { options, answer, because } = event.question;
      return `${pc.cyan('!')} ${answer}  ${choiceText(answer, options)}. ${because}`;
    }
    case 'sent':
      return `${pc.dim('>')} ${event.line}  ${pc.dim('(waiting)')}`;
    case 'done': {
      const reply = repliedLines(event).map(({ text }) => `\n  ${event.ok ? text : pc.yellow(text)}`);
      return `${pc.dim(event.isLate ? '< reply to' : '>')} ${event.line}${reply.join('')}`;
    }
    case 'expected': {
      const { text, held, afterMs, instead, found } = event.outcome;
      const when = `after ${Math.round(afterMs)} ms`;
      if (found !== undefined) return `  ${pc.red('!')} ${text}: ${found}`;
      if (held) return `  ${pc.green('✓')} ${text}  ${pc.dim(when)}`;
      return `  ${pc.red('✗')} ${text}: ${when}, ${instead}`;
    }
  }
}

function comparisonText({ rule, expression, moves, difference }: ComparisonPrompt): string {
  const [restored, offLabel, onLabel] =
    expression === undefined ? ['on', 'rule off:', 'rule on: '] : ['as in the paper', 'edited:', 'paper: '];
  const rerun = `\nThe solution ran again with the rule ${rule} ${restored}.`;
  if (difference === null) return `${rerun} Every move had the same result.`;
  const { move, line, changes, outcome } = difference;
  const rows = changes.map((change) => changeRow(change, messagesText));
  return [
    `${rerun} The rule made the difference at move ${move} of ${moves.length}, "${line}".`,
    ...(outcome === null ? [] : [outcome.on.text]),
    ...rows.map(([name, off, on]) => `${name}\n    ${offLabel} ${off}\n    ${onLabel} ${on}`),
  ].join('\n  ');
}

function messagesText(messages: readonly HeldMessage[]): string {
  const texts = messages.map(({ from, to, type, fields }) =>
    [`n${from} → n${to}`, type, ...Object.entries(fields).map((field) => field.join('='))].join(' '),
  );
  return texts.join('; ') || 'none';
}

function printSpread(name: string, times: Times, { json }: RehearseFlags): void {
  for (const { step, text, all } of times.values()) {
    const sorted = all.toSorted((left, right) => left - right);
    const at = (share: number) =>
      Math.round(sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0);
    const spread = { min: at(0), median: at(0.5), max: at(1), count: sorted.length };
    if (json) printJson({ lesson: name, event: 'times', step, text, ...spread });
    else
      printLine(
        `  step ${step}: ${text.padEnd(28)} ${spread.min} · ${spread.median} · ${spread.max} ms ${pc.dim(`(min, median, max of ${counted(spread.count, 'run')})`)}`,
      );
  }
}
