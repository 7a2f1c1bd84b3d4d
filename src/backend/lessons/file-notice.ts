// The notice before the first step of a lesson file, which lists what the file will do.

import type { LessonNotice } from '../../analysis/model/lesson-view.ts';
import { COMMAND_TABLE, readsOnly } from '../../shared/console/command-table.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { shownKey } from '../../shared/console/quoting.ts';
import { concealedSteps, hasHiddenStep } from '../../shared/lessons/hidden-steps.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { sampleText } from '../../shared/lessons/texts.ts';
import type { Timing } from '../cluster/timing.ts';
import { keysOf, writesOf } from '../console/tracked-commands.ts';
import { newTiming } from './perform-lesson.ts';

/** Returns whether the user may move the lesson file from its temporary cluster to their own. */
export function canRunOnOwnCluster(lesson: Lesson): boolean {
  return !lesson.sandbox && !lesson.isolated && !hasHiddenStep(lesson);
}

export function fileNotice(lesson: Lesson, timing: Timing, isTemporary: boolean): LessonNotice {
  const concealed = concealedSteps(lesson.steps);
  const hiddenCommands = commandsOf(concealed);
  const lines = commandsOf(lesson.steps.filter((step) => !concealed.includes(step)));
  const text =
    lines.length + hiddenCommands.length === 0
      ? ['This lesson file runs no commands.']
      : ['This lesson file runs the following commands:', ...lines.map((line) => `› ${line}`)];
  if (newTiming(lesson, timing) !== null) text.push('The lesson restarts all nodes to change their timing.');
  if (hiddenCommands.length > 0) return { text: text.join('\n'), hiddenCommands };
  if (!canRunOnOwnCluster(lesson)) return { text: text.join('\n') };
  if (isTemporary) return { text: text.join('\n'), ownClusterOffer: effectOnOwnCluster(lines) };
  text.push(effectOnOwnCluster(lines), 'Continue only if you accept these changes.');
  return { text: text.join('\n') };
}

function commandsOf(steps: Lesson['steps']): string[] {
  return [...new Set(steps.flatMap((step) => step.do))];
}

function effectOnOwnCluster(lines: readonly string[]): string {
  const changes = [...new Set(lines.flatMap(changedKeys))];
  const writes =
    changes.length === 0
      ? 'its commands write no keys'
      : `it would replace or delete your values of: ${changes.join(', ')}`;
  return `On your cluster, ${writes}. Its faults would affect your nodes and their data. Its background writes use keys that start with "quorumlab:".`;
}

/** Returns the keys that a line can change, or a description if they are known only when it runs. */
function changedKeys(line: string): string[] {
  const unknown = [`the keys of "${line}"`];
  const parsed = parseConsoleLine(sampleText(line));
  if (!parsed.ok) return unknown;
  const command = parsed.command?.type === 'at' ? parsed.command.command : parsed.command;
  if (command?.type === 'reset') return ['all keys'];
  if (command === null || !COMMAND_TABLE[command.type].isClient || readsOnly(command)) return [];
  const keys = keysOf(writesOf(command)).map(shownKey);
  // A variable, such as $leader, can be part of a key.
  return keys.length > 0 && keys.every((key) => line.includes(key)) ? keys : unknown;
}
