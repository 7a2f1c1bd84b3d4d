// Restricts the calls that do not read the window's view, and could therefore reveal a hidden cause.

import { NO_REQUESTS } from '../../analysis/model/client-request.ts';
import { CAUSE_IS_HIDDEN } from '../../shared/console/refusal.ts';
import type { CallHandlers } from '../backend.ts';
import type { Concealment } from './concealment.ts';

type Handlers = CallHandlers<
  'disk:page' | 'disk:record' | 'disk:recovery' | 'lesson:draft' | 'node:entries' | 'requests:changes'
>;

export function concealingHandlers(usual: Handlers, concealment: Concealment): Handlers {
  const unlessHidden =
    <Argument, Result>(handler: (argument: Argument) => Result) =>
    (argument: Argument): Result => {
      if (concealment.isActive) throw new Error(CAUSE_IS_HIDDEN);
      return handler(argument);
    };
  return {
    'disk:page': unlessHidden(usual['disk:page']),
    'disk:record': unlessHidden(usual['disk:record']),
    'disk:recovery': unlessHidden(usual['disk:recovery']),
    'lesson:draft': unlessHidden(usual['lesson:draft']),
    'node:entries': async (request) => {
      try {
        return await usual['node:entries'](request);
      } catch (error) {
        throw concealment.isActive ? new Error(`n${request.nodeId} does not respond.`) : error;
      }
    },
    // A request names the fault that struck it. The window receives the changes after the reveal.
    'requests:changes': (request) =>
      concealment.isActive
        ? { ...NO_REQUESTS, version: request.since, firstId: 0, hasMore: false }
        : usual['requests:changes'](request),
  };
}
