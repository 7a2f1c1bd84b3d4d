// Offers test clusters over HTTP, for tests in other languages than JavaScript. It listens on loopback only. Web pages cannot
// use it either: a browser asks for permission before it sends JSON to another site, and gets none here.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { RunningTestCluster } from './running-test-cluster.ts';
import type { TestClusterTls } from './test-cluster.ts';
import { type Body, performAction, Refusal } from './testbed-actions.ts';

const HOST = '127.0.0.1';
const BODY_BYTES_MAX = 10_000;

export class TestbedServer {
  readonly #server: Server;
  readonly #tls: TestClusterTls | undefined;
  readonly #clusters = new Map<string, RunningTestCluster>();
  #lastId = 0;
  #isClosed = false;
  #wasAsked = false;

  private constructor(tls: TestClusterTls | undefined) {
    this.#tls = tls;
    this.#server = createServer((request, response) => {
      this.#answer(request).then(
        (answer) => reply(response, 200, answer),
        (error: Error) => {
          // Many clients show the status line of an error, but not its body.
          response.statusMessage = error.message.replace(/\n.*/s, '').replace(/[^ -~]/g, ' ');
          reply(response, statusOf(error), { error: error.message });
        },
      );
    });
  }

  /** `port` 0 is any free port. `tls` applies to all clusters, not to this API. Rejects when the port is taken. */
  static async listen(port: number, tls?: TestClusterTls): Promise<TestbedServer> {
    const testbed = new TestbedServer(tls);
    await new Promise<void>((resolve, reject) => {
      testbed.#server.once('error', reject).listen({ host: HOST, port }, resolve);
    });
    return testbed;
  }

  get url(): string {
    const address = this.#server.address();
    return `http://${HOST}:${typeof address === 'object' && address !== null ? address.port : 0}`;
  }

  /** True when there has been a request. */
  get wasAsked(): boolean {
    return this.#wasAsked;
  }

  /** Stops all clusters too. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#server.close();
    this.#server.closeAllConnections();
    await Promise.all([...this.#clusters.values()].map((cluster) => cluster.stop()));
  }

  async #answer(message: IncomingMessage): Promise<object> {
    this.#wasAsked = true;
    const { method = '', url = '', headers } = message;
    if (!/^(127\.0\.0\.1|localhost)(:\d+)?$/.test(headers.host ?? ''))
      throw new Refusal(403, 'the Host header must be 127.0.0.1 or localhost');
    const [, root, id = '', act = '', more = ''] = url.split('/');
    if (root !== 'clusters') throw new Refusal(404, 'unknown path; all endpoints are under /clusters');
    if (more !== '' || (act !== '' && method !== 'POST'))
      throw new Refusal(404, 'to inject a fault, use POST /clusters/ID/FAULT with the node in the body');
    if (method === 'POST') {
      const body = await bodyOf(message);
      if (id === '') return this.#start(body);
      return performAction(this.#find(id), act, body);
    }
    if (method === 'GET') return describe(id, this.#find(id));
    if (method !== 'DELETE')
      throw new Refusal(405, `method ${method} is not allowed; use GET, POST or DELETE`);
    await this.#find(id).stop();
    this.#clusters.delete(id);
    return {};
  }

  async #start({ nodes = 3, ...others }: Body): Promise<object> {
    if (typeof nodes !== 'number') throw new Refusal(400, '"nodes" must be a number');
    // A request must not choose the files that the testbed reads.
    const [unknown] = Object.keys(others);
    if (unknown !== undefined) {
      const advice =
        unknown === 'tls' ? '. For TLS, start the testbed with --tls-cert, --tls-key and --tls-ca' : '';
      throw new Refusal(400, `unknown option "${unknown}"; the only option is "nodes"${advice}`);
    }
    const cluster = await RunningTestCluster.start({ nodes, tls: this.#tls });
    if (this.#isClosed) {
      await cluster.stop();
      throw new Refusal(503, 'the testbed is shutting down');
    }
    const id = String(++this.#lastId);
    this.#clusters.set(id, cluster);
    return describe(id, cluster);
  }

  #find(id: string): RunningTestCluster {
    const cluster = this.#clusters.get(id);
    if (cluster === undefined) throw new Refusal(404, `cluster "${id}" does not exist`);
    return cluster;
  }
}

/** Waits for a leader. */
async function describe(id: string, cluster: RunningTestCluster): Promise<object> {
  const leader = await cluster.leader();
  const { addresses, sentinel } = cluster;
  return { id, addresses, leader, leader_address: cluster.addressOf(leader), sentinel };
}

async function bodyOf(message: IncomingMessage): Promise<Body> {
  let text = '';
  for await (const chunk of message.setEncoding('utf8')) {
    text += chunk;
    if (text.length > BODY_BYTES_MAX) throw new Refusal(413, `the body exceeds ${BODY_BYTES_MAX} bytes`);
  }
  if (!(message.headers['content-type'] ?? '').startsWith('application/json')) {
    throw new Refusal(415, 'the content type must be application/json');
  }
  try {
    const body: unknown = JSON.parse(text || '{}');
    if (typeof body === 'object' && body !== null) return body as Body;
  } catch {
    // Below.
  }
  throw new Refusal(400, 'the body must be a JSON object');
}

/** A test cluster rejects an invalid argument with a RangeError. */
function statusOf(error: Error): number {
  if (error instanceof Refusal) return error.status;
  return error instanceof RangeError ? 400 : 500;
}

function reply(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
}
