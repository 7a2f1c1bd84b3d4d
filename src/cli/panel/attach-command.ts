// attach: the window, or a table, over a cluster that somebody else has started.
import type { Command } from 'commander';
import type { NodeView } from '../../../engine/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../engine/analysis/model/leader.ts';
import { followedLeader } from '../../../engine/analysis/model/membership.ts';
import { openAttached } from '../../../engine/cluster/attach/open-attached.ts';
import { programFiles } from '../../backend/app-paths.ts';
import type { AttachRequest } from '../../shared/contract.ts';
import { etcdAccess, integer, isUrl } from '../common/client-options.ts';
import { CliExitCode, EXIT_CODES_HELP, UnavailableError } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import { membersJson, membersTable } from './members-table.ts';
import type { PageFlags } from './serve.ts';

// Found here and not in serve.ts, because the build puts files that are loaded later into another folder.
const files = programFiles(import.meta.dirname);

interface AttachFlags extends PageFlags {
  ca?: string;
  cert?: string;
  key?: string;
  user?: string;
  print?: true;
}

export function addAttach(program: Command): void {
  program
    .command('attach')
    .description(
      'look at a cluster that runs elsewhere, as each of its members sees it: our own nodes, or etcd',
    )
    .argument('<addresses>', 'host:port of our nodes, or https://host:port of etcd; one finds all others')
    .option('--ca <file>', 'etcd: the authority that signed its certificates')
    .option('--cert <file>', 'etcd: your certificate')
    .option('--key <file>', 'etcd: its key')
    .option('--user <name>', 'etcd: your user there')
    .option('--print', 'print what each member says, and end')
    .option('--port <port>', 'where the panel is; 0: anywhere (default: 7080, or free)', integer(0, 65_535))
    .option('--no-open', 'print the address, and open no browser')
    .option('--json', 'print one line of JSON')
    .addHelpText(
      'after',
      `
The window opens in the browser and only reads. Whatever changes something there shows its command and asks; what
breaks nodes does not exist. QUORUMLAB_PASSWORD holds the password, if there is one. It is kept nowhere. What
etcdctl reads from ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY and ETCDCTL_USER counts here, too.

Examples:
  quorumlab attach 10.0.0.5:7001
  quorumlab attach https://10.0.0.5:2379 --ca ca.pem --cert me.pem --key me-key.pem
  quorumlab attach 10.0.0.5:7001 --print

With --print, exit code 1: nobody leads.
${EXIT_CODES_HELP}`,
    )
    .action(async (target: string, flags: AttachFlags) => {
      const known = etcdAccess(flags.user);
      const own = process.env.QUORUMLAB_PASSWORD || undefined;
      const request = {
        target,
        ca: flags.ca ?? known.ca,
        certificate: flags.cert ?? known.certificate,
        key: flags.key ?? known.key,
        user: known.user,
        // None is told to the wrong cluster.
        password: isUrl(target) ? (known.password ?? own) : own,
      };
      if (flags.print) return print(request, flags);
      const { serveAttached } = await import('./serve.ts');
      await serveAttached(flags, request, files);
    });
}

async function print(request: AttachRequest, { json }: AttachFlags): Promise<void> {
  const attached = await openAttached(request).catch((error: Error) => {
    throw new UnavailableError(error.message);
  });
  const nodes = attached.cluster.members.map(({ process, status }): NodeView => {
    const said = process.state === 'running' ? status : null;
    return { process, status: said, lastWords: null, disk: [], links: [], recovery: [] };
  });
  attached.close();
  if (json) printJson(membersJson({ nodes }));
  else printLine(membersTable({ nodes }));
  if (leaderOf({ nodes }) === null && followedLeader({ nodes }) === null)
    process.exitCode = CliExitCode.negative;
}
