// Expands the steps of a lesson into a flat list of instructions, which fixes the points at which a reader stops.
import { DETAIL_PARTS, LESSON_PARTS, type LessonPart } from '../../analysis/model/lesson-view.ts';
import { ruleLine } from '../console/commands/rule.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import { countsOnlyLastReply } from '../legacy/lesson-v3.ts';
import { concealedSteps } from './hidden-steps.ts';
import type { Challenge, Lesson, Question, Step } from './lesson.ts';

/** `step` counts from 1. */
export type Instruction = { step: number } & (
  | { type: 'show'; view: string }
  | { type: 'introduce'; parts: readonly LessonPart[] }
  | { type: 'say' | 'happened'; text: string }
  | { type: 'ask'; question: Question }
  /** `isSetup`: it only turns off or edits the rule of a challenge. */
  | {
      type: 'act';
      lines: readonly string[];
      expect: readonly string[];
      background?: Step['background'];
      pending?: Step['pending'];
      isSetup?: true;
      history?: Step['history'];
    }
  | {
      type: 'challenge';
      challenge: Challenge;
      expect: readonly string[];
      expression?: string;
      countsOnlyLastReply: boolean;
    }
  /** These enclose the time in which the window shows only the symptoms of a hidden step. */
  | { type: 'conceal' | 'reveal' }
  /** `pause` shows a result that would otherwise be replaced unseen. */
  | { type: 'answer' | 'pause' | 'end' }
  /** These follow a challenge. `resume` puts the sandbox into the state after the solution. */
  | { type: 'solved' | 'compare' | 'resume' }
);

export type Script = readonly Instruction[];

const STOPS: readonly Instruction['type'][] = [
  'say',
  'ask',
  'answer',
  'pause',
  'challenge',
  'solved',
  'compare',
  'end',
];

export function isStop({ type }: Instruction): boolean {
  return STOPS.includes(type);
}

/** Whether the description of the previous state no longer applies after the instruction. */
export function changesState(instruction: Instruction): boolean {
  return instruction.type === 'act' && instruction.lines.length > 0 && !instruction.isSetup;
}

export function isReset(line: string): boolean {
  const parsed = parseConsoleLine(line);
  return parsed.ok && (parsed.command?.type === 'sandboxReset' || parsed.command?.type === 'logs');
}

export function scriptOf({ format, steps }: Lesson): Script {
  const script: Instruction[] = [];
  let isQuestionOpen = false;
  let isResultUnseen = false;
  const add = (instruction: Instruction): void => {
    const isResult = instruction.type === 'happened';
    if (isResultUnseen && (isResult || changesState(instruction)))
      add({ step: instruction.step, type: 'pause' });
    isResultUnseen = isResult || (isResultUnseen && !isStop(instruction));
    script.push(instruction);
  };
  const answer = (step: number): void => {
    if (isQuestionOpen) add({ step, type: 'answer' });
    isQuestionOpen = false;
  };
  const lastActive = steps.findLastIndex((each) => each.do.length + each.expect.length > 0) + 1;
  const concealed = concealedSteps(steps);
  for (const [position, each] of steps.entries()) {
    const { show, say, question, do: lines, background, pending, challenge, expect } = each;
    const { hidden, happened, introduce, history } = each;
    const step = position + 1;
    const isActive = lines.length + expect.length > 0;
    // The drawing of an earlier write could reveal the answer.
    const showsAfterQuestion = show === 'write' && lines.length > 0 && question !== null;
    if (show !== null && !showsAfterQuestion) add({ step, type: 'show', view: show });
    if (introduce && happened === undefined) add({ step, type: 'introduce', parts: introduce });
    if (say !== null) add({ step, type: 'say', text: say });
    if (question !== null) {
      answer(step);
      add({ step, type: 'ask', question });
      isQuestionOpen = true;
      if (concealed.some((other) => other === steps[position - 1])) add({ step, type: 'reveal' });
    }
    if (hidden) add({ step, type: 'conceal' });
    if (showsAfterQuestion) add({ step, type: 'show', view: show });
    if (challenge?.rule) {
      const edit = challengeEdit({ steps }, step);
      const line = ruleLine({ rule: challenge.rule, isOn: 'expression' in edit, ...edit });
      add({ step, type: 'act', lines: [line], expect: [], isSetup: true });
    }
    if (challenge !== undefined)
      add({
        step,
        type: 'challenge',
        challenge,
        expect,
        countsOnlyLastReply: countsOnlyLastReply({ format }),
        ...challengeEdit({ steps }, step),
      });
    else if (isActive) add({ step, type: 'act', lines, background, pending, expect, history });
    if (happened !== undefined) add({ step, type: 'happened', text: happened });
    if (introduce && happened !== undefined) add({ step, type: 'introduce', parts: introduce });
    if (challenge !== undefined) {
      add({ step, type: 'solved' });
      if (challenge.rule !== null) add({ step, type: 'compare' });
      if (step < lastActive) add({ step, type: 'resume' });
    }
    if (isActive) answer(step);
  }
  answer(steps.length);
  add({ step: steps.length, type: 'end' });
  return script;
}

