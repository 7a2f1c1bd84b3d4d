// What a Node.js process adds to a cluster's backend to serve the window to a browser.

import { VERSION } from '../../engine/protocol/control/version.ts';
import type { AppInfo } from '../shared/contract.ts';
import { createAttachedHost } from './attached-backend.ts';
import type { WindowHost } from './backend.ts';
import { createSwitchableHost } from './switchable-backend.ts';
import { searchThread } from './what-if/search-thread.ts';

export const BROWSER_PROGRAM: Pick<AppInfo, 'host' | 'version' | 'runtime'> = {
  host: 'browser',
  version: VERSION,
  runtime: `Node.js ${process.versions.node}`,
};

/** Lets the window switch from `own` to a lesson, a sandbox or an attached cluster. */
export function createBrowserHost(own: WindowHost, { searchEntry }: { searchEntry: string }): WindowHost {
  return createSwitchableHost({
    own,
    startSearch: searchThread(searchEntry),
    attach: (request) => createAttachedHost({ request, program: BROWSER_PROGRAM, canDetach: true }),
  });
}
