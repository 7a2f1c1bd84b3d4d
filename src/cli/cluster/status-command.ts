// status: asks every node for its status, and prints a table with a row for each.
import type { Command } from 'commander';
import type { Client, StatusFields } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { LAST_RESORT } from '../../../engine/protocol/control/last-resort.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type CommonFlags, isUrl, withClient, withClientOptions } from '../common/client-options.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode, EXIT_CODES_HELP } from '../common/exit-code.ts';
import { type Cell, plainTable } from '../common/plain-table.ts';
import { printJson, printLine } from '../common/terminal.ts';

interface NodeRow {
  endpoint: string;
  status: StatusFields | null;
  /** Why there is no status; null when there is. */
  error: string | null;
  elapsedMs: number;
}

export function addStatus(program: Command): void {
  withClientOptions(
    program.command('status').description('show who leads, in which term, and how far each node is'),
  )
    .addHelpText(
      'after',
      `
Every endpoint is asked for its own view, and whom they follow; a node that is down shows why. Exit code 0: there is one leader;
1: nobody leads; 3: no node answers.

Examples:
  quorumlab status
  quorumlab status --json | jq .leader
  watch -n1 quorumlab status
${EXIT_CODES_HELP}`,
    )
    .action(async (flags: CommonFlags) => {
      if (flags.endpoints.some(isUrl)) {
        throw new UsageError(`of etcd, this tells: quorumlab attach ${flags.endpoints.join(',')} --print`);
      }
      const rows = await withClient(flags, (client) => askAll(client, flags.endpoints));
      const leader = leaderOf(rows);
      if (flags.json) printJson(asJson(rows, leader));
      else printLine(asTable(rows, leader));
      if (rows.every((row) => row.status === null)) process.exitCode = CliExitCode.unavailable;
      else if (leader === null) process.exitCode = CliExitCode.negative;
    });
}

/** Asks every endpoint and, when none of them leads, the leader that they name. */
async function askAll(client: Client, endpoints: readonly string[]): Promise<NodeRow[]> {
  const rows = await Promise.all(endpoints.map((each) => ask(client, each)));
  if (leaderOf(rows) !== null) return rows;
  const named = rows.map(({ status }) => status?.leader).filter((leader) => typeof leader === 'string');
  const others = [...new Set(named)].filter((leader) => !endpoints.includes(leader));
  return [...rows, ...(await Promise.all(others.map((each) => ask(client, each))))];
}

async function ask(client: Client, endpoint: string): Promise<NodeRow> {
  try {
    const { status, receipt } = await client.status({ address: endpoint });
    return { endpoint, status, error: null, elapsedMs: receipt.elapsedMs };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const message = error.message.replace(`${endpoint}: `, '');
    return { endpoint, status: null, error: message, elapsedMs: error.elapsedMs };
  }
}

function text(status: StatusFields, name: string): string {
  const value = status[name];
  return value === null || value === undefined ? '–' : String(value);
}

function count(status: StatusFields, name: string): number {
  const value = status[name];
  return typeof value === 'number' ? value : 0;
}

/** The leader with the highest term. One that was cut off may not know yet that there is a new one. */
function leaderOf(rows: readonly NodeRow[]): StatusFields | null {
  let leader: StatusFields | null = null;
  for (const { status } of rows) {
    if (status?.role !== 'leader') continue;
    if (leader === null || count(status, 'currentTerm') > count(leader, 'currentTerm')) leader = status;
  }
  return leader;
}

/** As the leader has them; none without one. */
function memberIds(leader: StatusFields | null): number[] {
  return Array.isArray(leader?.members)
    ? leader.members.map((member) => count(member as StatusFields, 'id'))
    : [];
}

function asJson(rows: readonly NodeRow[], leader: StatusFields | null): object {
  return {
    leader: leader === null ? null : count(leader, 'node_id'),
    term: leader === null ? null : count(leader, 'currentTerm'),
    nodes: rows.map(({ endpoint, status, error, elapsedMs }) => {
      if (status === null) return { endpoint, reachable: false, error };
      const { status: _ok, ...fields } = status;
      return { endpoint, reachable: true, elapsedMs, ...fields };
    }),
  };
}

function colouredRole(role: string): string {
  if (role === 'leader') return pc.green(role);
  return role === 'follower' ? pc.cyan(role) : pc.yellow(role);
}

