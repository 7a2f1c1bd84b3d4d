// Describes the questions and goals of a lesson as its reader sees them, so that work can follow them through edits.
// A description does not depend on `answer`, `because` or `solution`, which a page can omit.
import { parseConsoleLine } from '../console/grammar.ts';
import { prefixesOf } from '../console/line.ts';
import { withoutTextModifiers } from '../legacy/lesson-v2.ts';
import { checksumOf } from '../link-format.ts';
import type { Lesson, Step } from './lesson.ts';
import { isReset } from './script.ts';
import type { Revision, StoredTask, TaskWork } from './work-format.ts';

export interface LessonDescription {
  /** The lesson without any work. */
  revision: Revision;
  /** The checksum of `revision`. */
  version: string;
  /** The step of each task, from 1. */
  steps: readonly number[];
}

const descriptions = new WeakMap<Lesson, LessonDescription>();

export function describeLesson(lesson: Lesson): LessonDescription {
  const known = descriptions.get(lesson);
  if (known !== undefined) return known;
  const described = withoutTextModifiers(lesson);
  const tasks = tasksOf(described);
  const revision = { script: scriptChecksum(described), tasks: tasks.map(({ task }) => task) };
  const description = { revision, version: versionOf(revision), steps: tasks.map(({ step }) => step) };
  descriptions.set(lesson, description);
  return description;
}

/** Returns the checksum of a revision without its work. */
export function versionOf(revision: Revision): string {
  return checksumOf(identityOf(revision));
}

/** Returns a text that is equal for two revisions exactly if they describe the same lesson. */
export function identityOf({ script, tasks }: Revision): string {
  const fields = tasks.map(({ kind, name, parts, scenario }) => [
    [kind, name, parts],
    [scenario?.commands, scenario?.context, scenario?.lead],
  ]);
  return JSON.stringify([script, fields]);
}

/** Returns the lesson's revision with the work that `workOn` returns for each task. */
export function revisionWith(
  lesson: Lesson,
  workOn: (step: number, kind: StoredTask['kind']) => Omit<TaskWork, 'text'> | undefined,
): Revision {
  const { revision, steps } = describeLesson(lesson);
  const tasks = revision.tasks.map((task, index): StoredTask => {
    const step = steps[index] ?? 0;
    const { question, challenge } = lesson.steps[step - 1] ?? {};
    const text = (task.kind === 'goal' ? challenge?.goal : question?.ask) ?? '';
    const work = workOn(step, task.kind);
    return work === undefined ? task : { ...task, work: { text, ...work } };
  });
  return { script: revision.script, tasks };
}

/** Returns the text without what does not identify it: case, spacing and final punctuation. */
export function normalized(text: string): string {
  return text
    .normalize()
    .toLowerCase()
    .trim()
    .replace(/[.,;:!?。！？]$/u, '')
    .replace(/\s+/g, ' ')
    .replace(/(?<![\p{L}\p{N}]) | (?![\p{L}\p{N}])/gu, '');
}

export function textChecksum(text: string): string {
  return checksumOf(normalized(text));
}

function tasksOf({ nodes, sandbox, steps }: Lesson): { step: number; task: StoredTask }[] {
  const tasks: { step: number; task: StoredTask }[] = [];
  let commands: string[] = [];
  let context: string[] = [];
  let isAfterTask = false;
  const areNamesLabels = !sandbox && !steps.some(dependsOnClientNames);
  const addText = (text: string): void => {
    context = [...(isAfterTask ? [] : context), normalized(text)];
    isAfterTask = false;
  };
  const addTask = (step: number, task: StoredTask, rule: string | null = null): void => {
    const scenario = {
      commands: checksumOf(JSON.stringify([nodes, commands, rule])),
      context: checksumOf(JSON.stringify(context)),
      lead: checksumOf(isAfterTask ? '' : (context.at(-1) ?? '')),
    };
    tasks.push({ step, task: { ...task, scenario } });
    isAfterTask = true;
  };
  for (const [index, { say, question, do: lines, challenge, expect, happened }] of steps.entries()) {
    if (say !== null) addText(say);
    if (question !== null) {
      const name = textChecksum(`${question.multiple ? 'several' : 'one'} ${question.ask}`);
      addTask(index + 1, { kind: 'question', name, parts: optionChecksums(question.options) });
    }
    if (challenge !== undefined) {
      const name = textChecksum(challenge.goal);
      addTask(index + 1, { kind: 'goal', name, parts: expect.map(checksumOf) }, challenge.rule);
    }
    for (const line of lines)
      commands = withCommand(commands, areNamesLabels ? withoutClientName(line) : line);
    // The result of a task's own step belongs to that task, and moves with it.
    if (happened !== undefined && question === null && challenge === undefined) addText(happened);
  }
  return tasks;
}

/** Whether the step lets one client's requests overlap or fail. Outside a sandbox, a name changes a result only through such a step. */
function dependsOnClientNames({ do: lines, background, pending }: Step): boolean {
  const isClientFault = (line: string): boolean => {
    const parsed = parseConsoleLine(line);
    return parsed.ok && parsed.command?.type === 'clientFault';
  };
  return Boolean(background?.length || pending?.length) || lines.some(isClientFault);
}

function withoutClientName(line: string): string {
  const { clientName } = prefixesOf(line);
  return clientName === undefined ? line : line.replace(new RegExp(`${clientName}:\\s+`), '');
}

/** A reset discards the earlier commands, but `logs` keeps the rules. */
export function withCommand(commands: readonly string[], line: string): string[] {
  if (!isReset(line)) return [...commands, line];
  return /^\s*sandbox/i.test(line) ? [] : [...commands.filter((each) => /^\s*rule/i.test(each)), line];
}

/** Options that differ only in case, spacing or punctuation are identified by their exact text. */
function optionChecksums(options: readonly string[]): string[] {
  const texts = options.map(normalized);
  return texts.map((text, index) =>
    checksumOf(texts.indexOf(text) === texts.lastIndexOf(text) ? text : ` ${options[index]}`),
  );
}

/** Covers everything that determines the lesson's stops and the sandbox's state at them. */
function scriptChecksum({ nodes, sandbox, steps }: Lesson): string {
  const script = steps.map(({ say, question, do: lines, challenge, expect, happened }) => [
    [say, question, happened].map(Boolean),
    [lines, expect],
    challenge && [challenge.rule, challenge.allow],
  ]);
  return checksumOf(JSON.stringify([nodes, sandbox, script]));
}
