// `npm run recordings`: records anew what comes along with the app, from real clusters, into the window's own files.
// Names behind `--` choose some of them.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { inProject } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { run } from './lib/processes.mjs';
import { PlainError, runMain, step } from './lib/terminal.mjs';

const FOLDER = inProject('src', 'renderer', 'public', 'recordings');

/** As lessons (docs/reference/lesson-format.md), with pauses in which a viewer sees what is usual. */
const RECORDINGS = {
  failover: `
title: Leader failure under load
about: Three nodes, 300 writes a second, one SIGKILL.
steps:
  - do: load 300
    expect: [writes within 5s, no election for 3s]
  - do: kill leader
    expect: [new leader within 5s, writes within 5s, nothing lost]
  - do: get colour
    expect: no election for 2s
  - do: heal
    expect: [all level within 15s, no election for 2s, nothing lost]
`,
  'cut-off': `
title: A partitioned leader rejoins
about: It wrote alone for a while. What becomes of that?
steps:
  - do: [set colour green, load 20]
    expect: [writes within 5s, no election for 2s]
  - do: partition leader
    expect: [new leader within 5s, writes within 5s]
  - do: at $former set colour black
    expect: refused
  - do: set colour blue
    expect: no election for 1s
  - do: heal
    expect: [all level within 10s, no election for 2s, nothing lost]
`,
};

/** Ours and etcd's, one after the other on one tape. It needs an etcd that is installed. */
const BESIDE_ETCD = 'beside-etcd';

/**
 * Takes a lesson, and returns the lines of its tape.
 * @param {string} lesson @param {string} folder @param {string} engine @returns {Promise<Record<string, any>[]>}
 */
async function record(lesson, folder, engine) {
  const [file, tape] = [join(folder, 'lesson.yaml'), join(folder, 'it.tape.jsonl')];
  await writeFile(file, lesson);
  const cli = inProject('out', 'main', 'cli.js');
  const args = [cli, 'lesson', file, '--engine', engine, '--recording', tape];
  const { code, output } = await run(process.execPath, args);
  if (code !== 0) throw new PlainError(`${output}\n\nThe lesson failed. Run the script again.`);
  const rows = (await readFile(tape, 'utf8')).split('\n').filter((row) => row !== '');
  // The lesson by which it was made says nothing to a viewer.
  return rows.map((row) => JSON.parse(row)).filter((line) => line.lesson === undefined);
}

/** @param {string} name @param {Record<string, any>[]} lines */
async function save(name, lines) {
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  await writeFile(join(FOLDER, `${name}.tape.jsonl.gz`), gzipSync(text, { level: 9 }));
}

/**
 * A tape has one cluster at a time, because terms and members are those of one. The second takes the first one's place, as
 * after a reset.
 * @param {Record<string, any>[]} ours @param {Record<string, any>[]} theirs
 */
function oneAfterTheOther([header = {}, ...first], [laterHeader = {}, ...second]) {
  const shiftMs = laterHeader.startedAt - header.startedAt;
  const later = second.map((line) => /** @type {Record<string, any>} */ ({ ...line, t: line.t + shiftMs }));
  const [{ t = 0, frame } = {}] = later;
  if (frame === undefined) throw new PlainError('The recording does not start with a cluster view.');
  for (const { failover } of later) if (failover !== undefined) failover.failover.id += 1;
  const [ownGap, etcdGap] = [first, later].map(gapIn);
  return [
    { ...header, title: 'Failover in Quorumlab and in etcd' },
    ...first,
    { t, cluster: { clusterId: frame.clusterId, at: frame.at } },
    { t, action: `Writes had stopped for ${ownGap}. Now the same with etcd` },
    ...later.slice(0, 1),
    ...frame.nodes.map((/** @type {{ process: { nodeId: number } }} */ { process }) => ({
      t,
      n: String(process.nodeId),
      life: 'up',
      nodeProcess: process,
    })),
    ...later.slice(1),
    {
      t: later.at(-1)?.t,
      action: `Writes stopped for ${ownGap} with Quorumlab and for ${etcdGap} with etcd`,
    },
  ];
}

/** For how long writes stopped, such as `1,300 ms`. @param {Record<string, any>[]} lines */
function gapIn(lines) {
  const gapMs = lines.findLast(({ failover }) => failover !== undefined)?.failover.failover.gapMs;
  if (typeof gapMs !== 'number') throw new PlainError('The recording has no completed failover.');
  return `${Math.round(gapMs).toLocaleString('en')} ms`;
}

runMain(async () => {
  await prepare();
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-recordings-'));
  await mkdir(FOLDER, { recursive: true });
  try {
    const chosen = process.argv.slice(2);
    const isWanted = (/** @type {string} */ name) => chosen.length === 0 || chosen.includes(name);
    for (const [name, lesson] of Object.entries(RECORDINGS).filter(([each]) => isWanted(each))) {
      await step(`recording ${name}`, async () => save(name, await record(lesson, folder, 'quorumlab')));
    }
    if (isWanted(BESIDE_ETCD)) {
      await step(`recording ${BESIDE_ETCD}`, async () => {
        const ours = await record(RECORDINGS.failover, folder, 'quorumlab');
        const theirs = await record(RECORDINGS.failover, folder, 'etcd');
        await save(BESIDE_ETCD, oneAfterTheOther(ours, theirs));
      });
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  return 0;
});
