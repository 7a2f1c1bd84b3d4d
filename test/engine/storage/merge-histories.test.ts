// Merges generated directories whose histories have forked, and compares the result with a model that knows every entry.
import { expect, test } from 'vitest';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import { Random } from '../../../engine/platform/random.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { EntryKind } from '../../../engine/raft/types.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { writeMarker } from '../../../engine/storage/number-marker.ts';
import { mergeLogs } from '../../../engine/storage/repair/merge-logs.ts';
import { replayLog, writeSnapshot } from '../../../engine/storage/repair/rebuild-state.ts';
import { writeLog } from '../../../engine/storage/repair/write-log.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';

let keyCount = 0;

/** Returns `log` with `count` more entries, each of which sets a key of its own. */
function extend(log, term, count) {
  const added = Array.from({ length: count }, (_, at) => {
    const key = `key${++keyCount}`;
    const { data } = encodeProposal({ command: { type: 'set', key, value: 'v', kind: 0 }, session: null });
    return { index: log.length + at + 1, term, kind: EntryKind.command, data, key };
  });
  return [...log, ...added];
}

async function store(nodes, founders) {
  const fs = createMemoryFileSystem();
  const logs = [];
  for (const [at, node] of nodes.entries()) {
    const { id, log, commit = log.length, compacted = 0, fence = 0, voters = founders } = node;
    const folder = `/${at}`;
    await fs.mkdir(folder);
    const configuration = { voters, votersOutgoing: [], learners: [] };
    const snapshot = compacted
      ? { lastIncludedIndex: compacted, lastIncludedTerm: log[compacted - 1].term, configuration }
      : null;
    const keyspace = new Keyspace();
    for (const { index, term, kind, data } of log.slice(0, compacted))
      if (kind === EntryKind.command) keyspace.apply(index, term, data);
    if (snapshot) await writeSnapshot(fs, folder, snapshot, { keyspace, origin: 0 });
    const content = { snapshot, entries: log.slice(compacted), committedIndex: commit };
    await writeLog(fs, folder, new Uint8Array(16).fill(1), { ...content, currentTerm: log.at(-1).term });
    await writeMarker(fs, folder, 'diverged-from', fence);
    logs.push({ ...(await readSurvivingLog(fs, folder)), fs, owner: { nodeId: id, founders } });
  }
  return logs;
}

/** Returns the entries of `nodes` whose keys the merged log has, in the order of their indexes. */
async function keptEntries({ merged }, nodes) {
  const { keyspace } = await replayLog(merged.fs, merged, merged.lastIndex);
  const all = [...new Set(nodes.flatMap(({ log }) => log))];
  return all.filter(({ key }) => keyspace.get(key)).sort((a, b) => a.index - b.index);
}

/** Each branch begins with an election, whose term another branch may have used too. */
function generate(random) {
  const branches = [extend([], 1, random.within([2, 8]))];
  for (let count = random.within([1, 5]); count > 0; count--) {
    const parent = random.pick(branches);
    const trunk = parent.slice(0, random.within([1, parent.length + 1]));
    const branch = extend(trunk, trunk.at(-1).term + random.pick([1, 1, 2]), random.within([1, 8]));
    branches.push(random.chance(0.4) ? extend(branch, branch.at(-1).term + 1, 2) : branch);
  }
  const voters = random.pick([
    [1, 2, 3],
    [1, 2, 3, 4, 5],
  ]);
  const popular = random.pick(branches);
  // If only one branch has recorded its commits, the others can fork in uncommitted entries alone.
  const isLagging = random.chance(0.5);
  // The last directory is that of a learner, or another copy of a voter's.
  const ids = [...voters.filter(() => random.chance(0.9)), random.pick([1, 9])];
  const nodes = ids.map((id) => {
    const branch = random.chance(0.4) ? popular : random.pick(branches);
    const log = branch.slice(0, random.chance(0.7) ? undefined : random.within([1, branch.length + 1]));
    const recorded = random.chance(0.6) ? log.length : random.below(log.length + 1);
    const commit = isLagging && branch !== popular ? Math.min(recorded, common(log, popular)) : recorded;
    const compacted = random.pick([0, commit, random.below(commit + 1)]);
    return { id, log, commit, compacted, fence: random.pick([0, 0, 2]) };
  });
  return { nodes, voters };
}

const common = (a, b) => a.filter((entry, at) => b[at] === entry).length;
const haveForked = (a, b) => common(a, b) < Math.min(a.length, b.length);

/** Walks down the tree of committed entries, and counts the voters at each fork. `chain` is null without a majority. */
function model(nodes, voters) {
  const isMajority = (some) =>
    2 * voters.filter((id) => some.some((node) => node.id === id)).length > voters.length;
  const recorded = nodes.map(({ log, commit }) => log.slice(0, commit));
  const committed = nodes.map(({ log }) =>
    log.filter(
      (entry) =>
        recorded.some((each) => each.includes(entry)) ||
        (recorded.some((each) => haveForked(each, log)) &&
          isMajority(nodes.filter((node) => node.log.includes(entry)))),
    ),
  );
  const leaves = [...new Set(committed.map((log) => log.at(-1)))]
    .map((last) => committed.find((log) => log.at(-1) === last))
    .filter((log) => !committed.some((other) => other.length > log.length && !haveForked(log, other)));
  const wins = (leaf) =>
    leaf.every(
      (entry, at) =>
        !committed.some((log) => common(log, leaf) === at && log.length > at) ||
        isMajority(nodes.filter((_, node) => committed[node].includes(entry))),
    );
  const winners = leaves.filter(wins);
  return { committed, leaves, chain: winners.length === 1 ? winners[0] : null };
}

