// The output of `quorumlab cluster`.

import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { engineNamed } from '../../cluster/engines.ts';
import type { ClusterFolder } from '../../cluster/local/cluster-folder.ts';
import type { LocalTlsSettings } from '../../cluster/local/cluster-tls.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import { pc } from '../common/colours.ts';
import { plainTable } from '../common/plain-table.ts';
import { printLine, writeError } from '../common/terminal.ts';
import { describeEvent } from './event-text.ts';

type Tls = LocalTlsSettings | undefined;

function endpointOf(address: string, tls: Tls): string {
  return tls === undefined ? address : `tls://${address}`;
}

/** Returns the options that a command needs to reach the cluster, with a leading space. */
function clientFlagsOf(tls: Tls): string {
  if (tls === undefined) return '';
  const ca = ` --ca "${tls.tlsCa}"`;
  return tls.tlsClientAuth === 'require' ? `${ca} --cert CLIENT_CERT --key CLIENT_KEY` : ca;
}

/** Prints what happens in the cluster. With `isQuiet`, only the deaths of nodes, to standard error. */
export class ClusterOutput {
  /** All nodes have started. Before that, it is normal that they find empty folders and cannot reach each other. */
  isUp = false;
  /** The processes whose start was printed. A running process is reported again when it becomes silent. */
  readonly #pids = new Map<NodeId, number>();
  readonly #isQuiet: boolean;
  readonly #tls: Tls;

  constructor(isQuiet: boolean, tls: Tls) {
    this.#tls = tls;
    this.#isQuiet = isQuiet;
  }

  process({ nodeId, state, pid, clientAddress }: ProcessView): void {
    if (state !== 'running' || this.#pids.get(nodeId) === pid) return;
    this.#pids.set(nodeId, pid);
    this.#say(nodeId, `started, pid ${pid}, clients ${endpointOf(clientAddress, this.#tls)}`);
  }

  events(events: readonly NodeEvent[]): void {
    for (const { nodeId, event, at } of events) {
      if (!this.isUp && event.type === 'recovery' && event.lostBytes === 0) continue;
      const text = describeEvent(event);
      if (text !== null) this.#say(nodeId, text, at);
    }
  }

  death({ nodeId, exit }: ProcessView, restarts: boolean): void {
    const how = exit?.signal == null ? `exited: ${exit?.reason}` : `was ${exit.reason}`;
    if (this.#isQuiet) writeError(`n${nodeId} ${how}${restarts ? ', restarting' : ''}\n`);
    else this.#say(nodeId, pc.red(`${how}${restarts ? '; restarting' : '; not restarting (see --restart)'}`));
  }

  #say(nodeId: NodeId, text: string, at = Date.now()): void {
    if (this.#isQuiet) return;
    printLine(`${pc.dim(new Date(at).toISOString().slice(11, 23))}  ${pc.bold(`n${nodeId}`)}  ${text}`);
  }
}

export function rowOf(
  { nodeId, view }: ManagedNode,
  tls: Tls,
): { id: number; pid: number; client: string; peer: string } {
  return { id: nodeId, pid: view.pid, client: endpointOf(view.clientAddress, tls), peer: view.peerAddress };
}

export function introduce(
  cluster: LocalCluster,
  { folder, tls, elapsedMs }: { folder: ClusterFolder; tls: Tls; elapsedMs: number },
): void {
  const { leader } = cluster;
  const nodes = cluster.nodes.map((node) => rowOf(node, tls));
  const rows = nodes.map(({ id, pid, client, peer }) => {
    if (!cluster.node(id).alive) return [`n${id}`, '–', client, peer, pc.red('down')];
    const leads = id === leader?.nodeId;
    const role = leads ? pc.green(`leader, term ${leader.raft.currentTerm}`) : pc.cyan('follower');
    return [`n${id}`, pid, client, peer, role];
  });
  printLine(`\n${plainTable(['node', 'pid', 'clients', 'peers', 'role'], rows)}\n`);
  const endpoints = nodes.map((node) => node.client).join(',');
  printLine(
    `Started in ${Math.round(elapsedMs)} ms. Data: ${folder.path}${folder.ephemeral ? ' (deleted on exit)' : ''}`,
  );
  printLine(
    `Try: ${pc.bold(`quorumlab set greeting hello -e ${endpoints}${clientFlagsOf(tls)}`)}   Stop: Ctrl-C`,
  );
  if (engineNamed(folder.engine).profile.tool === 'etcdctl')
    printLine(`Or:  ${pc.bold(`etcdctl --endpoints ${endpoints} get greeting`)}`);
}