/** Returns the edit that earlier steps have made to the rule of the challenge in `step`, if any. */
export function challengeEdit({ steps }: Pick<Lesson, 'steps'>, step: number): { expression?: string } {
  const rule = steps[step - 1]?.challenge?.rule;
  let expression: string | undefined;
  for (const line of steps.slice(0, step - 1).flatMap((each) => each.do)) {
    const parsed = parseConsoleLine(line);
    const command = parsed.ok ? parsed.command : null;
    if (command?.type === 'sandboxReset') expression = undefined;
    if (command?.type === 'rule' && command.rule === rule) expression = command.expression;
  }
  return expression === undefined ? {} : { expression };
}

/** Returns the position of the question or challenge in `step`. */
export function taskPosition(script: Script, step: number): number {
  return script.findIndex((each) => each.step === step && ['ask', 'challenge'].includes(each.type));
}

/** Returns the position of the last stop that belongs to the challenge in `step`. */
export function challengeEnd(script: Script, step: number): number {
  return script.findLastIndex((each) => each.step === step && ['solved', 'compare'].includes(each.type));
}

/** The number of stops in a script or in its beginning. A challenge is one stop, whether it is solved or not. */
export function countStops(script: Script): number {
  return script.filter((instruction) => isStop(instruction) && instruction.type !== 'solved').length;
}

/** Returns the parts that are introduced after `position` or never. A lesson without `introduce` hides nothing. */
export function hiddenAt(script: Script, position: number): { hidden?: LessonPart[] } {
  if (!script.some(({ type }) => type === 'introduce')) return {};
  const shown = script.flatMap((each, at) => {
    if (each.type !== 'introduce') return [];
    const isInitial = each.step === 1 && each.parts.includes('controls');
    return isInitial || at <= position ? each.parts : [];
  });
  if (shown.includes('details')) shown.push(...DETAIL_PARTS);
  return { hidden: LESSON_PARTS.filter((part) => !shown.includes(part)) };
}

/** The commands between the stop at `position` and the next one, unless they are hidden. */
export function upcomingCommands(script: Script, position: number): string[] {
  const rest = script.slice(position + 1);
  const end = rest.findIndex((instruction) => isStop(instruction) || instruction.type === 'conceal');
  return rest
    .slice(0, end)
    .flatMap((instruction) => (instruction.type === 'act' && !instruction.isSetup ? instruction.lines : []));
}

/** Whether the text at `position` may describe commands that have not run yet. */
export function isAboutNext(script: Script, position: number): boolean {
  const step = script[position]?.step;
  const hasOwnCommands = script.some((instruction) => instruction.step === step && changesState(instruction));
  return hasOwnCommands || upcomingCommands(script, position).length > 0;
}

export function expectsRefusal(expect: readonly string[]): boolean {
  return expect.some((text) => /^refused/i.test(text));
}
