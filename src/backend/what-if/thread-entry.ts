// The program of a search's worker thread.
import { parentPort, workerData } from 'node:worker_threads';
import { serveSearch } from './run-search.ts';

void serveSearch(workerData, (message) => parentPort?.postMessage(message));
