// member: lists and changes the members of a cluster.

import { type Command, InvalidArgumentError } from 'commander';
import type { Client } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { splitAddress } from '../../../engine/client/dial.ts';
import type { MemberList } from '../../../engine/client/members.ts';
import { sleep } from '../../../engine/client/timer.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type CommonFlags, integer, withClient, withClientOptions } from '../common/client-options.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode, EXIT_CODES_HELP } from '../common/exit-code.ts';
import { type Cell, plainTable } from '../common/plain-table.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';

interface AddressFlags extends CommonFlags {
  client: string;
  peer: string;
}

/** `4`, or `n4` as the lists write it. */
const nodeId = (text: string) => integer(1, 65_535)(text.replace(/^n(?=\d)/, ''));
/** How often the leader is asked whether a learner has caught up. */
const LOOK_INTERVAL_MS = 50;

const OWN_PEERS =
  "A node's --peers overrides the address in the log. Restart each node that lists the old address with updated --peers.";

export function addMember(program: Command): void {
  const member = program
    .command('member')
    .description('list, add, promote, replace and remove the members of a running cluster')
    .addHelpText(
      'after',
      `
To add a node, start it with --join, add it as a learner, wait for it to catch up, and promote it:
  quorumlab serve --join --id 4 --peers 1=127.0.0.1:7101/127.0.0.1:7001,…,4=127.0.0.1:7104/127.0.0.1:7004
  quorumlab member add 4 --client 127.0.0.1:7004 --peer 127.0.0.1:7104 --wait
  quorumlab member promote 4
To join a cluster started by "quorumlab cluster", also pass --cluster-id with the clusterId from its cluster.json.
If the cluster uses TLS, start the node with --tls-cert, --tls-key and --tls-ca. --client and --peer take no tls://.

A learner receives the log but does not vote or count toward a quorum. Changes to the set of voters use joint
consensus. Prefer an odd number of voters: four tolerate no more failures than three.
See docs/operations/membership.md.`,
    );
  addList(member);
  addAdd(member);
  addPromote(member);
  addRemove(member);
  addReplace(member);
  addUpdate(member);
}

function addList(member: Command): void {
  withClientOptions(member.command('list').description('list the members, as reported by the leader'))
    .addHelpText(
      'after',
      `\nExample:\n  quorumlab member list --json | jq '.members[].id'\n${EXIT_CODES_HELP}`,
    )
    .action(async (flags: CommonFlags) => {
      const list = await withClient(flags, (client) => client.members.list());
      if (flags.json) printJson(asJson(list));
      else printLine(asTable(list));
    });
}

function addAdd(member: Command): void {
  withAddresses(
    withClientOptions(
      member
        .command('add')
        .argument('<id>', 'node ID', nodeId)
        .description('add a node as a learner (a non-voting member)'),
    ),
  )
    .option('--wait', 'wait until the learner has caught up, for at most --deadline')
    .addHelpText(
      'after',
      `
Start the node with "quorumlab serve --join", before or after this command.

Example:
  quorumlab member add 4 --client 127.0.0.1:7004 --peer 127.0.0.1:7104 --wait --deadline 60000

With --wait, exit code 1 means that the node was added but did not catch up before the deadline.
${EXIT_CODES_HELP}`,
    )
    .action(async (id: number, flags: AddressFlags & { wait?: true }) => {
      if (flags.client === flags.peer)
        throw new UsageError('--client and --peer must be different addresses');
      const deadlineAt = performance.now() + flags.deadline;
      await withClient(flags, async (client) => {
        const { receipt } = await client.members
          .add({ id, client: flags.client, peer: flags.peer })
          .catch((error: unknown) => {
            // Its id or an address is taken: asking again does not help.
            throw error instanceof ClientError && error.code === 'REFUSED'
              ? new UsageError(error.message)
              : error;
          });
        const level = flags.wait ? await untilCaughtUp(client, id, deadlineAt) : null;
        if (flags.json) printJson({ id, added: true, level, index: receipt.index });
        else if (level === false) remark(`n${id} was added but did not catch up before the deadline`);
        else printLine(`n${id} was added as a learner${level ? ' and has caught up' : ''}`);
        if (!flags.json) remark(describeReceipt(receipt));
        if (level === false) process.exitCode = CliExitCode.negative;
      });
    });
}

/**
 * Waits until the learner has caught up. Returns false at the deadline. Does not reject when no node answers, because the
 * member has been added already.
 */
async function untilCaughtUp(client: Client, id: number, deadlineAt: number): Promise<boolean> {
  while (performance.now() < deadlineAt) {
    const list = await client.members
      .list({ deadlineMs: Math.max(1, deadlineAt - performance.now()) })
      .catch(() => null);
    const found = list?.members.find((each) => each.id === id);
    if (found?.caughtUp) return true;
    await sleep(LOOK_INTERVAL_MS);
  }
  return false;
}