test('[W19] a merge keeps the history of the majority, reports every other, and otherwise lists the choices', async () => {
  const outcomes = { agreed: 0, outvoted: 0, undecided: 0, forkedTails: 0 };
  for (const seed of seedsFrom(SEED, 600 * VOLUME)) {
    const message = `QUORUMLAB_SEED=${seed}`;
    const { nodes, voters } = generate(new Random(seed));
    const { committed, leaves, chain } = model(nodes, voters);
    const foldersOn = (leaf) => nodes.flatMap((_, at) => (haveForked(committed[at], leaf) ? [] : `/${at}`));
    const logs = await store(nodes, voters);
    const result = await mergeLogs(logs);
    if (chain === null) {
      outcomes.undecided++;
      const choices = result.choices?.map(({ folders }) => folders);
      expect(choices?.sort(), message).toEqual(leaves.map(foldersOn).sort());
      for (const folders of choices)
        expect(
          await mergeLogs(logs.filter(({ folder }) => folders.includes(folder))),
          message,
        ).toHaveProperty('merged');
      continue;
    }
    outcomes[leaves.length > 1 ? 'outvoted' : 'agreed']++;
    expect(result, message).toHaveProperty('merged');
    const rank = (log) => log.at(-1).term * 1000 + log.length;
    const candidates = nodes.map(({ log }) => log).filter((log) => !haveForked(log, chain));
    const newest = candidates.filter((log) => rank(log) === Math.max(...candidates.map(rank)));
    const kept = await keptEntries(result, nodes);
    expect(newest, message).toContainEqual(kept);
    const discarded = nodes.flatMap(({ log, fence }, at) => {
      const isReplaceable = !haveForked(committed[at], chain) && log.at(-1).term < kept.at(-1).term;
      const shared = common(log, kept);
      const keptTerms = kept.slice(shared).map(({ term }) => term);
      const reusesTerm = log.slice(shared).some(({ term }) => keptTerms.includes(term));
      if (!haveForked(log, chain) || isReplaceable) {
        if (!reusesTerm) return [];
        outcomes.forkedTails++;
      }
      return { folder: `/${at}`, divergedFrom: fence, from: shared + 1, to: log.length };
    });
    const reported = result.discarded.toSorted((a, b) => a.folder.localeCompare(b.folder));
    expect(reported, message).toEqual(discarded);
    for (const { from, to } of discarded)
      expect(result.lost?.from <= from && to <= result.lost.to, message).toBe(true);
  }
  expect(Math.min(...Object.values(outcomes)), JSON.stringify(outcomes)).toBeGreaterThan(20);
}, 60_000);

test('[W19] a history needs a majority in the membership of every competing history', async () => {
  const trunk = extend([], 1, 2);
  const [alone, grown] = [extend(trunk, 2, 9), extend(trunk, 2, 3)];
  const nodes = [
    { id: 1, log: alone, compacted: 11, voters: [1] },
    { id: 2, log: grown, compacted: 5 },
  ];
  expect((await mergeLogs(await store(nodes, [1, 2, 3]))).choices).toHaveLength(2);
});

test('[W19] a fork within a term is found at the checksum of a snapshot', async () => {
  const trunk = extend([], 1, 3);
  const [long, short] = [extend(trunk, 1, 9), extend(trunk, 1, 3)];
  const nodes = [
    { id: 1, log: long },
    { id: 2, log: short, compacted: 6 },
    { id: 3, log: short, compacted: 6 },
  ];
  const result = await mergeLogs(await store(nodes, [1, 2, 3]));
  expect(await keptEntries(result, nodes)).toEqual(short);
  // Only the term's first command is known to be shared.
  expect(result.discarded).toMatchObject([{ folder: '/0', from: 2, to: 12 }]);
});

test.each([
  ['committed entries', {}],
  ['uncommitted entries', { commit: 2 }],
  ['a snapshot', { compacted: 9 }],
])('[W19] an uncommitted tail of an old term is reported if %s reused that term', async (_name, state) => {
  const trunk = extend([], 1, 2);
  const log = extend(extend(trunk, 2, 4), 3, 3);
  const nodes = [
    { id: 1, log: extend(trunk, 2, 2), commit: 2 },
    { id: 3, log, ...state },
  ];
  const result = await mergeLogs(await store(nodes, [1, 2, 3]));
  expect(await keptEntries(result, nodes)).toEqual(log);
  expect(result).toMatchObject({ lost: { from: 3, to: 4 }, discarded: [{ folder: '/0', from: 3, to: 4 }] });
});

test('[W19] a node votes although its snapshot hides the entry that differs', async () => {
  const trunk = extend([], 1, 2);
  const elected = (term) => [...trunk, { index: 3, term, kind: EntryKind.noop, data: new Uint8Array() }];
  const log = extend(elected(3), 3, 4);
  const nodes = [
    { id: 1, log, compacted: 7 },
    { id: 2, log },
    { id: 3, log: elected(2) },
  ];
  expect((await mergeLogs(await store(nodes, [1, 2, 3]))).discarded).toMatchObject([
    { folder: '/2', from: 3, to: 3 },
  ]);
});
