// Finds the addresses of host names for connections that are made again and again.
//
// The system's resolver cannot be interrupted, and Node.js gives it two threads. If each attempt to reach a dead node asked it
// anew, questions that hang would pile up there, and no living node could be found behind them.
import { type LookupAddress, type LookupOptions, promises } from 'node:dns';
import type { LookupFunction } from 'node:net';

export type Resolver = (host: string, options: LookupOptions) => Promise<LookupAddress[]>;

/** So long a new answer is waited for where there is a former one. Well below the time that a connection may take. */
export const PATIENCE_MS = 200;
/** Whose last answers are kept: far more than a cluster has. */
const NAMES_MAX = 1000;

/**
 * A `lookup` for `net.connect`. It asks for a name once at a time. While an answer is late, or when the resolver cannot be
 * reached (EAI_AGAIN), the last one serves, also one that came too late for the connection that asked.
 */
export function createLookup(resolve: Resolver): LookupFunction {
  const asked = new Map<string, Promise<LookupAddress[]>>();
  const known = new Map<string, LookupAddress[]>();

  async function ask(host: string, options: LookupOptions): Promise<LookupAddress[]> {
    try {
      const addresses = await resolve(host, options);
      if (known.size >= NAMES_MAX) known.clear();
      known.set(host, addresses);
      return addresses;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAI_AGAIN') known.delete(host);
      return known.get(host) ?? Promise.reject(error);
    }
  }

  function find(host: string, options: LookupOptions): Promise<LookupAddress[]> {
    const answer = asked.get(host) ?? ask(host, options).finally(() => asked.delete(host));
    asked.set(host, answer);
    const last = known.get(host);
    if (last === undefined) return answer;
    return new Promise((found, failed) => {
      const timer = setTimeout(found, PATIENCE_MS, last);
      answer.then(found, failed).finally(() => clearTimeout(timer));
    });
  }

  return (host, options, done) => {
    find(host, options).then(
      (addresses) => {
        const [first] = addresses;
        if (options.all || first === undefined) done(null, addresses);
        else done(null, first.address, first.family);
      },
      (error: NodeJS.ErrnoException) => done(error, []),
    );
  };
}

/** One for the whole process, as the resolver's threads are. */
export const lookup = createLookup((host, options) => promises.lookup(host, { ...options, all: true }));