function addPromote(member: Command): void {
  withClientOptions(
    member
      .command('promote')
      .argument('<id>', 'node ID', nodeId)
      .description('promote a learner that has caught up to a voter'),
  )
    .addHelpText(
      'after',
      `\nExit code 1 means that the learner is behind or unreachable and was not promoted.\n${EXIT_CODES_HELP}`,
    )
    .action((id: number, flags: CommonFlags) => {
      return change(flags, { id, done: `n${id} is now a voter` }, (client) => client.members.promote(id));
    });
}

function addRemove(member: Command): void {
  withClientOptions(
    member
      .command('remove')
      .argument('<id>', 'node ID', nodeId)
      .description('remove a member; a leader steps down after its removal'),
  )
    .addHelpText(
      'after',
      `
The removed node keeps running idle until you stop it. Its ID cannot be reused.
Exit code 1 means that the node was not removed, because the remaining voters would have no quorum.
${EXIT_CODES_HELP}`,
    )
    .action((id: number, flags: CommonFlags) => {
      return change(flags, { id, done: `n${id} was removed` }, (client) => client.members.remove(id));
    });
}

function addReplace(member: Command): void {
  withClientOptions(
    member
      .command('replace')
      .argument('<id>', 'ID of the voter to replace', nodeId)
      .description('replace a voter with a learner in one membership change')
      .requiredOption('--by <id>', 'ID of the learner', nodeId),
  )
    .addHelpText('after', EXIT_CODES_HELP)
    .action((id: number, flags: CommonFlags & { by: number }) => {
      return change(flags, { id, done: `n${flags.by} replaced n${id}` }, (client) =>
        client.members.replace(id, flags.by),
      );
    });
}

function addUpdate(member: Command): void {
  withAddresses(
    withClientOptions(
      member.command('update').argument('<id>', 'node ID', nodeId).description("change a member's addresses"),
    ),
  )
    .addHelpText('after', `\n${OWN_PEERS}\n${EXIT_CODES_HELP}`)
    .action((id: number, flags: AddressFlags) => {
      const address = { id, client: flags.client, peer: flags.peer };
      return change(
        flags,
        { id, done: `The peer address of n${id} in the log is now ${flags.peer}` },
        async (client) => {
          const updated = await client.members.update(address);
          const listed = await client.members.list().catch(() => null);
          const { client: served, peer } = listed?.members.find((member) => member.id === id) ?? address;
          if (served !== address.client || peer !== address.peer)
            remark(`the leader still uses ${served} and ${peer} for n${id}. ${OWN_PEERS}`);
          return updated;
        },
      );
    });
}

function withAddresses(command: Command): Command {
  return command
    .requiredOption('--client <address>', "the node's client address, as host:port", address)
    .requiredOption('--peer <address>', "the node's peer address, as host:port", address);
}

function address(text: string): string {
  try {
    splitAddress(text);
    return text;
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

/** Carries out a change, and prints that it is done or why it was refused. */
async function change(
  flags: CommonFlags,
  { id, done }: { id: number; done: string },
  carryOut: (client: Client) => ReturnType<Client['members']['remove']>,
): Promise<void> {
  try {
    const { receipt } = await withClient(flags, carryOut);
    if (flags.json) printJson({ id, done: true, index: receipt.index, term: receipt.term });
    else {
      printLine(done);
      remark(describeReceipt(receipt));
    }
  } catch (error) {
    if (!(error instanceof ClientError) || error.code !== 'REFUSED') throw error;
    if (flags.json) printJson({ id, done: false, message: error.message });
    else printLine(pc.yellow(`rejected: ${error.message}`));
    process.exitCode = CliExitCode.negative;
  }
}

function asJson({ members, leaderId, joint, committed }: MemberList): object {
  return { leader: leaderId, joint, committed, members };
}

function asTable({ members, leaderId, joint, committed }: MemberList): string {
  const cells = members.map(({ id, role, client, peer, behind, active }): Cell[] => [
    `n${id}`,
    id === leaderId ? pc.green(`${role}, leader`) : role === 'voter' ? role : pc.yellow(role),
    client === '' ? '–' : client,
    peer === '' ? '–' : peer,
    behind === null ? '–' : String(behind),
    active === null ? '–' : active ? 'yes' : pc.red('no'),
  ]);
  const table = plainTable(['node', 'role', 'clients', 'peers', 'behind', 'active'], cells);
  if (joint)
    return `${table}\n\n${pc.yellow('Joint consensus is in effect: decisions need a majority of both the old and the new voters')}`;
  return committed ? table : `${table}\n\n${pc.yellow('A membership change is in progress')}`;
}
