// The actions of `POST /clusters/ID/ACTION`. Each calls the test cluster's method of the same name, which checks its values.
import type {
  AnyTarget,
  ArmedClientFault,
  DiskFaultName,
  KillOptions,
  KillPoint,
  Target,
  TestCluster,
} from './test-cluster.ts';

export type Body = Readonly<Record<string, unknown>>;

/** Thrown for a wrong request. `status` is the HTTP status of the reply. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

interface Action {
  fields: readonly string[];
  perform(cluster: TestCluster, body: Body): Promise<object>;
}

/** The result of each cluster's last `kill-at`. */
const kills = new WeakMap<TestCluster, Promise<number>>();

function fault(
  inject: (cluster: TestCluster, target: AnyTarget, body: Body) => Promise<number | number[]>,
  ...fields: string[]
): Action {
  return {
    fields: ['node', ...fields],
    async perform(cluster, body) {
      const { node = 'leader' } = body;
      const affected = await inject(cluster, node as AnyTarget, body);
      return Array.isArray(affected) ? { nodes: affected } : { node: affected };
    },
  };
}

/** The result of each cluster's last fault of a client's link. */
const strikes = new WeakMap<TestCluster, ArmedClientFault['struck']>();

function clientFault(method: 'loseRequest' | 'loseReply' | 'holdRequest'): Action {
  return {
    fields: ['client', 'key', 'prefix', 'nth'],
    async perform(cluster, options) {
      strikes.set(cluster, (await cluster[method](options)).struck);
      return {};
    },
  };
}

function delayOf({ delay_ms: delay }: Body): number {
  if (typeof delay === 'number' && delay >= 0) return delay;
  throw new Refusal(400, '"delay_ms" must be a number of milliseconds');
}

const ACTIONS: Readonly<Record<string, Action>> = {
  kill: fault((cluster, target) => cluster.kill(target)),
  pause: fault((cluster, target) => cluster.pause(target)),
  restart: fault((cluster, target) => cluster.restart(target)),
  'cut-off': fault((cluster, target) => cluster.cutOff(target)),
  'slow-links': fault((cluster, target, body) => cluster.slowLinks(delayOf(body), target), 'delay_ms'),
  'drop-messages': fault(
    (cluster, target, { percent }) => cluster.dropMessages(percent as number, target),
    'percent',
  ),
  'slow-disk': fault((cluster, target, body) => cluster.slowDisk(delayOf(body), target), 'delay_ms'),
  'fill-disk': fault((cluster, target) => cluster.fillDisk(target)),
  'disk-fault': fault(
    (cluster, target, { name }) => cluster.diskFault(name as DiskFaultName, target),
    'name',
  ),
  'corrupt-record': fault((cluster, target) => cluster.corruptRecord(target)),
  wipe: fault((cluster, target) => cluster.wipe(target as Target)),
  'cut-power': fault((cluster, target) => cluster.cutPower(target)),
  'kill-at': {
    fields: ['point', 'key', 'prefix', 'nth'],
    async perform(cluster, { point, ...options }) {
      const { killed } = await cluster.killAt(point as KillPoint, options as KillOptions);
      kills.set(cluster, killed);
      return {};
    },
  },
  killed: {
    fields: [],
    async perform(cluster) {
      const killed = kills.get(cluster);
      if (killed === undefined) throw new Refusal(400, 'no kill has been armed; use kill-at first');
      return { node: await killed };
    },
  },
  'lose-request': clientFault('loseRequest'),
  'lose-reply': clientFault('loseReply'),
  'hold-request': clientFault('holdRequest'),
  struck: {
    fields: [],
    async perform(cluster) {
      const struck = strikes.get(cluster);
      if (struck !== undefined) return struck;
      throw new Refusal(400, 'no fault has been armed; use lose-request, lose-reply or hold-request first');
    },
  },
  'release-requests': {
    fields: ['client'],
    perform: async (cluster, options) => ({ released: await cluster.releaseRequests(options) }),
  },
  run: {
    fields: ['line'],
    async perform(cluster, { line }) {
      if (typeof line !== 'string') throw new Refusal(400, '"line" must be a console command');
      return { reply: await cluster.run(line) };
    },
  },
  heal: {
    fields: [],
    async perform(cluster) {
      await cluster.heal();
      return { leader: await cluster.leader() };
    },
  },
};

export function performAction(cluster: TestCluster, name: string, body: Body): Promise<object> {
  const action = Object.hasOwn(ACTIONS, name) ? ACTIONS[name] : undefined;
  if (action === undefined)
    throw new Refusal(404, `unknown action "${name}"; valid actions: ${Object.keys(ACTIONS).join(', ')}`);
  // If it were ignored, a misspelled "node" would select the leader.
  const unknown = Object.keys(body).find((field) => !action.fields.includes(field));
  if (unknown !== undefined) {
    const valid = action.fields.map((field) => `"${field}"`).join(', ') || 'none';
    throw new Refusal(400, `unknown field "${unknown}"; valid fields: ${valid}`);
  }
  return action.perform(cluster, body);
}
