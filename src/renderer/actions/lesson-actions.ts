// The actions that list, start and control lessons.

import { createStore } from 'zustand';
import type { Choice } from '../../analysis/model/choice.ts';
import type { Bridge, CallArgument, CallChannel, CallResult } from '../../shared/contract.ts';
import { keepWork, keptWork, pageName } from '../store/lesson-progress.ts';
import { saveFile, timedName } from './files.ts';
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

/** Stores the open lesson's work. It merges again if another tab has stored work meanwhile, which it would replace. */
async function mergeAndKeep(bridge: Bridge): Promise<string | undefined> {
  for (;;) {
    const kept = keptWork();
    const latest = await bridge.call('lesson:work', { kept });
    if (keptWork().every((work) => kept.includes(work) || work === latest?.work)) return keepWork(latest);
  }
}

export function lessonActions({ ask, bridge, notify }: LessonActionsOptions) {
  /** The pending load of a sandbox or a lesson. If it switches clusters, it never settles, and these actions are replaced. */
  const loading = createStore<{ load: Promise<unknown> | null }>(() => ({ load: null }));
  const track = <T>(load: Promise<T>): Promise<T> => {
    loading.setState({ load });
    return load.finally(() => loading.setState({ load: null }));
  };
  /** The draft whose dialog is open. It has no text while the backend runs it. */
  const draft = createStore<{ shown: { text?: string } | null }>(() => ({ shown: null }));
  const closeDraft = (): void => draft.setState({ shown: null });
  const saveDraft = (): void => {
    const text = draft.getState().shown?.text;
    closeDraft();
    if (text !== undefined) saveFile(`${timedName('draft')}.lesson.yaml`, text);
  };
  return {
    draft,
    closeDraft,
    saveDraft,
    loading,
    /** Resolves when nothing is being loaded. */
    cancelLoad: async (): Promise<void> => {
      const { load } = loading.getState();
      if (load !== null) await Promise.allSettled([bridge.call('sandbox:cancel', undefined), load]);
    },
    /** The actions of links reject with a message for the user. */
    createLink: () => bridge.call('link:create', undefined),
    loadSandbox: (link: string, position?: number) => track(bridge.call('sandbox:load', { link, position })),
    replayProgress: () => bridge.call('sandbox:progress', undefined),
    loadLesson: (name: string, step: number | undefined, work: string | undefined, isReload = false) => {
      const kept = keptWork(isReload ? work : undefined);
      return track(
        bridge.call('lesson:start', { name, step, work, kept, page: pageName(), isReload, replace: true }),
      );
    },
    /** Resolves to the stored work. The connection notice reports a backend that does not respond. */
    keepWork: () => mergeAndKeep(bridge).catch(() => undefined),
    adoptWork: (offer: number | null) => ask('use the earlier work', 'lesson:adopt', { offer }),
    lessonTexts: () => bridge.call('lesson:texts', undefined),
    lessons: () => bridge.call('lesson:list', undefined),
    readLessonFile: (file: File) => readLessonFile(file, notify),
    startLesson: (which: CallArgument<'lesson:start'>) =>
      track(ask('start the lesson', 'lesson:start', { ...which, kept: keptWork(), page: pageName() })),
    /** Continues the lesson. `choice` answers a question, counted from 1. */
    nextInLesson: (choice?: Choice | 'skip') => ask('continue', 'lesson:next', { choice }),
    backInLesson: (to?: CallArgument<'lesson:back'>) => ask('go back', 'lesson:back', to),
    returnToSummary: () => ask('return to the summary', 'lesson:summary', undefined),
    restartLesson: () => ask('restart the lesson', 'lesson:restart', undefined),
    runLessonOnOwnCluster: () =>
      ask('run the lesson on your cluster', 'lesson:restart', { onOwnCluster: true }),
    returnToLesson: () => ask('return to the lesson', 'lesson:return', undefined),
    revealHint: () => ask('show a hint', 'lesson:hint', undefined),
    playSolution: () => ask('play the solution', 'lesson:solve', undefined),
    /** Saves the recent console commands, or the moves of a sandbox, as a lesson file. A draft with notes waits in its dialog. */
    saveLesson: async (): Promise<void> => {
      const running = {};
      draft.setState({ shown: running });
      try {
        const text = await bridge.call('lesson:draft', undefined);
        if (draft.getState().shown !== running) return;
        draft.setState({ shown: { text } });
        if (!text.startsWith('#')) saveDraft();
      } catch (error) {
        if (draft.getState().shown === running) closeDraft();
        notify('Could not save the lesson', (error as Error).message);
      }
    },
    resolveLessonStall: (choice: 'retry' | 'skip') => ask('continue', 'lesson:resolve', { choice }),
    endLesson: () => ask('end the lesson', 'lesson:stop', undefined),
  };
}
