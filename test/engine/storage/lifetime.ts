// Runs one lifetime of a follower's storage, and copies its directory as crashes at random file operations would leave it.
import assert from 'node:assert/strict';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { MemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { repairLog } from '../../../engine/storage/log/log-repair.ts';
import { forgetLoss } from '../../../engine/storage/log/memory-mark.ts';
import { type OpenedStorage, openStorage } from '../../../engine/storage/open-storage.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import type { Recovered } from '../../../engine/storage/types.ts';
import { appended, batchOf } from './log-store-contract.ts';
import { commandEntry } from './written-commands.ts';

export const FOLDER = '/data';
const SEGMENT_BYTES = 2048;

/** Each list holds the last acknowledged value, followed by those of pending writes. Recovery may find any of them. */
export interface Model {
  /** `terms` has the term of each entry from index 1. `refetchIndex` is the last index that the node reported as lost. */
  logs: { terms: number[]; refetchIndex: number }[];
  votes: { currentTerm: number; votedFor: number }[];
  hasLostMemory: boolean[];
  leader: { term: number; terms: number[]; commitIndex: number };
  /** Selects the command of each entry. */
  salt: number;
  /** Damage is `new` until a start has completed. It can remain in the files after that. */
  damage: 'none' | 'new' | 'known';
}

/** A directory without a running node. */
export interface Image {
  fs: MemoryFileSystem;
  model: Model;
  isClosed: boolean;
  steps: string[];
}

export function open(fs: MemoryFileSystem, random: Random): Promise<OpenedStorage> {
  return openStorage({
    ...logOptions(fs, random),
    onFatal: (error) => assert.fail(error),
    load: async (_snapshot, reader) => {
      while ((await reader.read()) !== null);
    },
    reset: () => {},
  });
}

function logOptions(fs: MemoryFileSystem, random: Random) {
  const clock = { ...PROCESS_CLOCK, random: random.next };
  return { fs, folder: FOLDER, clock, segmentBytes: SEGMENT_BYTES, idleMarkMs: 0 };
}

export function logOf(
  found: Pick<Recovered, 'entries' | 'lastIncludedIndex' | 'lastDurableIndexKnown'>,
  { leader }: Model,
): Model['logs'][number] {
  const terms = [...leader.terms.slice(0, found.lastIncludedIndex), ...found.entries.map(({ term }) => term)];
  return {
    terms,
    refetchIndex: found.lastDurableIndexKnown > terms.length ? found.lastDurableIndexKnown : 0,
  };
}

export function matchIndexOf(terms: number[], others: number[]): number {
  const conflict = terms.findIndex((term, at) => term !== others[at]);
  return conflict === -1 ? terms.length : conflict;
}

/** Adds a pending value to a list of the model. The returned function acknowledges it. */
function submit<Value>(list: Value[], value: Value): () => void {
  list.push(value);
  return () => void list.splice(0, list.indexOf(value));
}

/** The values in the lists never change, so copies share them. */
function copyOf({ logs, votes, hasLostMemory, leader, salt, damage }: Model): Model {
  return {
    logs: [...logs],
    votes: [...votes],
    hasLostMemory: [...hasLostMemory],
    leader: { ...leader, terms: [...leader.terms] },
    salt,
    damage,
  };
}

function lacksOneBit(torn: MemoryFileSystem, written: MemoryFileSystem): boolean {
  return torn.paths().some((path) => {
    const whole = path.endsWith('.log') ? written.contentOf(path) : null;
    if (whole === null) return false;
    const bytes = torn.contentOf(path);
    if (Buffer.compare(bytes, whole) === 0) return false;
    const changes = bytes.map((byte, at) => byte ^ whole[at]).filter((change) => change !== 0);
    return changes.length === 1 && (changes[0] & (changes[0] - 1)) === 0;
  });
}

export class Lifetime {
  /** The last image is that of the clean stop. */
  readonly images: Image[] = [];
  readonly #fs: MemoryFileSystem;
  readonly #model: Model;
  readonly #steps: string[];
  readonly #random: Random;
  #storage: OpenedStorage;
  #lastWrite: Promise<void>;
  #termAtStart = 0;
  /** While this promise is pending, no write to a segment is fsynced. */
  #stall: Promise<void> | undefined;

  constructor(image: Image, random: Random) {
    this.#fs = image.fs.afterKill();
    this.#model = copyOf(image.model);
    this.#steps = [...image.steps];
    this.#random = random;
    this.#fs.onStep((operation, path) => {
      if (random.chance(0.04)) this.#crash(`${operation} ${path}`);
      if (operation === 'write' && path.endsWith('.log')) return this.#stall;
    });
  }

  /** Starts the node, runs random operations and stops it. */
  async serve(): Promise<void> {
    this.#storage = await open(this.#fs, this.#random);
    this.#fs.plant(`${FOLDER}/node.json`, new Uint8Array(10));
    this.#adopt(this.#storage.recovered);
    const operations = [
      () => this.#append(),
      () => this.#append(),
      () => this.#append(),
      () => this.#vote(),
      () => this.#compact(),
      () => this.#install(),
    ];
    for (let left = this.#random.within([0, 12]); left > 0; left--) {
      await this.#random.pick(operations)();
      if (this.#random.chance(0.7)) await this.#lastWrite;
      await this.#endCatchUp();
    }
    await this.#storage.log.close();
    this.#keep(this.#fs.afterKill(), 'stop', true);
  }

  /** Runs `wal repair`, and accepts the loss that it reports. */
  async repair(): Promise<void> {
    const { snapshot, lostSnapshot, entries, damage } = await readSurvivingLog(this.#fs, FOLDER);
    const point = { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 };
    const kept = logOf({ entries, lastIncludedIndex: point.index, lastDurableIndexKnown: 0 }, this.#model);
    const acknowledge = submit(this.#model.logs, kept);
    this.#steps.push('wal repair');
    const repair = await repairLog({
      ...logOptions(this.#fs, this.#random),
      snapshot: point,
      lostSnapshot,
      loseAcknowledged: true,
    });
    if (repair.outcome === 'repaired' && repair.lost.to > repair.lost.from) {
      for (const { kind, file } of damage)
        if (kind === 'snapshotCorrupt') await this.#fs.unlink(`${FOLDER}/${file}`);
      acknowledge();
      this.#model.damage = 'known';
    } else this.#model.logs.pop();
    this.#keep(this.#fs.afterKill(), repair.outcome);
  }

  #adopt(recovered: Recovered): void {
    const model = this.#model;
    const { currentTerm, votedFor } = recovered.hardState;
    model.logs = [logOf(recovered, model)];
    model.votes = [{ currentTerm, votedFor }];
    model.hasLostMemory = [recovered.hasLostMemory];
    if (model.damage === 'new') model.damage = 'known';
    this.#termAtStart = currentTerm;
    this.#steps.push(`start with ${this.#log.terms.length} entries, refetch index ${this.#log.refetchIndex}`);
  }

  get #log(): Model['logs'][number] {
    return this.#model.logs.at(-1);
  }

  get #matchIndex(): number {
    return matchIndexOf(this.#log.terms, this.#model.leader.terms);
  }

  /** Returns the leader's log up to `count` entries after the match index. The leader adds entries as needed. */
  #leaderTerms(count: number): number[] {
    const { leader } = this.#model;
    const lastIndex = this.#matchIndex + count;
    while (leader.terms.length < lastIndex) leader.terms.push(leader.term);
    return leader.terms.slice(0, lastIndex);
  }

  #write(log = this.#log, entries = []): Promise<void> {
    const { leader, logs, votes } = this.#model;
    const vote =
      votes.at(-1).currentTerm < leader.term ? { currentTerm: leader.term, votedFor: 0 } : votes.at(-1);
    const pending = [submit(logs, { ...log }), submit(votes, { ...vote })];
    const commitIndex = Math.min(leader.commitIndex, this.#matchIndex);
    this.#lastWrite = appended(this.#storage.log, batchOf(entries, { ...vote, commitIndex })).then(() => {
      for (const acknowledge of pending) acknowledge();
    });
    return this.#lastWrite;
  }

  /** Appends the leader's next entries, which truncates any conflicting ones. */
  #append(): void {
    const firstIndex = this.#matchIndex + 1;
    const terms = this.#leaderTerms(this.#random.within([1, 4]));
    this.#steps.push(`append ${firstIndex} to ${terms.length}`);
    const entries = terms
      .slice(firstIndex - 1)
      .map((term, at) => commandEntry(firstIndex + at, term, this.#model.salt));
    void this.#write({ ...this.#log, terms }, entries);
  }

  /** Votes for a leader that may lack uncommitted entries. Some votes reach `term-and-vote` first, as on a full disk. */
  async #vote(): Promise<void> {
    const { leader, votes } = this.#model;
    leader.term++;
    leader.terms.length = this.#random.within([leader.commitIndex, leader.terms.length + 1]);
    const vote = { currentTerm: leader.term, votedFor: this.#random.within([1, 3]) };
    const acknowledge = submit(votes, vote);
    this.#steps.push(`vote in term ${leader.term}`);
    if (this.#random.chance(0.3)) {
      await new Promise((resolve) => this.#storage.log.saveVote({ ...vote, commitIndex: 0 }, resolve));
      acknowledge();
      this.#crash('saveVote');
    }
    void this.#write();
  }

  /** Takes a snapshot, and compacts the log while a write is in flight. That write may begin a segment. */
  async #compact(): Promise<void> {
    const { log, snapshots } = this.#storage;
    await this.#lastWrite;
    if (this.#matchIndex <= (snapshots.snapshots[0]?.lastIncludedIndex ?? 0)) return;
    this.#steps.push(`snapshot at ${this.#matchIndex}`);
    await this.#saveSnapshot(this.#matchIndex);
    // The memory file system uses only microtasks, so the next segment is prepared after this.
    await new Promise(setImmediate);
    let resume: () => void;
    this.#stall = new Promise((resolve) => {
      resume = resolve;
    });
    this.#append();
    await log.compact(snapshots.compactableIndex);
    this.#crash('compaction');
    resume();
  }

  /** Installs a snapshot that is ahead of the log or conflicts with it. */
  async #install(): Promise<void> {
    await this.#write();
    const terms = this.#leaderTerms(this.#random.within([1, 6]));
    this.#steps.push(`install a snapshot at ${terms.length}`);
    const acknowledge = submit(this.#model.logs, { ...this.#log, terms });
    await this.#saveSnapshot(terms.length);
    if (this.#log.refetchIndex !== 0) this.#crash('saving the snapshot');
    await this.#storage.log.restartAt({ index: terms.length, term: terms.at(-1) });
    acknowledge();
    if (this.#log.refetchIndex !== 0) this.#crash('the installation');
  }

  async #saveSnapshot(index: number): Promise<void> {
    const { leader } = this.#model;
    leader.commitIndex = Math.max(leader.commitIndex, index);
    const writer = await this.#storage.snapshots.begin({
      lastIncludedIndex: index,
      lastIncludedTerm: leader.terms[index - 1],
      configuration: { voters: [1, 2, 3], votersOutgoing: [], learners: [] },
    });
    await writer.write(new Uint8Array(50));
    await writer.finish();
  }

  /** Clears each alarm once the node has caught up. [E11] [E14] */
  async #endCatchUp(): Promise<void> {
    const { terms, refetchIndex } = this.#log;
    const { hasLostMemory, leader } = this.#model;
    if (refetchIndex !== 0 && (terms.length >= refetchIndex || terms.at(-1) > this.#termAtStart)) {
      await this.#lastWrite;
      this.#steps.push('refetched');
      submit(this.#model.logs, { terms, refetchIndex: 0 });
      this.#storage.log.markRefetched();
      await this.#write();
    }
    if (hasLostMemory[0] && this.#matchIndex >= leader.commitIndex) {
      await this.#write();
      this.#steps.push('memory restored');
      const acknowledge = submit(hasLostMemory, false);
      await forgetLoss(this.#fs, FOLDER);
      acknowledge();
    }
  }

  #crash(after: string): void {
    const isKill = this.#random.chance(0.4);
    const fs = isKill ? this.#fs.afterKill() : this.#fs.afterPowerCut(this.#random.next);
    this.#keep(fs, `${isKill ? 'kill' : 'power cut'} after ${after}`);
    // A tear that lacks exactly one bit leaves the same bytes as a flipped bit.
    if (!isKill && lacksOneBit(fs, this.#fs)) this.images.at(-1).model.damage = 'new';
  }

  #keep(fs: MemoryFileSystem, step: string, isClosed = false): void {
    this.images.push({ fs, model: copyOf(this.#model), isClosed, steps: [...this.#steps, step] });
  }
}
