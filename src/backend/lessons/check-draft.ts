// Runs a drafted lesson on a temporary cluster, and compares the run with the demonstration.
import type { Timer } from '../../../engine/client/timer.ts';
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { APP_PREFIX } from '../../shared/app-prefix.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { type Draft, type DraftStep, draftText } from '../../shared/lessons/draft.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { parseLesson } from '../../shared/lessons/parse-lesson.ts';
import { failureText } from '../../shared/lessons/replied-lines.ts';
import type { LessonEvent } from '../../shared/lessons/run-types.ts';

const RUN_MINUTES_MAX = 2;
const SHOWN_CHARS_MAX = 80;

/** A new cluster on which a draft is run. */
export interface DraftCluster {
  /** Runs a lesson, and continues after a failure unless it is in a sandbox. Resolves to whether it reached the end. */
  tryOut(lesson: Lesson, tell: (event: LessonEvent) => void): Promise<boolean>;
  close(): Promise<void>;
}

export type OpenDraftCluster = (lesson: Lesson) => Promise<DraftCluster>;

type Done = Extract<LessonEvent, { type: 'done' }>;

/** Returns the text of the file, whose comment lists the differences. Rejects if the draft is not a valid lesson. */
export async function checkedDraftText(draft: Draft, openCluster: OpenDraftCluster): Promise<string> {
  let lesson: Lesson;
  try {
    lesson = parseLesson(draftText(draft));
  } catch (error) {
    throw new Error(`The commands cannot be saved as a lesson: ${(error as Error).message}`);
  }
  const events: LessonEvent[] = [];
  const stop = await run(lesson, openCluster, (event) => events.push(event));
  const differences = draft.steps.flatMap((step, index) => {
    const own = events.filter((event) => event.step === index + 1);
    return differencesIn(step, own).map((text) => `step ${index + 1}: ${text}`);
  });
  if (stop !== null)
    differences.push(`the steps after step ${events.at(-1)?.step ?? 0} (not checked: ${stop})`);
  // A reply can depend on a placeholder or on another client. The comment lists it, and the lesson does not expect it.
  const steps = draft.steps.map((step, index) => {
    const isMissed = events.some(
      (event) =>
        event.step === index + 1 &&
        event.type === 'expected' &&
        event.written === step.answer &&
        !event.outcome.held,
    );
    return isMissed ? { ...step, answer: undefined } : step;
  });
  return draftText({ ...draft, steps, differences });
}

/** Resolves to the reason why the run did not reach the end of the lesson, or null. */
async function run(
  lesson: Lesson,
  openCluster: OpenDraftCluster,
  tell: (event: LessonEvent) => void,
): Promise<string | null> {
  let timer: Timer | undefined;
  const timeout = new Promise<string>((resolve) => {
    timer = setTimeout(
      () => resolve(`the run took more than ${RUN_MINUTES_MAX} minutes`),
      RUN_MINUTES_MAX * 60_000,
    );
  });
  const opening = openCluster(lesson);
  try {
    const host = await opening;
    const ending = host
      .tryOut(lesson, tell)
      .then((isComplete) => (isComplete ? null : 'the run failed there'));
    return await Promise.race([ending, timeout]);
  } catch (error) {
    return (error as Error).message;
  } finally {
    clearTimeout(timer);
    await opening.then(
      (host) => host.close(),
      () => {},
    );
  }
}

function differencesIn(step: DraftStep, events: readonly LessonEvent[]): string[] {
  const { do: lines = [], background = [], expect = [], replies = {} } = step;
  // A background command reports after the others.
  const positions = [
    ...lines.map((_, index) => index + 1).filter((each) => !background.includes(each)),
    ...background,
  ];
  const commands = events
    .filter((event) => event.type === 'done')
    .flatMap((event, index) => {
      const position = positions[index] ?? 0;
      const mayFail = position === lines.length && expect.includes('refused');
      const difference = replyDifference(event, replies[position], mayFail);
      return difference === null ? [] : `${quoted(event.line)} ${difference}`;
    });
  const checks = events.flatMap((event) =>
    event.type === 'expected' && !event.outcome.held && event.written !== step.answer
      ? `${quoted(event.written)} did not hold: ${event.outcome.instead}`
      : [],
  );
  return [...commands, ...checks];
}

function replyDifference(
  event: Done,
  shown: readonly ConsoleLine[] | undefined,
  mayFail: boolean,
): string | null {
  if (!event.ok && !mayFail) return `failed: ${shortened(failureText(event), SHOWN_CHARS_MAX)}`;
  if (shown === undefined) return null;
  const [before, after] = [comparable(event.line, shown), comparable(event.line, event.lines)];
  const position = [...before, ''].findIndex((text, index) => text !== (after[index] ?? ''));
  // An error names nodes and times, so only the fact of the failure is compared.
  if (position === -1 || (!event.ok && before.length === 0)) return null;
  return `returned ${shortened(after[position] ?? 'nothing', SHOWN_CHARS_MAX)} instead of ${shortened(before[position] ?? 'nothing', SHOWN_CHARS_MAX)}`;
}

/** Returns the lines of a reply without what differs between any two runs: errors, remaining times and generated keys. */
function comparable(line: string, reply: readonly ConsoleLine[]): string[] {
  const parsed = parseConsoleLine(line);
  const outer = parsed.ok ? parsed.command : null;
  const command = outer?.type === 'at' ? outer.command : outer;
  const texts = reply.flatMap(({ tone, text }) => {
    if (tone === 'error') return [];
    return command?.type === 'scan' && (tone === 'note' || text.startsWith(APP_PREFIX)) ? [] : text;
  });
  const readsTtl = /\b(p?ttl|p?expiretime)\b/i.test(line) && !/--ttl/.test(line);
  return readsTtl ? texts.map((text) => text.replace(/(?<![-\w])\d[\w. ]*$/, 'a TTL')) : texts;
}

function quoted(line: string): string {
  return `"${shortened(line, SHOWN_CHARS_MAX)}"`;
}
