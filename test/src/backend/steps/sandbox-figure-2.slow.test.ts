// Compares a paper sandbox with figure-2-model.ts after every move of seeded schedules.
import { expect, it } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { type Rpc, Server } from './figure-2-model.ts';
import { openSandbox } from './sandbox.ts';

const MOVES = 300;
const OUTCOMES = ['commit', 'nextIndex decreased', 'entry replaced'];

function fieldsOf(rpc: Rpc): HeldMessage['fields'] {
  if (rpc.type === 'RequestVote') {
    return { candidateId: rpc.from, lastLogIndex: rpc.lastLogIndex, lastLogTerm: rpc.lastLogTerm };
  }
  if (rpc.type === 'AppendEntries') {
    const { prevLogIndex, prevLogTerm, leaderCommit } = rpc;
    const all = rpc.entries.map((term, offset) => `${prevLogIndex + 1 + offset}@${term}`);
    const entries = all.length > 4 ? `[${all[0]} … ${all.at(-1)}]` : `[${all.join(', ')}]`;
    return { prevLogIndex, prevLogTerm, entries, leaderCommit };
  }
  const { ok, request } = rpc;
  if (request.type === 'RequestVote') return { voteGranted: ok };
  return ok
    ? { success: true, matchIndex: request.prevLogIndex + request.entries.length }
    : { success: false };
}

function heldMessageOf([id, rpc]: [number, Rpc]): object {
  const type = rpc.type === 'reply' ? `${rpc.request.type}Response` : rpc.type;
  return { id, from: rpc.from, to: rpc.to, type, term: rpc.term, fields: fieldsOf(rpc) };
}

function statusOf({ role, currentTerm, votedFor, log, commitIndex, followers }: Server): object {
  const logTerms = log.flatMap((term, at) => (term === log[at - 1] ? [] : [[at + 1, term]]));
  return {
    role,
    currentTerm,
    votedFor,
    logTerms,
    lastIndex: log.length,
    commitIndex,
    lastApplied: commitIndex,
    progress: followers,
  };
}

class Model {
  readonly servers: Server[];
  readonly held = new Map<number, Rpc>();
  readonly outcomes = new Set<string>();
  #lastId = 0;

  constructor(size: number) {
    const ids = Array.from({ length: size }, (_, at) => at + 1);
    this.servers = ids.map((id) => new Server(id, ids));
  }

  /** Makes a random move and returns its console lines. */
  move(random: Random): string[] {
    const lines = random.chance(Math.min(0.9, this.held.size / 3))
      ? this.#moveMessage(random)
      : this.#moveServer(random);
    for (const rpc of this.servers.flatMap(({ outbox }) => outbox.splice(0)))
      this.held.set(++this.#lastId, rpc);
    return lines;
  }

  #moveServer(random: Random): string[] {
    const leaders = this.servers.filter(({ role }) => role === 'leader');
    const server = random.pick(leaders.length > 0 && random.chance(0.4) ? leaders : this.servers);
    if (random.chance(0.1)) {
      server.restart();
      for (const other of this.servers) other.requestVote(server.id);
      return [`power-cut n${server.id}`, `restart n${server.id}`];
    }
    if (random.chance(server.role === 'leader' ? 0.8 : 0.2)) {
      server.write();
      return [`at n${server.id} set x 1`];
    }
    server.timeout();
    return [`timeout n${server.id}`];
  }

  #moveMessage(random: Random): string[] {
    const [id, rpc] = random.pick([...this.held]);
    if (random.chance(0.08)) {
      this.held.set(++this.#lastId, rpc);
      return [`duplicate ${id}`];
    }
    this.held.delete(id);
    if (random.chance(rpc.type === 'AppendEntries' ? 0.35 : 0.05)) return [`drop ${id}`];
    const server = this.servers[rpc.to - 1] as Server;
    const log = [...server.log];
    server.receive(rpc);
    if (server.commitIndex > 0) this.outcomes.add('commit');
    if (rpc.type === 'reply' && !rpc.ok && server.outbox.length > 0) this.outcomes.add('nextIndex decreased');
    if (log.some((term, at) => server.log[at] !== term)) this.outcomes.add('entry replaced');
    return [`deliver ${id}`];
  }
}

/** Returns the next seed whose schedule has all OUTCOMES in the model. */
function nextUsefulSeed(size: number, first: number): number {
  for (const seed of seedsFrom(first, 1000)) {
    const [model, random] = [new Model(size), new Random(seed)];
    for (let move = 0; move < MOVES; move++) model.move(random);
    if (OUTCOMES.every((outcome) => model.outcomes.has(outcome))) return seed;
  }
  throw new Error(`no schedule from seed ${first} has all of: ${OUTCOMES.join(', ')}`);
}

it.each(seedsFrom(SEED, 3 * VOLUME))('has the state and messages of Figure 2 (seed %i)', async (seed) => {
  const size = 3 + (seed % 3);
  const [model, random] = [new Model(size), new Random(nextUsefulSeed(size, seed * 1000))];
  const sandbox = await openSandbox(size, 'paper');
  const script: string[] = [];
  for (let move = 0; move < MOVES; move++) {
    for (const line of model.move(random)) {
      script.push(line);
      await sandbox.execute(line);
    }
    const { nodes, step } = await sandbox.view();
    expect(
      nodes.map(({ status }) => status?.raft),
      script.join(', '),
    ).toMatchObject(model.servers.map(statusOf));
    expect(step?.held, script.join(', ')).toEqual([...model.held].map(heldMessageOf));
  }
});
