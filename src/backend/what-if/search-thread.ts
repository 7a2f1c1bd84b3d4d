// Starts a search in a worker thread of Node.js or Electron.
import { Worker } from 'node:worker_threads';
import type { StartSearch } from './search-router.ts';

/** `entryPath` is the build of thread-entry.ts. */
export function searchThread(entryPath: string): StartSearch {
  return (request, onMessage) => {
    const worker = new Worker(entryPath, { workerData: request });
    worker.on('message', onMessage);
    worker.on('error', ({ message }) => onMessage({ error: `The search failed: ${message}` }));
    worker.on('exit', () => onMessage({ error: 'The search ended without a result. Try again.' }));
    return () => void worker.terminate();
  };
}
