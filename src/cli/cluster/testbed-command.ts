// testbed: offers clusters over HTTP, for the tests of other programs.
import type { Command } from 'commander';
import { UsageError } from '../../shared/usage-error.ts';
import { integer } from '../common/client-options.ts';
import { whenNpmEnds } from '../common/stop-signals.ts';
import { printJson, remark } from '../common/terminal.ts';
import { addClusterTlsOptions, type ClusterTlsFlags, clusterTlsOf } from './cluster-tls.ts';

export function addTestbed(program: Command): void {
  const command = program
    .command('testbed')
    .description('serve an HTTP API that creates test clusters and injects faults')
    .option('-p, --port <port>', 'port to listen on (loopback only)', integer(0, 65_535), 0);
  addClusterTlsOptions(command);
  command
    .addHelpText(
      'after',
      `
Prints one line of JSON, {"url":"http://127.0.0.1:…"}, and runs until it is stopped. If standard input is a pipe, the
testbed also exits if the pipe closes after the first request, for example because the test process dies. Its clusters
stop when it exits.

  POST /clusters                {"nodes":3}        {"id":"1","addresses":[…],"leader":2,"leader_address":"…"}
  POST /clusters/1/kill         {"node":"leader"}  also pause, restart, cut-off, cut-power, fill-disk,
                                                   corrupt-record and wipe; slow-disk and slow-links with
                                                   "delay_ms", drop-messages with "percent", disk-fault with "name"
  POST /clusters/1/kill-at      {"point":"after-commit","key":"sold"}
                                                   "prefix" instead of "key"; "nth" selects a later write
  POST /clusters/1/killed       {}                 waits for that kill
  POST /clusters/1/lose-reply   {"client":"shop"}  also lose-request and hold-request; "key", "prefix", "nth"
  POST /clusters/1/struck       {}                 waits for the request that the last of these strikes
  POST /clusters/1/release-requests {}             executes the held requests, or those of "client"
  POST /clusters/1/run          {"line":"status"}  runs a console command
  POST /clusters/1/heal         {}                 removes all faults and restarts nodes that are down
  GET /clusters/1, DELETE /clusters/1

With --tls-cert, the nodes and the Sentinel of every cluster require TLS. The API itself remains plain HTTP.
Requests must have the header content-type: application/json. See docs/guides/testing.md.`,
    )
    .action(async ({ port, ...flags }: { port: number } & ClusterTlsFlags) => {
      const settings = await clusterTlsOf(flags, true);
      const tls = settings && {
        cert: settings.tlsCert,
        key: settings.tlsKey,
        ca: settings.tlsCa,
        clientAuth: settings.tlsClientAuth,
      };
      const { TestbedServer } = await import('../../testing/http-server.ts');
      let stop = (): void => {};
      const stopped = new Promise<void>((resolve) => {
        stop = resolve;
      });
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, stop);
      whenNpmEnds(stop);
      const testbed = await TestbedServer.listen(port, tls).catch((error: Error) => {
        throw new UsageError(`cannot listen on port ${port}: ${error.message}`);
      });
      printJson({ url: testbed.url });
      // When tests are killed, standard input ends, because it is a pipe from them. It may also be empty from the start: then it
      // ends before the first request, and that means nothing.
      const { stdin } = process;
      stdin.on('error', () => {}).on('end', () => testbed.wasAsked && stop());
      if (!stdin.isTTY) stdin.resume();
      await stopped;
      remark('stopping …');
      stdin.destroy();
      await testbed.close();
    });
}
