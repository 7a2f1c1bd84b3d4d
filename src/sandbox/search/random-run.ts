// One random run: several rounds of "elect a node, write, copy part of its log to some nodes". Uniformly random moves
// rarely complete the four elections that Figure 8 needs.

import type { Random } from '../../../engine/platform/random.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, Held, World } from './world.ts';

/** The probability of each disturbance. Each run draws its own, because most findings need only one or two kinds. */
type Mix = Record<'noise' | 'crash' | 'read' | 'rival' | 'repeat' | 'lateReply', number>;

const NOISE: readonly Action[] = ['timeout', 'timeout', 'write', 'write', 'write', 'read', 'kill'];

export function runRandomly(world: World, random: Random): void {
  const draw = (): number => random.pick([0, 0, 0.4]);
  const mix: Mix = {
    noise: draw(),
    crash: draw(),
    read: draw(),
    rival: draw(),
    repeat: draw(),
    lateReply: 2 * draw(),
  };
  for (let rounds = random.within([4, 9]); rounds > 0 && world.violation === null; rounds--) {
    const [leader = 1, ...others] = random.shuffled(world.setup.ids);
    if (random.chance(mix.rival)) campaign(world, random.pick(others), others);
    if (!world.leads(leader) || random.chance(0.6)) elect(world, leader, others);
    if (random.chance(mix.rival)) for (const id of others) collectVotes(world, id, world.setup.ids);
    do lead(world, random, leader, mix);
    while (random.chance(mix.repeat));
    disturb(world, random, mix);
  }
}

function call(world: World, from: NodeId, to: NodeId, type: 'PreVote' | 'RequestVote' | 'Heartbeat'): void {
  if (world.deliver(world.newest(from, to, type))) world.deliver(world.newest(to, from, `${type}Response`));
}

function elect(world: World, candidate: NodeId, voters: readonly NodeId[]): void {
  if (world.leads(candidate)) world.act('kill', candidate);
  world.act('restart', candidate);
  // The first attempt may only teach the candidate the current term.
  for (let attempt = 0; attempt < 2 && !world.leads(candidate); attempt++) {
    campaign(world, candidate, voters);
    collectVotes(world, candidate, voters);
  }
}

function campaign(world: World, candidate: NodeId, voters: readonly NodeId[]): void {
  const { raft } = world.node(candidate);
  const { rules } = world.setup;
  // With these extensions, a follower that has a leader rejects other candidates.
  if (rules['pre-vote'] || rules['check-quorum']) {
    for (const voter of voters) {
      if (voter === candidate || world.leads(voter) || !world.node(voter).raft?.hasLeader) continue;
      world.act('kill', voter);
      world.act('restart', voter);
    }
  }
  world.act('timeout', candidate);
  for (const voter of voters) if (raft?.role === 'preCandidate') call(world, candidate, voter, 'PreVote');
}

function collectVotes(world: World, candidate: NodeId, voters: readonly NodeId[]): void {
  const { raft } = world.node(candidate);
  for (const voter of voters) {
    // A leader that votes for its rival would be a confusing example of a double vote.
    const isRival = world.leads(voter) && world.node(voter).term === raft?.currentTerm;
    if (raft?.role === 'candidate' && !isRival) call(world, candidate, voter, 'RequestVote');
  }
}

function lead(world: World, random: Random, leader: NodeId, mix: Mix): void {
  const { ids } = world.setup;
  for (let writes = random.pick([0, 0, 1, 1, 1, 2]); writes > 0; writes--) world.act('write', leader);
  const count = random.pick([0, ids.length >> 1, random.below(ids.length)]);
  const followers = random.shuffled(ids.filter((id) => id !== leader)).slice(0, count);
  const requestsMax = random.pick([1, 2, 3, 8]);
  const lastReplies = followers.map((follower) => replicate(world, leader, follower, requestsMax));
  // A request carries all entries, so only a write during the exchange leaves a follower with a part of the log.
  if (count > 0 && random.chance(mix.lateReply)) world.act('write', leader);
  for (const reply of lastReplies) world.deliver(reply);
}

/** Exchanges AppendEntries until the follower has caught up. Returns the last reply, which is still held. */
function replicate(world: World, leader: NodeId, follower: NodeId, requestsMax: number): Held | undefined {
  world.act('restart', follower);
  for (let count = 1; world.leads(leader) && world.deliver(nextRequest(world, leader, follower)); count++) {
    const reply = world.newest(follower, leader, 'AppendEntriesResponse');
    if (reply?.message.type !== 'AppendEntriesResponse') break;
    const { success, matchIndex } = reply.message;
    if (count === requestsMax || (success && matchIndex === world.node(leader).log.length)) return reply;
    world.deliver(reply);
  }
  return undefined;
}

/** Returns an AppendEntries of the leader's term, after a heartbeat if none is held. */
function nextRequest(world: World, leader: NodeId, follower: NodeId): Held | undefined {
  const { term } = world.node(leader);
  const isDue = ({ message }: Held): boolean =>
    message.term === term && message.to === follower && message.type === 'AppendEntries';
  const find = (): Held | undefined =>
    world.setup.rules.pipelining ? world.held.find(isDue) : world.held.findLast(isDue);
  const request = find();
  if (request !== undefined) return request;
  if (world.newest(leader, follower, 'Heartbeat')?.message.term !== term) world.act('timeout', leader);
  call(world, leader, follower, 'Heartbeat');
  return find();
}

function disturb(world: World, random: Random, mix: Mix): void {
  const { ids, rules } = world.setup;
  for (const id of ids) {
    if (random.chance(mix.read)) world.act('read', id);
    if (!random.chance(mix.crash)) continue;
    world.act(rules['fsync-before-reply'] ? 'kill' : 'power-cut', id);
    world.act('restart', id);
  }
  if (!random.chance(mix.noise)) return;
  for (let moves = random.below(12); moves > 0; moves--) {
    const id = random.pick(ids);
    if (world.held.length > 0 && random.chance(0.7)) world.deliver(random.pick(world.held));
    else if (!world.act('restart', id)) world.act(random.pick(NOISE), id);
  }
}
