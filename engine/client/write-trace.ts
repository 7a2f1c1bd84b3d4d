// Lets the app's console observe the attempts of one write. It is not part of the library's public interface.

import type { WriteTrace } from './call.ts';
import type { WriteOptions } from './options.ts';

export const TRACE = Symbol('trace');

export interface TracedOptions extends WriteOptions {
  [TRACE]?: WriteTrace;
}
