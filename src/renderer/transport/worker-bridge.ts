// The bridge to the playground's backend, which runs in a worker and is paused while the page is hidden.
import { autoplayFragment } from '../../shared/autoplay.ts';
import type { Bridge } from '../../shared/contract.ts';
import type { FromWorker, PlaygroundData, SearchControl, ToWorker } from '../../shared/playground-page.ts';
import { createPushListeners } from './push-listeners.ts';

const NO_WORKER =
  "The browser did not start a Web Worker. The site's Content Security Policy may block it. Save the file and open it in a current browser.";

export function createWorkerBridge({ worker: script, lessons }: PlaygroundData): Bridge {
  const pending = new Map<number, { resolve: (result: never) => void; reject: (error: Error) => void }>();
  const listeners = createPushListeners();
  let nextId = 1;
  let isRunning = false;
  let failure: Error | null = null;
  // A page from file:// or in a sandboxed frame can start a classic worker from a Blob, but not a module worker.
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = startWorker(url, receive, fail);
  const send = (message: ToWorker): void => worker?.postMessage(message);
  const controlSearch = createSearchControl(url, send);
  const setLag = pauseWhileHidden((isPaused) => send({ isPaused }));

  function receive({ data }: MessageEvent<FromWorker>): void {
    isRunning = true;
    if ('lagMs' in data) setLag(data.lagMs);
    else if ('search' in data) controlSearch(data);
    else if ('push' in data) {
      listeners.deliver(data);
    } else {
      const call = pending.get(data.id);
      pending.delete(data.id);
      if (data.ok) call?.resolve(data.result as never);
      else call?.reject(new Error(data.message));
    }
  }
  function fail(reason: string): void {
    // A running worker survives an uncaught error, and the browser logs it.
    if (isRunning) return;
    failure = new Error(reason);
    for (const call of pending.values()) call.reject(failure);
    pending.clear();
  }
  send({ lessons, autoplay: autoplayFragment(location.hash) });

  return {
    call: (channel, argument) =>
      new Promise((resolve, reject) => {
        if (failure !== null) throw failure;
        const id = nextId++;
        send({ id, channel, argument });
        pending.set(id, { resolve, reject });
      }),
    on: listeners.on,
  };
}

/** Depending on the browser and the policy, a blocked worker throws or emits an error without a message. */
function startWorker(
  url: string,
  onMessage: (event: MessageEvent) => void,
  onError: (reason: string) => void,
): Worker | null {
  try {
    const worker = new Worker(url);
    worker.onmessage = onMessage;
    worker.onerror = ({ message }) =>
      onError(message ? `${message}. Reload the page in a current browser.` : NO_WORKER);
    return worker;
  } catch {
    onError(NO_WORKER);
    return null;
  }
}

/** The window starts the worker of a search, so the page does not depend on nested workers. */
function createSearchControl(
  url: string,
  send: (message: ToWorker) => void,
): (control: SearchControl) => void {
  let worker: Worker | null = null;
  return ({ searchId, search }) => {
    worker?.terminate();
    if (search === null) return;
    worker = startWorker(
      url,
      ({ data }) => send({ searchId, message: data }),
      (reason) => send({ searchId, message: { error: `The search failed. ${reason}` } }),
    );
    worker?.postMessage({ search } satisfies ToWorker);
  };
}

/**
 * The window compares the cluster's timestamps with `Date.now()`, so that clock stops with the worker's. Returns the
 * function that restarts it with the worker's lag.
 */
function pauseWhileHidden(setPaused: (isPaused: boolean) => void): (lagMs: number) => void {
  const nativeNow = Date.now;
  let lagMs = 0;
  let pausedAt: number | null = null;
  Date.now = () => pausedAt ?? Math.floor(nativeNow() - lagMs);
  const update = (): void => {
    if (document.hidden) pausedAt = Date.now();
    setPaused(document.hidden);
  };
  document.addEventListener('visibilitychange', update);
  if (document.hidden) update();
  return (workerLagMs) => {
    lagMs = workerLagMs;
    if (!document.hidden) pausedAt = null;
  };
}
