// Writes the fixtures of a release into fixtures/<commit>/, using only that release's build.
//
//   npx tsx test/compatibility/generate-fixtures.ts <built checkout of the release>
//
// The lab recording needs Go. Existing fixtures are kept, so a new scenario can be added to an earlier release.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { openClusterFolder } from '../../src/cluster/local/cluster-folder.ts';
import type { excerptOf } from '../../src/playback/trim-recording.ts';
import type { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import type { removeSolutions } from '../../src/shared/lessons/remove-solutions.ts';
import { APP_ARCHIVE, appOf, fillApp, readApp, withApp } from './app-directory.ts';
import { FAILED_WIPE_ARCHIVE, failWipe, readFailedCommands } from './failed-wipe.ts';
import {
  ARCHIVE_SUFFIX,
  compress,
  type ExpectedData,
  FIXTURES,
  hasFixture,
  LINK_SUFFIX,
  pack,
  storeOnce,
  unpack,
} from './fixture-files.ts';
import {
  EXAM_ATTEMPTS,
  type ExamAttempt,
  gradeWorkLink,
  takeExam,
  takeLesson,
  WORK_SUFFIX,
} from './lesson-work.ts';
import {
  EDIT_ONLY_LINK_SCENARIOS,
  LAST_BATCH_LINK_SCENARIOS,
  LINK_SCENARIOS,
  type LinkScenario,
  PAPER_LINK_SCENARIOS,
  PARTITION_RESTART_LINK_SCENARIOS,
  WRITE_LENGTH_LINK_SCENARIOS,
} from './link-scenarios.ts';
import { createLink, type ExpectedLink, openLink, transcribeLink } from './link-summary.ts';
import { OUTSIDE_FAULTS_RECORDING, recordOutsideFaults, replayOutsideFaults } from './outside-faults.ts';
import { clockInThePast } from './past-clock.ts';
import { ReleaseCluster, readContents } from './release-cluster.ts';
import { backendOf, importRelease } from './release-sandbox.ts';
import { analysisOf, playbackDirOf, summarizeReplay } from './replay-summary.ts';
import { SCENARIOS, type Scenario, Workload } from './scenarios.ts';
import { STORAGE_FILE, storageOver, storeWork } from './stored-work.ts';
import { replayTypedWrites, TYPED_WRITES_RECORDING } from './typed-writes.ts';
import { checkRecording, restoreBackup, runCli, runLesson } from './user-files.ts';

const checkout = resolve(process.argv[2] ?? '');
const entry = join(checkout, 'out/main/engine-node.js');
const cli = join(checkout, 'out/main/cli.js');
if (process.argv.length !== 3 || !existsSync(entry)) {
  console.error('Pass the path of a release checkout in which "npm run build" has completed.');
  process.exit(2);
}
const release = execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: checkout }).toString().trim();
const target = join(FIXTURES, release);

function descendsFrom(commit: string): boolean {
  return spawnSync('git', ['merge-base', '--is-ancestor', commit, 'HEAD'], { cwd: checkout }).status === 0;
}

