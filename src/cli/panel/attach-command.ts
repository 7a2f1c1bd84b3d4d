// attach: the window, or a table, over a cluster that somebody else has started.

import type { Command } from 'commander';
import { listedAddresses } from '../../../engine/client/dial.ts';
import { isTlsAddress } from '../../../engine/client/tls/tls-options.ts';
import type { NodeView } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { followedLeader } from '../../analysis/model/membership.ts';
import { programFiles } from '../../backend/program-files.ts';
import { failuresOf } from '../../cluster/attach/attach-error.ts';
import { engineAt } from '../../cluster/engines.ts';
import type { AttachRequest } from '../../shared/contract.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { integer, isPlainUrl, urlCredentials } from '../common/client-options.ts';
import { warnOfIgnoredSetting, withSettingHints } from '../common/connection-advice.ts';
import { CliExitCode, EXIT_CODES_HELP, UnavailableError } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import { nodeTlsPaths, rejectUnusedTls, type TlsFlags, withTlsOptions } from '../common/tls-flags.ts';
import { membersJson, membersTable } from './members-table.ts';
import type { PageFlags } from './serve.ts';

// Found here and not in serve.ts, because the build puts files that are loaded later into another folder.
const files = programFiles(import.meta.dirname);

interface AttachFlags extends PageFlags, TlsFlags {
  user?: string;
  print?: true;
}

export function addAttach(program: Command): void {
  const command = program
    .command('attach')
    .description('inspect a running Quorumlab or etcd cluster')
    .argument(
      '<addresses>',
      'host:port or tls://host:port of a Quorumlab node, or the URL of an etcd member; the other members are discovered',
    );
  withTlsOptions(command)
    .option('--user <name>', 'user name (etcd only)')
    .option('--print', 'print the status of each member and exit')
    .option(
      '--port <port>',
      'HTTP port of the panel; 0 selects a free port (default: 7080 if it is free)',
      integer(0, 65_535),
    )
    .option('--no-open', 'print the URL without opening a browser')
    .option('--json', 'print the result as one line of JSON')
    .addHelpText(
      'after',
      `
The panel opens in a browser and is read-only by default. Before an action changes the cluster, the panel shows the
equivalent command and asks for confirmation. Fault injection is not available.

Set QUORUMLAB_PASSWORD if the cluster requires a password. The password is not saved. For tls:// addresses, the command also
reads QUORUMLAB_CA, QUORUMLAB_CERT and QUORUMLAB_KEY, and for etcd, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY and
ETCDCTL_USER.

Examples:
  quorumlab attach 10.0.0.5:7001
  quorumlab attach tls://10.0.0.5:7001 --ca ca.pem
  quorumlab attach https://10.0.0.5:2379 --ca ca.pem --cert me.pem --key me-key.pem
  quorumlab attach 10.0.0.5:7001 --print

With --print, the exit code is 1 if the cluster has no leader.
${EXIT_CODES_HELP}`,
    )
    .action(async (target: string, flags: AttachFlags) => {
      const request = requestOf(target, flags);
      warnOfIgnoredSetting(listedAddresses(target));
      await (flags.print ? print(request, flags) : serve(request, flags)).catch((error: unknown) => {
        if (!(error instanceof UnavailableError)) throw error;
        const engine = engineAt(listedAddresses(target));
        throw new UnavailableError(
          withSettingHints(error.message, failuresOf(error), engine, { hasUserFlag: true }),
        );
      });
    });
}

/** Passes only the credentials that are meant for this kind of cluster. */
function requestOf(target: string, flags: AttachFlags): AttachRequest {
  const password = process.env.QUORUMLAB_PASSWORD || undefined;
  const addresses = listedAddresses(target);
  const advise = (secure: string): string => `Attach to ${secure}`;
  const engine = engineAt(addresses);
  if (engine.urls) {
    const access = urlCredentials(engine, flags);
    if (addresses.every(isPlainUrl)) rejectUnusedTls(flags, addresses, access.user !== undefined, advise);
    return { target, ...access, password: access.password ?? password };
  }
  if (addresses.some(isTlsAddress)) return { target, ...nodeTlsPaths(flags), password };
  rejectUnusedTls(flags, addresses, password !== undefined, advise);
  return { target, password };
}

async function serve(request: AttachRequest, flags: AttachFlags): Promise<void> {
  const { serveAttached } = await import('./serve.ts');
  await serveAttached(flags, request, files);
}

async function print(request: AttachRequest, { json }: AttachFlags): Promise<void> {
  const { attachTo } = await import('../../backend/cluster/attach-to.ts');
  const attached = await attachTo(request).catch((error: Error) => {
    throw error instanceof UsageError ? error : new UnavailableError(error.message, { cause: error });
  });
  const nodes = attached.cluster.members.map(({ process, status }): NodeView => {
    const said = process.state === 'running' ? status : null;
    return {
      process: attached.withScheme(process),
      status: said,
      lastWords: null,
      disk: [],
      links: [],
      recovery: [],
    };
  });
  attached.close();
  if (json) printJson(membersJson({ nodes }));
  else printLine(membersTable({ nodes }));
  if (leaderOf({ nodes }) === null && followedLeader({ nodes }) === null)
    process.exitCode = CliExitCode.negative;
}
