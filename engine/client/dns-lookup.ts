// Finds the addresses of host names for connections that are made again and again.
//
// The system's resolver cannot be interrupted, and Node.js gives it two threads. If each attempt to reach a dead node asked it
// anew, questions that hang would pile up there, and no living node could be found behind them.
import { type LookupAddress, type LookupOptions, promises } from 'node:dns';
import type { LookupFunction } from 'node:net';

export type Resolver = (host: string, options: LookupOptions) => Promise<LookupAddress[]>;

/** How long to wait for a lookup before using the cached result. Well below the connection timeout. */
export const PATIENCE_MS = 200;
/** Whose last answers are kept: far more than a cluster has. */
const NAMES_MAX = 1000;

/**
 * Creates a `lookup` function for `net.connect` that runs one query per name at a time. If a query is slow or the
 * resolver is unreachable (EAI_AGAIN), it returns the last result, including one that arrived late.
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

/** The lookup function shared by the whole process, because the resolver's threads are shared too. */
export const lookup = createLookup((host, options) => promises.lookup(host, { ...options, all: true }));
