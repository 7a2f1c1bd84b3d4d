// A Raft node for Maelstrom's lin-kv workload, without timers and without a disk.
//
// A test drives it by reading the keys "campaign", "replicate" and "ping", which fail without an effect on the store.
// The arguments name the bugs to inject. With "auto", n1 campaigns when it starts. With "exitAfterWrite", the leader
// exits after its first write.
import { createInterface } from 'node:readline';

const has = (option) => process.argv.includes(option);

let self;
let peers = [];
let term = 0;
let votedFor = null;
let role = 'follower';
let leader = null;
let commit = 0;
let applied = 0;
let votes = new Set();
let next = {};
let match = {};
let lastMessageId = -1;
/** Entry 0 is a sentinel. */
const log = [{ term: 0 }];
const store = new Map();
const callbacks = new Map();

const lastIndex = () => log.length - 1;
const majority = () => Math.floor((peers.length + 1) / 2) + 1;

function send(dest, body) {
  process.stdout.write(`${JSON.stringify({ src: self, dest, body })}\n`);
}

function reply({ src, body }, answer) {
  send(src, { ...answer, in_reply_to: body.msg_id });
}

function call(dest, body, callback) {
  callbacks.set(++lastMessageId, callback);
  send(dest, { ...body, msg_id: lastMessageId });
}

function observeTerm(seen) {
  if (seen > term) [term, votedFor, role, leader] = [seen, null, 'follower', null];
}

function campaign() {
  [term, votedFor, role, leader, votes] = [term + 1, self, 'candidate', null, new Set([self])];
  const request = { type: 'request_vote', term, last_log_index: lastIndex(), last_log_term: log.at(-1).term };
  for (const peer of peers)
    call(peer, request, (answer) => {
      observeTerm(answer.term);
      const isCurrent = request.term === term || has('countsStaleVotes');
      if (role !== 'candidate' || !isCurrent || !answer.vote_granted) return;
      if (votes.add(peer).size >= majority()) lead();
    });
}

function lead() {
  [role, leader] = ['leader', self];
  next = Object.fromEntries(peers.map((peer) => [peer, log.length]));
  match = Object.fromEntries(peers.map((peer) => [peer, 0]));
  replicate();
}

function replicate() {
  if (role === 'leader') for (const peer of peers) replicateTo(peer);
}

function replicateTo(peer) {
  const previous = next[peer] - 1;
  const request = {
    type: 'append_entries',
    term,
    prev_log_index: previous,
    prev_log_term: log[previous].term,
    entries: log.slice(previous + 1),
    leader_commit: commit,
  };
  call(peer, request, (answer) => {
    observeTerm(answer.term);
    if (role !== 'leader' || request.term !== term) return;
    if (answer.success) {
      match[peer] = Math.max(match[peer], previous + request.entries.length);
      next[peer] = match[peer] + 1;
      if (advanceCommit()) replicate();
    } else if (!has('neverBacksUp')) {
      next[peer] = Math.max(match[peer] + 1, Math.min(next[peer], previous));
      replicateTo(peer);
    }
  });
}

function advanceCommit() {
  const needed = has('commitsOnMinority') ? majority() - 1 : majority();
  const index = [lastIndex(), ...Object.values(match)].sort((left, right) => right - left)[needed - 1];
  if (index <= commit || (log[index].term !== term && !has('commitsEarlierTerms'))) return false;
  commit = index;
  apply();
  return true;
}

function apply() {
  while (applied < Math.min(commit, lastIndex())) {
    const { request } = log[++applied];
    if (request === undefined) continue;
    const answer = execute(request.body);
    if (role === 'leader') reply(request, answer);
  }
}

function execute({ type, key, value, from, to }) {
  if (type !== 'write' && !store.has(key)) return { type: 'error', code: 20, text: 'no such key' };
  if (type === 'read') return { type: 'read_ok', value: store.get(key) };
  if (type === 'cas' && store.get(key) !== from) return { type: 'error', code: 22, text: 'another value' };
  store.set(key, type === 'cas' ? to : value);
  return { type: `${type}_ok` };
}

function onRequestVote({ src, body }) {
  observeTerm(body.term);
  const lead = body.last_log_term - log.at(-1).term || body.last_log_index - lastIndex();
  const isFree = votedFor === null || votedFor === src || (has('votesTwice') && votedFor !== self);
  const granted = body.term === term && isFree && (lead >= 0 || has('ignoresLogInVotes'));
  if (granted) votedFor = src;
  return { type: 'request_vote_res', term, vote_granted: granted };
}

function onAppendEntries({ src, body }) {
  observeTerm(body.term);
  const answer = (success) => ({ type: 'append_entries_res', term, success });
  if (body.term < term && !has('acceptsOldTerms')) return answer(false);
  if (body.term === term) [role, leader] = ['follower', src];
  const previous = body.prev_log_index;
  if (has('skipsConsistencyCheck')) while (lastIndex() < previous) log.push({ term: body.prev_log_term });
  else if (log[previous]?.term !== body.prev_log_term) return answer(false);
  if (has('alwaysTruncates')) log.length = previous + 1;
  for (const [offset, entry] of body.entries.entries()) {
    const index = previous + 1 + offset;
    if (log[index]?.term !== entry.term) log.splice(index, log.length, entry);
  }
  commit = Math.max(commit, Math.min(body.leader_commit, previous + body.entries.length));
  apply();
  return answer(true);
}

const CONTROLS = new Map(Object.entries({ campaign, replicate, ping: () => {} }));

function onClientRequest(request) {
  const { body } = request;
  if (CONTROLS.has(body.key)) {
    CONTROLS.get(body.key)();
    return { type: 'error', code: 10, text: 'control key' };
  }
  if (leader === null) return { type: 'error', code: 11, text: 'no leader' };
  if (role !== 'leader') return call(leader, body, (answer) => reply(request, answer));
  if (body.type === 'read' && has('readsLocally')) return execute(body);
  if (has('overwritesOwnEntry') && lastIndex() > commit) log.pop();
  log.push({ term, command: [body.type, body.key, body.value ?? body.to].join(' '), request });
  advanceCommit();
  replicate();
  if (body.type === 'write' && has('exitAfterWrite')) process.stdout.write('', () => process.exit(3));
}

function onInit(request) {
  self = request.body.node_id;
  peers = request.body.node_ids.filter((name) => name !== self);
  reply(request, { type: 'init_ok' });
  process.stderr.write(`${self} has process ID ${process.pid}\n`);
  if (has('auto') && self === 'n1') campaign();
}

const HANDLERS = { init: onInit, request_vote: onRequestVote, append_entries: onAppendEntries };

createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line);
  const { type, in_reply_to: id } = message.body;
  if (id !== undefined) {
    const callback = callbacks.get(id);
    callbacks.delete(id);
    callback?.(message.body);
    return;
  }
  const answer = (HANDLERS[type] ?? onClientRequest)(message);
  if (answer !== undefined) reply(message, answer);
});
