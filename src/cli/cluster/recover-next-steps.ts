// Builds the commands that start a recovered cluster and add its members.
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { shellWord } from '../../../engine/protocol/bytes/shell-word.ts';
import { addressParts, isLoopback } from '../../../engine/protocol/control/member-address.ts';
import type { MemberAddress, NodeId } from '../../../engine/raft/types.ts';
import type { Plan, RecoverFlags } from './recover-plan.ts';

interface Step {
  text: string[];
  commands: string[];
}

interface Created {
  to: string;
  clusterId: string;
}

const MEMBERS_MIN = 3;
const CLIENTS: Step = {
  text: ['Restart all clients, and have them read their keys again. Never start the old members again.'],
  commands: [],
};

export function nextSteps(plan: Plan, created: Created): Step[] {
  return [...(plan.source.isCluster ? localClusterSteps(created) : serveSteps(plan, created)), CLIENTS];
}

function localClusterSteps({ to }: Created): Step[] {
  return [
    {
      text: [
        'Open the cluster, and choose "Add node" twice to return to three voters. For the desktop app, set',
        `QUORUMLAB_DATA_DIR to ${resolve(to)} instead.`,
      ],
      commands: [command('panel', '--data-dir', to)],
    },
    { text: ['Or run it without the window:'], commands: [command('cluster', '--data-dir', to)] },
  ];
}

function serveSteps(plan: Plan, { to, clusterId }: Created): Step[] {
  const { source, flags, nodeId } = plan;
  const known = flags.peers ?? source.survivor.configuration?.addresses ?? [];
  const addressOf = (id: NodeId): MemberAddress => known.find((each) => each.id === id) ?? defaultAddress(id);
  const own = addressOf(nodeId);
  const others = otherIds(plan).map(addressOf);
  // A node off loopback starts only with TLS, or with the operator's consent to plaintext.
  const isExposed = [own, ...others].some(({ peer }) => !isLoopback(addressParts(peer).host));
  const usesTls = flags.tls === true || (isExposed && !flags.allowPlaintext);
  const plaintext = flags.allowPlaintext ? ['--allow-plaintext'] : [];
  const serve = (
    member: MemberAddress,
    dataDir: string,
    peers: readonly MemberAddress[],
    ...more: string[]
  ): string =>
    command(
      'serve',
      ...more,
      ...['--id', String(member.id), '--cluster-id', clusterId, '--data-dir', dataDir],
      ...['--host', addressParts(member.peer).host],
      ...['--peers', peers.map(({ id, peer, client }) => `${id}=${peer}/${client}`).join(',')],
      ...(usesTls ? tlsOptions(member.id) : plaintext),
    );
  const endpoint = usesTls ? ['-e', `tls://${own.client}`, '--ca', 'ca.pem'] : ['-e', own.client];
  const guessed = [own, ...others].filter((member) => !known.includes(member)).map(({ id }) => `n${id}`);
  const text = [
    ...(guessed.length === 0
      ? []
      : [
          `The addresses of ${guessed.join(', ')} are unknown, so the commands use the defaults. Replace them if necessary.`,
        ]),
    ...describeTls(flags, usesTls),
    'Start the recovered node, with your usual secrets and settings. Use the same command for every later start.',
    'If the node loses its directory, the command exits with an error instead of forming another cluster:',
  ];
  const joins = others.map((member, at): Step => {
    const id = String(member.id);
    const addresses = ['--client', member.client, '--peer', member.peer];
    return {
      text: [
        `Start n${id} on its machine with an empty directory. Then, in another terminal, add and promote it:`,
      ],
      commands: [
        serve(member, `${clusterId}-n${id}`, [own, ...others.slice(0, at + 1)], '--join'),
        command('member', 'add', id, ...addresses, '--wait', '--deadline', '60000', ...endpoint),
        command('member', 'promote', id, ...endpoint),
      ],
    };
  });
  const parent = dirname(source.survivor.folder);
  const local: Step = {
    text: [
      'The source is a node of a local cluster. For a directory that "quorumlab cluster" and the app can open, run',
      `recover on ${parent} instead.`,
    ],
    commands: [],
  };
  return [
    { text, commands: [serve(own, to, [own])] },
    ...joins,
    ...(existsSync(join(parent, 'cluster.json')) ? [local] : []),
  ];
}

function describeTls(flags: RecoverFlags, usesTls: boolean): string[] {
  if (!usesTls)
    return [
      'The commands do not use TLS. If the cluster did, add --tls-cert, --tls-key and --tls-ca, and use tls:// with -e.',
    ];
  const files =
    'Replace the names of the TLS files with yours. If clients need a certificate, add --cert and --key to "member".';
  const plaintext =
    'If the cluster used no TLS, replace the --tls options with --allow-plaintext, and omit tls:// and --ca.';
  return flags.tls ? [files] : [files, plaintext];
}

/** Returns the IDs in --peers. Without that option, returns the old voters and enough new IDs for three members. */
function otherIds({ source: { survivor }, flags, nodeId }: Plan): NodeId[] {
  const old = survivor.configuration?.voters ?? survivor.owner?.founders ?? [];
  const ids = new Set([nodeId, ...(flags.peers?.map(({ id }) => id) ?? old)]);
  if (flags.peers !== undefined) return [...ids].slice(1);
  for (let id = 1; ids.size < MEMBERS_MIN; id++) ids.add(id);
  return [...ids].slice(1, Math.max(MEMBERS_MIN, old.length));
}

/** The file names are those in docs/operations/security.md. */
function tlsOptions(id: NodeId): string[] {
  return ['--tls-cert', `n${id}.pem`, '--tls-key', `n${id}.key`, '--tls-ca', 'ca.pem'];
}

function defaultAddress(id: NodeId): MemberAddress {
  const offset = id % 100;
  return { id, peer: `127.0.0.1:${7100 + offset}`, client: `127.0.0.1:${7000 + offset}` };
}

/** Quotes each argument that a shell would otherwise interpret. */
function command(...words: string[]): string {
  return ['quorumlab', ...words.map((word) => shellWord(word, process.platform === 'win32'))].join(' ');
}
