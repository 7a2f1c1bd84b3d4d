// Converts a lesson in format 1 to the current syntax and initial rules, and back.
import { escapeInvisible } from '../../../engine/protocol/bytes/printable.ts';
import { legacyKind, type SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import type { Lesson, Step } from '../lessons/lesson.ts';
import { requote, upgradeLine } from './console-v1.ts';
import { upgradeComparisons, withoutTextModifiers } from './lesson-v2.ts';
import { splitOldWords } from './words-v1.ts';

/** Converts a lesson in any format. */
export function upgradeLesson(lesson: Lesson): Lesson {
  return upgradeComparisons(lesson.format === 1 ? upgradeSyntax(lesson) : lesson);
}

function upgradeSyntax(lesson: Lesson): Lesson {
  const steps = lesson.steps.map((step) => {
    const written = { do: step.do, solution: step.challenge?.solution ?? [], expect: step.expect };
    const lines = {
      do: written.do.map(upgradeLine),
      solution: written.solution.map(upgradeLine),
      expect: written.expect.map(upgradeExpectation),
    };
    // In format 1, a digit after `$dead` is text. The 0 ends the variable.
    return { ...replaceInTexts(withLines(step, lines), /\$dead(?=\d)/g, '$$dead0'), written };
  });
  return { ...lesson, sandbox: lesson.sandbox && legacyKind(lesson.sandbox), steps };
}

/** Matches the text before the key or the value of an expectation. */
const BEFORE_OPERAND = /^(answer|\S+ stores( no| .+ =)?) $/i;
/** Matches the text after it. */
const AFTER_OPERAND = /^( = .*| (within|for) [\d.]+ ?[a-z]*)?$/i;

/** Returns the expectation whose keys and values have the same meaning with the current quotes. */
function upgradeExpectation(written: string): string {
  const words = splitOldWords(written);
  const texts = words.map(
    ({ start, end }, at) => (at === 0 || start === words[at - 1]?.end ? '' : ' ') + written.slice(start, end),
  );
  return words
    .map((word, at) => {
      const before = `${texts.slice(0, at).join('')} `;
      const after = texts.slice(at + 1).join('');
      const source = written.slice(word.start, word.end);
      const isOperand =
        word.quoted &&
        !word.open &&
        source.includes('\\') &&
        BEFORE_OPERAND.test(before) &&
        AFTER_OPERAND.test(after);
      // `answer` also matches a reply as the console prints it.
      const isPrinted = /^answer/i.test(before) && isAsPrinted(source);
      return isOperand && !isPrinted ? ` ${requote(source, word.text)}` : texts[at];
    })
    .join('');
}

/** Returns whether the console printed a value in exactly this form, which has the escapes \xHH and \uHHHH. */
function isAsPrinted(source: string): boolean {
  const text = splitOldWords(source, { escapes: true })[0]?.text ?? '';
  if (!text.isWellFormed()) return /^"(\\x[\da-f]{2})+"$/.test(source);
  const controls: Readonly<Record<string, string>> = { '\\b': '\\u0008', '\\f': '\\u000c' };
  return (
    escapeInvisible(JSON.stringify(text).replace(/\\./g, (found) => controls[found] ?? found)) === source
  );
}

/** Returns the lesson with the lines of its file, on which the checksums of work depend. */
export function asWritten(lesson: Lesson): Lesson {
  if (lesson.format !== 1) return withoutTextModifiers(lesson);
  const steps = lesson.steps.map(({ written, ...step }) =>
    written ? withLines(replaceInTexts(step, /\$dead0/g, '$$dead'), written) : step,
  );
  return { ...lesson, sandbox: lesson.sandbox && sandboxInFormat1(lesson.sandbox), steps };
}

/** Returns the value of `sandbox` that selects the same switches in format 1. */
export function sandboxInFormat1(kind: SandboxKind): SandboxKind {
  return legacyKind(kind) === 'legacy-paper' ? 'paper' : true;
}

function replaceInTexts(step: Step, pattern: RegExp, replacement: string): Step {
  return JSON.parse(JSON.stringify(step), (_, value: unknown) =>
    typeof value === 'string' ? value.replace(pattern, replacement) : value,
  );
}

function withLines(step: Step, lines: NonNullable<Step['written']>): Step {
  const challenge = step.challenge && { ...step.challenge, solution: lines.solution };
  return { ...step, do: lines.do, expect: lines.expect, ...(challenge && { challenge }) };
}