function asTable(rows: readonly NodeRow[], leader: StatusFields | null): string {
  const head = ['node', 'endpoint', 'role', 'term', 'commit', 'applied', 'last', 'behind', 'keys', 'alarms'];
  const committed = leader === null ? 0 : count(leader, 'commitIndex');
  const members = memberIds(leader);
  const cells = rows.map(({ endpoint, status, error }): Cell[] => {
    if (status === null) {
      return [pc.red('–'), endpoint, { content: pc.red(error ?? 'no answer'), colSpan: head.length - 2 }];
    }
    const behind = leader === null ? '–' : String(Math.max(0, committed - count(status, 'lastApplied')));
    const alarms =
      Array.isArray(status.alarms) && status.alarms.length > 0 ? pc.red(status.alarms.join(', ')) : '–';
    return [
      `n${text(status, 'node_id')}`,
      endpoint,
      colouredRole(
        members.includes(count(status, 'node_id')) || members.length === 0
          ? text(status, 'role')
          : 'no member',
      ),
      text(status, 'currentTerm'),
      text(status, 'commitIndex'),
      text(status, 'lastApplied'),
      text(status, 'lastIndex'),
      behind,
      text(status, 'keys'),
      alarms,
    ];
  });
  return `${plainTable(head, cells)}\n\n${summary(rows, leader)}${divergence(rows)}`;
}

function divergence(rows: readonly NodeRow[]): string {
  if (!rows.some((row) => hasAlarm(row, 'diverged'))) return '';
  return pc.red(`
A node that has diverged has another history than the one that leads, and serves nothing.
Once the others go on without it: stop it, move its folder away, and start it again (serve: with --was-member).`);
}

function hasAlarm({ status }: NodeRow, alarm: string): boolean {
  return Array.isArray(status?.alarms) && status.alarms.includes(alarm);
}

const NO_MEMORY = `Nodes that are refetching have no vote, and the others are no majority.
Stop one and ask: quorumlab wal repair FOLDER
Else ${LAST_RESORT}.
Before that, copy the folder of a node that is whole, and save its keys: quorumlab scan --stale --all --lines -e ADDRESS
If that node crashed or was cut off amid writes, that lacks the last ones, also acknowledged ones: it cannot tell that they are committed.
They are in its folder: quorumlab wal dump FOLDER. bulk-set takes the saved lines back, 10,000 at a time.`;

function summary(asked: readonly NodeRow[], leader: StatusFields | null): string {
  const members = leader === null ? [] : memberIds(leader);
  const heard = members.flatMap((id) => asked.find(({ status }) => status?.node_id === id) ?? []);
  // Endpoints that are silent may be members, but no more of them than are missing.
  const silent = asked
    .filter(({ status }) => status === null)
    .slice(0, Math.max(0, members.length - heard.length));
  const rows = members.length === 0 ? asked : [...heard, ...silent];
  const up = rows.filter((row) => row.status !== null).length;
  if (up === 0 && rows.some(({ error }) => error?.includes('password')))
    return pc.red('The nodes want their password, which is missing or wrong: give it in QUORUMLAB_PASSWORD');
  if (up === 0)
    return pc.red('No node answers. If none runs, start some with: quorumlab cluster --ephemeral');
  const share =
    rows.length < members.length ? `${up} of ${members.length} answered` : `${up} of ${rows.length} up`;
  const forgetful = rows.filter((row) => hasAlarm(row, 'refetching'));
  if (leader === null && forgetful.length * 2 >= rows.length)
    return pc.red(`Nobody leads (${share}). ${NO_MEMORY}`);
  const able = rows.filter(
    (row) => row.status !== null && !hasAlarm(row, 'noSpace') && !hasAlarm(row, 'diskHung'),
  );
  if (leader === null && up * 2 > rows.length && able.length * 2 <= rows.length)
    return pc.red(
      `Nobody leads (${share}): disks are full or hang, and a vote must be written. Make room, or mend them`,
    );
  if (leader === null && up * 2 > rows.length)
    return pc.yellow(
      `None that answers leads (${share}): an election is under way, or the leader is out of reach`,
    );
  if (leader === null)
    return pc.yellow(`Nobody leads (${share}): no reads but --stale, and no writes, until a majority is up`);
  const unasked = members.filter((id) => !rows.some(({ status }) => status?.node_id === id));
  // An endpoint that does not answer may be any of them.
  const more = unasked.length > rows.length - up ? `; not heard from here: n${unasked.join(', n')}` : '';
  return `${pc.green(`n${text(leader, 'node_id')} leads`)} in term ${text(leader, 'currentTerm')}, ${share}${more}`;
}