/** Runs `write` unless the fixture exists, and stores its result as the expected contents. */
async function generate(name: string, write: (directory: string) => Promise<unknown>): Promise<void> {
  const path = join(target, `${name}.expected.json`);
  if (hasFixture(release, name)) return console.log(`${release}/${name}: kept`);
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-fixture-'));
  try {
    writeFileSync(path, `${JSON.stringify(await write(directory), null, 2)}\n`);
    console.log(`${release}/${name}: written`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function writeDataDirectories(name: string, directory: string): Promise<ExpectedData> {
  const { run, signal, startsFrom } = SCENARIOS[name] as Scenario;
  if (startsFrom !== undefined) unpack(join(FIXTURES, startsFrom + ARCHIVE_SUFFIX), directory);
  const cluster = await ReleaseCluster.create(entry, directory);
  const load = new Workload(cluster);
  try {
    await cluster.start();
    await run(load);
    await cluster.converge();
    const contents = await readContents(await cluster.leader());
    await cluster.stop(signal);
    const names = load.members.map((id) => `n${id}`);
    const snapshotsOf = (node: string) =>
      readdirSync(join(directory, node)).filter((f) => f.endsWith('.snap'));
    const snapshots = Object.fromEntries(names.map((node) => [node, snapshotsOf(node)]));
    pack(directory, names, join(target, name + ARCHIVE_SUFFIX));

    // The release itself must read the same contents on every node after a restart.
    const { vote } = load;
    if (vote !== undefined) assert.deepEqual(await cluster.readVote(vote.nodeId), vote);
    await cluster.start(load.members);
    await cluster.converge();
    for (const node of cluster.running) assert.deepEqual(await readContents(node), contents);
    return { members: load.members, snapshots, retries: load.retries, contents, vote };
  } finally {
    await cluster.stop('SIGKILL');
  }
}

async function writeBackup(directory: string): Promise<unknown> {
  const file = join(target, 'backup.jsonl');
  unpack(join(target, `values-and-ttls${ARCHIVE_SUFFIX}`), directory);
  const cluster = await ReleaseCluster.create(entry, directory);
  try {
    await cluster.start();
    await runCli(cli, 'backup', file, '--endpoints', cluster.endpoints);
  } finally {
    await cluster.stop();
  }
  return restoreBackup(cli, entry, file, join(directory, 'restored'));
}

/** `source` is an absolute path, or the file name of a built-in lesson. */
async function writeLesson(source: string, copy: string): Promise<unknown> {
  copyFileSync(resolve(checkout, 'lessons', source), join(target, copy));
  return runLesson(cli, join(target, copy));
}

async function writeRecording(directory: string): Promise<unknown> {
  const file = join(directory, 'recording.tape.jsonl');
  await runLesson(cli, 'leader-dies', '--recording', file);
  writeFileSync(join(target, 'recording.tape.jsonl.br'), compress(readFileSync(file)));
  return checkRecording(cli, file);
}

/** Stores a recording with the verdict and the replay that the release derives from it. */
async function generateReplay(name: string, record: (directory: string) => Promise<string>): Promise<void> {
  await generate(name, async (directory) => {
    const file = await record(directory);
    const bytes = readFileSync(file);
    writeFileSync(join(target, `${name}.tape.jsonl.br`), compress(bytes));
    const analysis = await analysisOf(checkout);
    const replay = summarizeReplay(bytes.toString(), analysis);
    const expected = { ...(await checkRecording(cli, file)), replay };
    const playback = new analysis.Playback(analysis.readTape(bytes.toString()));
    if (name === OUTSIDE_FAULTS_RECORDING) return { ...expected, outside: replayOutsideFaults(playback) };
    if (name !== TYPED_WRITES_RECORDING) return expected;
    const writes = replayTypedWrites(playback);
    assert.ok(writes.length > 0, `${name} contains no typed writes.`);
    return { ...expected, writes };
  });
}

async function recordLesson(lesson: string, directory: string): Promise<string> {
  const file = join(directory, 'recording.tape.jsonl');
  await runLesson(cli, lesson, '--recording', file);
  return file;
}

/** Records through the app's backend, because a lesson sends no signals and opens no incidents. */
async function recordSignals(directory: string): Promise<string> {
  const file = join(directory, 'recording.tape.jsonl');
  const trim = await importRelease<{ excerptOf: typeof excerptOf }>(
    checkout,
    `${playbackDirOf(checkout)}/trim-recording.ts`,
  );
  const app = await appOf(checkout);
  const text = await withApp(
    entry,
    directory,
    (backend) => recordOutsideFaults(backend, trim.excerptOf),
    app,
  );
  writeFileSync(file, text);
  return file;
}

/** Records a Go Raft that commits an entry of an earlier term. */
async function recordLab(directory: string): Promise<string> {
  const test = 'TestBugCommitsEarlierTerm';
  const [module, out] = [join(directory, 'module'), join(directory, 'out')];
  cpSync(join(checkout, 'test/integration/cluster/lab-go-fixture'), module, { recursive: true });
  const args = [cli, 'lab', '--out', out, '--', 'go', 'test', '-run', test];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: join(module, 'raft') });
  assert.equal(status, 1, `The lab run reported no violation:\n${stdout}${stderr}`);
  return join(out, 'run-1', `${test}.tape.jsonl`);
}

/** Records a program's requests around a failover. */
async function recordRequests(directory: string): Promise<string> {
  const file = join(directory, 'recording.tape.jsonl');
  const { startCluster } = await importRelease(checkout, 'out/main/testing.js');
  const cluster = await startCluster();
  try {
    const client = cluster.client();
    await client.set('order', 'placed');
    await cluster.kill('leader');
    await client.set('order', 'paid');
    await client.get('order');
    await cluster.saveRecording(file, { withRequests: true });
  } finally {
    await cluster.stop();
  }
  return file;
}

/** Records the requests of named clients, with a fault of a client's link. */
async function recordNamedClients(directory: string): Promise<string> {
  const file = join(directory, 'recording.tape.jsonl');
  const { startCluster } = await importRelease(checkout, 'out/main/testing.js');
  const cluster = await startCluster();
  try {
    for (const line of ['alice: set order placed', 'lose-reply bob', 'bob: incr sold', 'alice: get sold'])
      await cluster.run(line);
    await cluster.saveRecording(file, { withRequests: true });
  } finally {
    await cluster.stop();
  }
  return file;
}

async function writeLink(name: string, scenario: LinkScenario): Promise<ExpectedLink> {
  const backend = await backendOf(checkout);
  const link = await createLink(scenario, backend);
  writeFileSync(join(target, name + LINK_SUFFIX), `${link}\n`);
  return { scenario, state: await openLink(link, backend), transcript: await transcribeLink(link, backend) };
}

async function writeWorkLink(lesson: string): Promise<unknown> {
  const file = join(target, `sandbox-${lesson}.yaml`);
  const link = await takeLesson(lesson, file, await backendOf(checkout));
  writeFileSync(join(target, `work-${lesson}${WORK_SUFFIX}`), `${link}\n`);
  return gradeWorkLink(cli, file, link);
}

async function writeExamWork(name: string, attempt: ExamAttempt, directory: string): Promise<unknown> {
  const lessons = await importRelease<{
    parseLesson: typeof parseLesson;
    removeSolutions: typeof removeSolutions;
  }>(checkout, 'src/shared/lessons/parse-lesson.ts', 'src/shared/lessons/remove-solutions.ts');
  const file = join(target, 'sandbox-custom-exam.yaml');
  const complete = readFileSync(file, 'utf8');
  const text = attempt.hasSolutions
    ? complete
    : lessons.removeSolutions(lessons.parseLesson(complete), assert.fail);
  writeFileSync(join(directory, 'exam.lesson.yaml'), text);
  const link = await takeExam(attempt, await backendOf(checkout, directory));
  writeFileSync(join(target, name + WORK_SUFFIX), `${link}\n`);
  return gradeWorkLink(cli, file, link);
}

async function writeAppDirectory(directory: string): Promise<unknown> {
  const app = await appOf(checkout);
  await withApp(entry, directory, fillApp, app);
  for (const node of ['n1', 'n2', 'n3']) {
    const files = readdirSync(join(app.clusterDirIn(directory), node));
    assert.ok(
      files.some((file) => file.endsWith('.snap')),
      `${node} has no snapshot.`,
    );
  }
  pack(directory, readdirSync(directory), join(target, APP_ARCHIVE));
  return withApp(entry, directory, readApp, app);
}

async function writeFailedWipe(directory: string): Promise<unknown> {
  const app = await appOf(checkout);
  const { openClusterFolder: open } = await importRelease<{ openClusterFolder: typeof openClusterFolder }>(
    checkout,
    'src/cluster/local/cluster-folder.ts',
  );
  await withApp(entry, directory, async () => {}, app);
  await failWipe(app.clusterDirIn(directory), open);
  pack(directory, readdirSync(directory), join(target, FAILED_WIPE_ARCHIVE));
  return readFailedCommands(app.clusterDirIn(directory), open);
}

async function writeStoredWork(): Promise<unknown> {
  const items = {};
  Object.defineProperty(globalThis, 'localStorage', { value: storageOver(items) });
  const expected = await storeWork(checkout);
  writeFileSync(join(target, STORAGE_FILE), `${JSON.stringify(items, null, 2)}\n`);
  return expected;
}

mkdirSync(target, { recursive: true });
// A node whose clock is behind its log reports shifted expiry times, so data written at the present time would fail the
// tests on any machine with an earlier clock.
process.env.NODE_OPTIONS = clockInThePast();
for (const [name, { since }] of Object.entries(SCENARIOS)) {
  if (since !== undefined && !descendsFrom(since)) continue;
  await generate(name, (directory) => writeDataDirectories(name, directory));
}
if (descendsFrom('5dabc026')) await generate('app-directory', writeAppDirectory);
if (descendsFrom('6b199f9a')) await generate('failed-wipe', writeFailedWipe);
delete process.env.NODE_OPTIONS;
const help = await runCli(cli, '--help');
if (/^ {2}backup /m.test(help)) await generate('backup', writeBackup);
if (/^ {2}(lesson|rehearse)\b/m.test(help)) {
  await generate('lesson', () => writeLesson('leader-dies.lesson.yaml', 'lesson.yaml'));
  await generate('recording', writeRecording);
}
if (descendsFrom('46856717')) {
  for (const file of readdirSync(join(checkout, 'lessons'))) {
    if (!/^sandbox: (true|paper)$/m.test(readFileSync(join(checkout, 'lessons', file), 'utf8'))) continue;
    const lesson = file.replace('.lesson.yaml', '');
    await generate(`sandbox-${lesson}`, () => writeLesson(file, `sandbox-${lesson}.yaml`));
    if (descendsFrom('03ac6e6d')) await generate(`work-${lesson}`, () => writeWorkLink(lesson));
  }
  await generateReplay('recording-sandbox', (directory) => recordLesson('figure-8', directory));
  await generateReplay('recording-lab', recordLab);
  const faults = join(FIXTURES, '../faults.lesson.yaml');
  await generateReplay('recording-faults', (directory) => recordLesson(faults, directory));
}
if (descendsFrom('5dabc026')) await generate('stored-work', writeStoredWork);
if (descendsFrom('c6bcb8ed')) {
  // Each release pins the link version that its new sandboxes write.
  const scenarios = {
    ...(descendsFrom('03ac6e6d') ? PAPER_LINK_SCENARIOS : LINK_SCENARIOS),
    ...(descendsFrom('5dabc026') && EDIT_ONLY_LINK_SCENARIOS),
    ...(descendsFrom('1c445716') && PARTITION_RESTART_LINK_SCENARIOS),
    ...(release === '4bcf2b5b' && LAST_BATCH_LINK_SCENARIOS),
    ...(descendsFrom('d94e277f') && WRITE_LENGTH_LINK_SCENARIOS),
  };
  for (const [name, scenario] of Object.entries(scenarios)) {
    await generate(`link-${name}`, () => writeLink(`link-${name}`, scenario));
  }
}
if (descendsFrom('d94e277f')) {
  const lesson = join(FIXTURES, '../torn-vote.lesson.yaml');
  await generate('sandbox-custom-torn-vote', () => writeLesson(lesson, 'sandbox-custom-torn-vote.yaml'));
}
if (descendsFrom('1c445716')) {
  const exam = join(FIXTURES, '../exam.lesson.yaml');
  await generate('sandbox-custom-exam', () => writeLesson(exam, 'sandbox-custom-exam.yaml'));
  for (const [variant, attempt] of Object.entries(EXAM_ATTEMPTS)) {
    const name = `work-custom-exam--${variant}`;
    await generate(name, (directory) => writeExamWork(name, attempt, directory));
  }
  const restarts = join(FIXTURES, '../partition-restart.lesson.yaml');
  await generate('partition-restart', () => writeLesson(restarts, 'partition-restart.yaml'));
}
if (descendsFrom('a24712fa')) {
  const lesson = join(FIXTURES, '../typed-writes.lesson.yaml');
  await generateReplay(TYPED_WRITES_RECORDING, (directory) => recordLesson(lesson, directory));
}
if (descendsFrom('ba2382a1')) await generateReplay(OUTSIDE_FAULTS_RECORDING, recordSignals);
if (descendsFrom('36484cd3')) {
  await generateReplay('recording-kill-points', (directory) => recordLesson('blind-retry', directory));
}
if (descendsFrom('6473c1bf')) await generateReplay('recording-requests', recordRequests);
if (descendsFrom('325dbe6f')) await generateReplay('recording-named-clients', recordNamedClients);
storeOnce(release);
