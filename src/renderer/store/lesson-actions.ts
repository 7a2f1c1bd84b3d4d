// The actions that list, start and control lessons.
import type { Bridge, CallArgument, CallChannel, CallResult } from '../../shared/contract.ts';
import { saveFile } from './files.ts';
import { readLessonFile } from './lesson-file.ts';
import type { Notify } from './notify.ts';

/** Resolves to true if the call succeeded. Otherwise it shows a notice that names `what`. */
export type Ask = <C extends CallChannel>(
  what: string,
  channel: C,
  argument: CallArgument<C>,
  onResult?: (result: CallResult<C>) => void,
) => Promise<boolean>;

interface LessonActionsOptions {
  ask: Ask;
  bridge: Bridge;
  notify: Notify;
}

export function lessonActions({ ask, bridge, notify }: LessonActionsOptions) {
  return {
    /** The actions of links reject with a message for the user. */
    createLink: () => bridge.call('link:create', undefined),
    loadSandbox: (link: string, position?: number) => bridge.call('sandbox:load', { link, position }),
    replayProgress: () => bridge.call('sandbox:progress', undefined),
    cancelReplay: () => bridge.call('sandbox:cancel', undefined),
    loadLesson: (name: string, step: number | undefined, work: string | undefined) =>
      bridge.call('lesson:start', { name, step, work, replace: true }),
    lessonTexts: () => bridge.call('lesson:texts', undefined),
    lessons: () => bridge.call('lesson:list', undefined),
    readLessonFile: (file: File) => readLessonFile(file, notify),
    startLesson: (which: CallArgument<'lesson:start'>) => ask('start the lesson', 'lesson:start', which),
    /** Continues the lesson. `choice` answers a question, counted from 1. */
    nextInLesson: (choice?: number) => ask('continue', 'lesson:next', { choice }),
    backInLesson: () => ask('go back', 'lesson:back', undefined),
    restartLesson: () => ask('restart the lesson', 'lesson:restart', undefined),
    returnToLesson: () => ask('return to the lesson', 'lesson:return', undefined),
    revealHint: () => ask('show a hint', 'lesson:hint', undefined),
    playSolution: () => ask('play the solution', 'lesson:solve', undefined),
    /** Saves the recent console commands, or the moves of a sandbox, as a lesson file. */
    saveLesson: async (): Promise<void> => {
      try {
        saveFile('my.lesson.yaml', await bridge.call('lesson:draft', undefined));
      } catch (error) {
        notify('There is no lesson to save', (error as Error).message);
      }
    },
    resolveLessonStall: (choice: 'retry' | 'skip') => ask('continue', 'lesson:resolve', { choice }),
    endLesson: () => ask('end the lesson', 'lesson:stop', undefined),
  };
}
