// Runs the window's search for a counterexample on another thread, one search at a time.
import type { SearchRequest } from '../../sandbox/search/types.ts';
import { isInChallenge } from '../../shared/console/state-obstacle.ts';
import {
  type SearchMessage,
  searchRequestOf,
  type WhatIfProgress,
  type WhatIfReport,
  type WhatIfRequest,
} from '../../shared/what-if/report.ts';
import type { CallHandlers, WindowHost } from '../backend.ts';

/** Starts a thread that runs `serveSearch`. Returns the function that terminates it. */
export type StartSearch = (request: SearchRequest, onMessage: (message: SearchMessage) => void) => () => void;

interface RunningSearch {
  progress: WhatIfProgress;
  resolve: (report: WhatIfReport | null) => void;
  terminate?: () => void;
}

export class SearchRouter {
  readonly handlers: CallHandlers<'whatIf:search' | 'whatIf:progress' | 'whatIf:cancel'> = {
    'whatIf:search': (request) => this.#search(request),
    'whatIf:progress': () => this.#running?.progress ?? null,
    'whatIf:cancel': () => void this.cancel(),
  };
  readonly #current: () => WindowHost;
  readonly #start: StartSearch | undefined;
  #running: RunningSearch | null = null;

  constructor(current: () => WindowHost, start: StartSearch | undefined) {
    this.#current = current;
    this.#start = start;
  }

  cancel(): void {
    this.#running?.terminate?.();
    this.#running?.resolve(null);
    this.#running = null;
  }

  async #search(wanted: WhatIfRequest): Promise<WhatIfReport | null> {
    if (this.#current().info.isSearchDisabled) throw new Error('A page without solutions has no search.');
    const start = this.#start;
    if (start === undefined) throw new Error('This window cannot search. Run "quorumlab what-if" instead.');
    const request = searchRequestOf(wanted);
    this.cancel();
    const report = await new Promise<WhatIfReport | null>((resolve, reject) => {
      const running: RunningSearch = {
        progress: { phase: 'searching', moves: 0, budgetMoves: request.budgetMoves },
        resolve,
      };
      this.#running = running;
      const receive = (message: SearchMessage): void => {
        if (this.#running !== running) return;
        if ('progress' in message) {
          running.progress = message.progress;
          return;
        }
        if ('report' in message) resolve(message.report);
        else reject(new Error(message.error));
        this.cancel();
      };
      this.#mustNotBeInChallenge()
        .then(() => {
          if (this.#running === running) running.terminate = start(request, receive);
        })
        .catch(({ message }: Error) => receive({ error: message }));
    });
    // A lesson can reach a challenge during the search.
    if (report !== null) await this.#mustNotBeInChallenge();
    return report;
  }

  async #mustNotBeInChallenge(): Promise<void> {
    if (isInChallenge(await this.#current().call('cluster:view', undefined)))
      throw new Error('The search is unavailable during a challenge. Solve it, or close the lesson.');
  }
}
