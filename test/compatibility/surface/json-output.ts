// Lists the fields that CLI commands print with --json, by running each command against a cluster.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runHere } from '../../integration/cluster/run-here.ts';
import { freeFirstPort } from '../../support/free-ports.ts';
import type { ReleaseCluster } from '../release-cluster.ts';
import { parseJsonLines, runCli } from '../user-files.ts';
import { fieldPaths } from './field-paths.ts';
import { withFirstLine } from './first-line.ts';

/**
 * `bench` takes minutes, `panel` uses the default node ports, `lab` needs a user's program, and `member replace` prints
 * what `member promote` does.
 */
const NOT_RUN = ['bench', 'panel', 'lab', 'member replace'];

/** Run in this order. Commands with a negative outcome appear twice, because it has other fields. */
const CLIENT_COMMANDS = [
  'status',
  'session',
  'set k 1',
  'set k 2 --only-if absent',
  'get k',
  'get absent',
  'get k absent',
  'incr k',
  'cas k 2 3',
  'cas k 2 4',
  'append k 0',
  'strlen k',
  'getrange k 0 1',
  'expire k 1h',
  'ttl k',
  'scan k',
  'persist k',
  'txn {"then":[{"command":"incr","key":"k"},{"command":"get","key":"k"}]}',
  'bulk-set x=1 y=2',
  'bulk_set x=1 y=2',
  'mset x 1 y 2',
  'put x 1',
  'watch k --from 1 --count 1',
  'delete k',
  'delete k',
  'del k',
  'member list',
];

const HISTORY = `{"process":0,"type":"invoke","f":"write","key":"x","value":1,"time":10}
{"process":0,"type":"ok","f":"write","key":"x","value":1,"time":14}
`;
const LESSON =
  'title: Sample\nabout: One write.\nnodes: 1\nsteps:\n  - say: Write a key.\n    do: set k 1\n    expect: writes within 30s\n';
/** The unquoted "#" causes a warning, which has its own fields. */
const ASSIGNMENT = `title: Sample
sandbox: paper
steps:
  - { ask: Who leads?, options: [n1, No node], answer: 2, because: The cluster is new. }
  - { goal: Elect n1., solution: [timeout n1, settle], expect: n1 leads }
  - say: Node #1 leads.
`;
const RECORDING = '{"tape":1,"nodes":["1"]}\n{"t":0.5,"n":"1","term":3,"role":"leader"}\n';

/** `commands` are the commands that have the flag. Stops the cluster, whose data is in `directory`. */
export async function jsonOutputEntries(
  cli: string,
  commands: string[],
  cluster: ReleaseCluster,
  directory: string,
): Promise<string[]> {
  const entries: string[] = [];
  const pending = new Set(commands.filter((command) => !NOT_RUN.includes(command)));
  const commandOf = (line: string) => commands.find((command) => `${line} `.startsWith(`${command} `));
  const add = (command: string, output: string) => {
    for (const json of parseJsonLines(output)) {
      entries.push(...fieldPaths(json, `json ${json.error ? '(error)' : command} `));
    }
  };
  const run = async (line: string, ...args: string[]) => {
    const command = commandOf(line);
    if (command === undefined) return;
    pending.delete(command);
    add(command, (await runHere([...line.split(' '), ...args, '--json'])).stdout);
  };
  const runClient = (line: string, ...args: string[]) =>
    run(line, ...args, '--endpoints', cluster.endpoints, '--deadline', '60000');
  const runServer = async (command: string, ...args: string[]) => {
    pending.delete(command);
    entries.push(
      ...(await withFirstLine(cli, [command, ...args, '--json'], (json) =>
        fieldPaths(json, `json ${command} `),
      )),
    );
  };
  const file = (name: string, text: string) => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };

  for (const line of CLIENT_COMMANDS) await runClient(line);
  await runClient('txn {"then":[{"command":"unknown"}]}');
  // `wal dump` prints other fields for a write that has a client ID instead of a session.
  await runClient('set k 1 --client 00000000-0000-4000-8000-000000000001 --seq 1');
  await runClient('backup', join(directory, 'backup.jsonl'));
  await runClient('restore', join(directory, 'backup.jsonl'));
  await run('attach --print', cluster.endpoints);

  await cluster.start([4]);
  const { client, peer } = cluster.addresses(4);
  await runClient(`member add 4 --client ${client} --peer ${peer} --wait`);
  await runClient(`member update 4 --client ${client} --peer ${peer}`);
  await cluster.converge();
  await runClient('member promote 4');
  await runClient('member remove 4');
  await cluster.node(4).stop();
  await cluster.converge();
  await cluster.node(1).snapshot();
  await cluster.stop();

  for (const line of ['wal dump', 'wal verify', 'wal repair', 'snapshot inspect'])
    await run(line, join(directory, 'n1'));
  await run('recover', join(directory, 'n1'), '--to', join(directory, 'recovered'), '--yes');
  await run('check', file('history.jsonl', HISTORY));
  for (const line of ['recording check', 'recording judge', 'tape check', 'tape judge'])
    await run(line, file('recording.tape.jsonl', RECORDING));
  for (const line of ['lesson', 'rehearse']) {
    // Only the build finds the built-in lessons.
    add(line, await runCli(cli, line, '--json'));
    await run(line, file('lesson.yaml', LESSON));
    await run(line, file('assignment.yaml', ASSIGNMENT), '--link', '#lesson=assignment');
  }
  // Only the build has the search's worker.
  if (pending.delete('what-if'))
    await runServer('what-if', 'election-restriction', 'lastLogIndex >= myLastIndex');
  const port = await freeFirstPort();
  await runServer('cluster', '--ephemeral', '--nodes', '1', '--base-port', `${port}`);
  await runServer(
    'serve',
    '--id',
    '1',
    '--data-dir',
    join(directory, 'single'),
    '--client-port',
    `${port}`,
    '--peer-port',
    `${port + 100}`,
    '--new-cluster',
  );

  if (pending.size > 0)
    throw new Error(`Add a sample run to ${import.meta.url} for: ${[...pending].join(', ')}`);
  return entries;
}
