// Common mistakes on the command line get their probable cause.
import { expect, onTestFinished, test } from 'vitest';
import { startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';
import { serveFixture, until } from './serve-fixture.ts';

test('the error for a value that starts with a dash explains --, which works', async () => {
  const { serve, client } = await serveFixture();
  await serve(1, [1], ['--new-cluster']);
  const set = ['set', '-e', client(1), 'temp'];
  const advice = expect.stringContaining("unknown option '-5°C'. If it is an argument, put -- before it");
  expect(await runHere([...set, '-5°C'])).toMatchObject({ code: 2, stderr: advice });
  expect(await runHere([...set, '--json', '-5°C'])).toMatchObject({ code: 2, stdout: advice });
  await runHere([...set, '--', '-5°C']);
  expect((await runHere(['get', '-e', client(1), 'temp'])).stdout).toBe('-5°C\n');
});

test('a client of a peer port names that as a possible cause', async () => {
  const { serve, peer } = await serveFixture();
  await serve(1, [1], ['--new-cluster']);
  await until(async () =>
    expect((await runHere(['status', '-e', peer(1)])).stdout).toContain('may be a peer port'),
  );
});

test('status advises starting the stopped members and asking every member before recover', async () => {
  const { serve, client } = await serveFixture();
  await serve(1, [1, 2, 3], ['--was-member']);
  const stdout = await until(async () => {
    const status = await runHere(['status', '-e', client(1)]);
    expect(status.stdout).toContain('Nodes with the refetching alarm cannot vote');
    return status.stdout;
  });
  expect(stdout).toMatch(
    /Start any stopped member, .* every member's endpoint\.\nIf there is still no leader, .*"quorumlab recover"/,
  );
  // The other two members were not asked, and may be a majority.
  expect(stdout).not.toContain('not a majority');
});

test('a benchmark that cannot compare builds warns about --before', async () => {
  const bench = await startCli(['bench', 'failover', '--stores', 'redis', '--before', '.']);
  onTestFinished(() => bench.signal('SIGTERM'));
  await until(() =>
    expect(bench.stderr).toContain('warning: --before applies only to writes, reads and mixed'),
  );
});
