// The playground's worker: runs the backend with a cluster in memory, and answers the window's calls. A second
// worker with the same script runs a search.
import { VERSION } from '../../engine/protocol/control/version.ts';
import { createAutoplayHost } from '../backend/autoplay/autoplay-host.ts';
import type { WindowHost } from '../backend/backend.ts';
import { readLesson } from '../backend/lessons/lesson-catalog.ts';
import { createMemoryBackend } from '../backend/memory-backend.ts';
import { createSwitchableHost } from '../backend/switchable-backend.ts';
import { serveSearch } from '../backend/what-if/run-search.ts';
import type { StartSearch } from '../backend/what-if/search-router.ts';
import type { LessonBrief } from '../shared/contract.ts';
import type { FromWorker, PlaygroundLesson, ToWorker } from '../shared/playground-page.ts';
import type { SearchMessage } from '../shared/what-if/report.ts';
import type { CallMessage } from '../shared/wire-messages.ts';
import { installPausableClock } from './pausable-clock.ts';

const clock = installPausableClock(self);
const send = (message: FromWorker): void => self.postMessage(message);

// Browsers omit this function from a page that is served over plain HTTP.
crypto.randomUUID ??= () => {
  const hex = (length: number): string =>
    Array.from(crypto.getRandomValues(new Uint8Array(length)), (byte) => (byte % 16).toString(16)).join('');
  return `${hex(8)}-${hex(4)}-4${hex(3)}-8${hex(3)}-${hex(12)}`;
};

let latestSearch: { id: number; onMessage: (message: SearchMessage) => void } | null = null;

const startSearch: StartSearch = (search, onMessage) => {
  const searchId = (latestSearch?.id ?? 0) + 1;
  latestSearch = { id: searchId, onMessage };
  send({ searchId, search });
  return () => send({ searchId, search: null });
};

async function createHost(
  lessons: readonly PlaygroundLesson[],
  autoplay: readonly string[] | null,
): Promise<WindowHost> {
  const options = {
    host: 'page' as const,
    version: VERSION,
    runtime: 'Web Worker',
    system: 'browser',
    isSearchDisabled: lessons.some(({ solutions }) => solutions === false),
    lessons: {
      names: async () => lessons.map(({ name }) => name),
      read: async (wanted: string) => lessons.find(({ name }) => name === wanted)?.text ?? '',
    },
  };
  if (autoplay !== null) {
    return createAutoplayHost({
      lessons: autoplay,
      readLesson: (name) => readLesson(options.lessons, name),
      createCluster: (nodes, sandbox) =>
        createMemoryBackend({ ...options, nodes, sandbox, isStandIn: true, isAutoplay: true }),
      onFailure: console.error,
      // The page ends autoplay by loading itself without the fragment.
      onExit: () => {},
    });
  }
  return createSwitchableHost({
    own: await createMemoryBackend(options),
    startSearch,
    attach: () => Promise.reject(new Error('This page cannot attach to a cluster. Use the desktop app.')),
  });
}

function forwardPushes(host: WindowHost): WindowHost {
  host.onBatch((payload) => send({ push: 'cluster:batch', payload }));
  host.onSwitched?.(() => send({ push: 'cluster:switched', payload: null }));
  return host;
}

/** Lists added lessons first, and does not call the nodes of this page real. */
function arrange(briefs: readonly LessonBrief[], lessons: readonly PlaygroundLesson[]): LessonBrief[] {
  const isAdded = (brief: LessonBrief): boolean =>
    lessons.some((lesson) => lesson.isAdded && lesson.name === brief.name);
  return [
    ...briefs.filter(isAdded).map(
      (brief): LessonBrief => ({
        ...brief,
        group: 'learn',
        section: { id: 'added', title: 'Added lessons' },
      }),
    ),
    ...briefs
      .filter((brief) => !isAdded(brief))
      .map((brief) =>
        brief.section.id === 'failures'
          ? { ...brief, section: { ...brief.section, title: 'Failures on simulated nodes' } }
          : brief,
      ),
  ];
}

let started: { host: Promise<WindowHost>; lessons: readonly PlaygroundLesson[] } | null = null;

async function answer({ id, channel, argument }: CallMessage): Promise<void> {
  try {
    if (started === null) throw new Error('The simulated cluster has not started.');
    const host = await started.host;
    const result =
      channel === 'lesson:list'
        ? arrange(await host.call(channel, argument), started.lessons)
        : await host.call(channel, argument);
    send({ id, ok: true, result });
  } catch (error) {
    send({ id, ok: false, message: error instanceof Error ? error.message : String(error) });
  }
}

self.onmessage = ({ data }: MessageEvent<ToWorker>) => {
  if ('lessons' in data)
    started = { host: createHost(data.lessons, data.autoplay).then(forwardPushes), lessons: data.lessons };
  else if ('channel' in data) void answer(data);
  else if ('search' in data) void serveSearch(data.search, (message) => self.postMessage(message));
  else if ('searchId' in data) {
    if (data.searchId === latestSearch?.id) latestSearch.onMessage(data.message);
  } else if (data.isPaused) clock.pause();
  else send({ lagMs: clock.resume() });
};
