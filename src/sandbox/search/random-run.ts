// One random run: several rounds of "elect a node, write, copy part of its log to some nodes". Uniformly random moves
// rarely complete the four elections that Figure 8 needs.

import type { Random } from '../../../engine/platform/random.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, Held, World } from './world.ts';

/** The probability of each disturbance. Each run draws its own, because most findings need only one or two kinds. */
type Mix = Record<'noise' | 'crash' | 'read' | 'rival' | 'repeat' | 'lateReply' | 'delay' | 'burst', number>;

/** The most writes or timeouts in a row. They produce long logs and high terms. */
const BURST_MAX = 24;

const DELAYED_MAX = 8;
const REQUESTS_MAX = 8;
const NOISE: readonly Action[] = ['timeout', 'timeout', 'write', 'write', 'write', 'read', 'kill'];

/** Continues from the world's state. After a violation, the current leaders usually go first. */
export function runRandomly(world: World, random: Random): void {
  const draw = (): number => random.pick([0, 0, 0.4]);
  const mix: Mix = {
    noise: draw(),
    crash: draw(),
    read: draw(),
    rival: draw(),
    repeat: draw(),
    lateReply: 2 * draw(),
    delay: draw(),
    burst: random.pick([0, 0, 0, 0, 0, 0.3]),
  };
  if (world.trace.length === 0 && random.chance(mix.delay / 4)) returnAsLeader(world, random);
  while (world.violation !== null && !world.hasEnded && random.chance(0.9)) {
    const leaders = world.setup.ids.filter((id) => world.leads(id));
    if (leaders.length > 0) lead(world, random, random.pick(leaders), mix);
  }
  for (let rounds = random.within([4, 9]); rounds > 0 && !world.hasEnded; rounds--) {
    const [leader = 1, ...others] = random.shuffled(world.setup.ids);
    if (random.chance(mix.rival)) campaign(world, random.pick(others), others);
    if (random.chance(mix.burst) && !world.leads(leader))
      repeat(world, 'timeout', leader, random.below(BURST_MAX));
    if (random.chance(mix.delay)) electLate(world, random, leader, others);
    else if (!world.leads(leader) || random.chance(0.6)) elect(world, leader, others);
    if (random.chance(mix.rival)) {
      if (random.chance(0.5)) interrupt(world, random, leader, others, mix);
      for (const id of others) collectVotes(world, id, world.setup.ids);
    }
    do lead(world, random, leader, mix);
    while (random.chance(mix.repeat));
    disturb(world, random, mix);
  }
}

function repeat(world: World, action: Action, id: NodeId, count: number): void {
  for (let done = 0; done < count; done++) world.act(action, id);
}

/** A leader loses its entries to a rival, and gets the delayed replies about them when it leads again. */
function returnAsLeader(world: World, random: Random): void {
  const [leader = 1, follower = 2, rival = 3, ...rest] = random.shuffled(world.setup.ids);
  const turn = (id: NodeId, writes: number, to: NodeId): Held | undefined => {
    elect(
      world,
      id,
      [...rest, follower, leader, rival].filter((voter) => voter !== id),
    );
    repeat(world, 'write', id, writes);
    return replicate(world, id, to, REQUESTS_MAX);
  };
  const delayed = turn(leader, random.within([2, 4]), follower);
  turn(rival, 1, leader);
  world.deliver(turn(leader, 1, rival));
  world.deliver(delayed);
}

/** The votes of one term arrive in the candidate's next one. */
function electLate(world: World, random: Random, candidate: NodeId, voters: readonly NodeId[]): void {
  if (world.leads(candidate)) return;
  campaign(world, candidate, voters);
  for (const voter of voters) world.deliver(world.newest(candidate, voter, 'RequestVote'));
  world.act('timeout', candidate);
  deliverDelayed(world, random, candidate);
}

/** Delivers about half of the messages that are still held for a node and that it would accept, newest first. */
function deliverDelayed(world: World, random: Random, to: NodeId): void {
  const delayed = world.held.filter(({ message }) => message.to === to && world.accepts(message));
  for (const held of delayed.slice(-DELAYED_MAX).reverse()) if (random.chance(0.5)) world.deliver(held);
}

/** Gives the voters a reason to forget their vote while a rival still campaigns. */
function interrupt(world: World, random: Random, leader: NodeId, voters: readonly NodeId[], mix: Mix): void {
  for (const voter of voters) {
    if (world.node(voter).raft?.role !== 'follower') continue;
    if (random.chance(2 * mix.crash) && world.act('kill', voter)) world.act('restart', voter);
    else world.deliver(world.newest(leader, voter, 'AppendEntries'));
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
  repeat(
    world,
    'write',
    leader,
    random.chance(mix.burst) ? random.below(BURST_MAX) : random.pick([0, 0, 1, 1, 1, 2]),
  );
  if (random.chance(mix.delay)) deliverDelayed(world, random, leader);
  const count = random.pick([0, ids.length >> 1, random.below(ids.length)]);
  const followers = random.shuffled(ids.filter((id) => id !== leader)).slice(0, count);
  const requestsMax = random.pick([1, 2, 3, REQUESTS_MAX]);
  const lastReplies = followers.map((follower) => replicate(world, leader, follower, requestsMax));
  // A request carries all entries, so only a write during the exchange leaves a follower with a part of the log.
  if (count > 0 && random.chance(mix.lateReply)) world.act('write', leader);
  if (!random.chance(mix.delay)) for (const reply of lastReplies) world.deliver(reply);
  for (const follower of followers) if (random.chance(mix.delay)) deliverDelayed(world, random, follower);
  if (world.setup.rules['empty-heartbeats'] && world.leads(leader) && world.act('timeout', leader))
    world.deliver(world.newest(leader, random.pick(ids), 'AppendEntries'));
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
