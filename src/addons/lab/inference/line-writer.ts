// Turns the observations of one test into recording lines, one at a time.
import type { NodeState, TapeLine } from '../../../analysis/model/recording-line.ts';
import type { MessageReader, ReplyBody, Request } from './message-reader.ts';
import { CommandTexts, commandText, fieldsOf } from './message-texts.ts';
import { NodeModel } from './node-model.ts';
import type { CallId, Observation, SendObservation } from './observation.ts';
import type { TestSaves } from './save-reader.ts';
import { leavesOf, shortText } from './values.ts';

interface Call {
  from: string;
  to: string;
  request: Request | undefined;
  isLost: boolean;
  reply: ReplyBody | undefined;
}

/** The limit on the calls in each of the two tables. Beyond it, the older half is evicted. */
const CALLS_MAX = 100_000;

export class LineWriter {
  /** The number of calls that were recognized as Raft's. */
  raftCalls = 0;
  readonly #reader: MessageReader;
  readonly #saves: TestSaves | undefined;
  readonly #nodes = new Map<string, NodeModel>();
  readonly #down = new Set<string>();
  /** Raft's calls in flight. */
  readonly #calls = new Map<CallId, Call>();
  /** Calls that may never end: other messages, and lost requests whose handler may still answer. */
  readonly #otherCalls = new Map<CallId, Call>();
  readonly #commands = new CommandTexts();

  constructor(reader: MessageReader, saves?: TestSaves) {
    this.#reader = reader;
    this.#saves = saves;
  }

  write(seen: Observation, lines: TapeLine[]): void {
    evict(this.#otherCalls);
    const dropped = evict(this.#calls);
    if (dropped > 0) lines.push({ t: seen.t, dropped });
    const line = this.#lineOf(seen);
    if (line !== undefined) lines.push(line);
  }

  #lineOf(seen: Observation): TapeLine | undefined {
    const { t } = seen;
    switch (seen.kind) {
      case 'line':
        return { t, ...seen.line };
      case 'send':
        return this.#send(seen);
      case 'arrive':
      case 'answer':
      case 'deliver':
      case 'lose': {
        const call = this.#calls.get(seen.id) ?? this.#otherCalls.get(seen.id);
        return call && this.#advance(call, seen);
      }
      case 'save': {
        const save = this.#saves?.saves.get(seen);
        if (save === undefined || this.#down.has(seen.node)) return undefined;
        return { t, n: seen.node, saved: save.state, ...this.#node(seen.node).save(save) };
      }
      case 'apply': {
        const { node: n, index, command, isSnapshot, bytes } = seen;
        const apply = isSnapshot
          ? { index, isSnapshot, ...(bytes !== undefined && { bytes }) }
          : { index, command: commandText(command) };
        return { t, n, apply, applied: index };
      }
      case 'submit': {
        const { node: n, command, index, term, isLeader } = seen;
        return { t, n, start: { command: commandText(command), index, term, isLeader } };
      }
      case 'wait': {
        if ('isMet' in seen.wait) return { t, wait: { ...seen.wait, over: true } };
        const { command, ...wait } = seen.wait;
        return { t, wait: command === undefined ? wait : { ...wait, command: commandText(command) } };
      }
      case 'start':
        this.#down.delete(seen.node);
        return { t, n: seen.node, ...this.#node(seen.node).start() };
      case 'stop':
        this.#down.add(seen.node);
        return { t, n: seen.node, life: 'dead', ...(seen.reason !== undefined && { reason: seen.reason }) };
      case 'wipe':
        this.#nodes.delete(seen.node);
        return { t, n: seen.node, life: 'wiped' };
      case 'pause':
        return { t, n: seen.node, life: 'paused' };
      case 'resume':
        return { t, n: seen.node, life: 'up' };
    }
  }

  #send({ t, id, from, to, method, args, isCopy }: SendObservation): TapeLine | undefined {
    if (this.#down.has(from) && !isCopy) return undefined;
    const leaves = leavesOf(args);
    const read = this.#reader.readRequest(method, leaves);
    const request = read && { kind: read.kind, body: read.body };
    const calls = request === undefined ? this.#otherCalls : this.#calls;
    calls.set(id, { from, to, request, isLost: false, reply: undefined });
    const type = request?.kind ?? shortText(method);
    const line: TapeLine = {
      t,
      n: from,
      send: id,
      to,
      type,
      body: request?.body ?? {},
      fields: fieldsOf(leaves),
    };
    if (request?.body.term === undefined || isCopy) return line;
    this.raftCalls += 1;
    if (read?.entries !== undefined) Object.assign(line, this.#commands.describe(request.body, read.entries));
    return withInferred(line, this.#node(from).send(request));
  }

  #advance(call: Call, seen: Extract<Observation, { id: CallId }>): TapeLine | undefined {
    const { t, id } = seen;
    if (seen.kind === 'arrive') return { t, n: call.to, recv: id };
    if (seen.kind === 'answer') return this.#answer(call, seen);
    if (call.isLost) return undefined;
    call.isLost = seen.kind === 'lose';
    this.#calls.delete(id);
    if (call.isLost && call.reply === undefined) this.#otherCalls.set(id, call);
    else this.#otherCalls.delete(id);
    if (seen.kind === 'lose' || this.#down.has(call.from)) return { t, lost: id };
    return { t, n: call.from, reply: id, body: call.reply ?? {} };
  }

  #answer(call: Call, { t, id, reply }: Extract<Observation, { kind: 'answer' }>): TapeLine | undefined {
    if (call.isLost) this.#otherCalls.delete(id);
    call.reply = {};
    // An `answer` line turns on the rules about messages, which need the answers to Raft's own calls.
    if (call.request === undefined || this.#down.has(call.to)) return undefined;
    const leaves = leavesOf(reply);
    // Maelstrom's error reply has none of the fields of the expected reply.
    if (leaves.get('type') !== 'error') call.reply = this.#reader.readReply(call.request.kind, leaves);
    const line: TapeLine = { t, n: call.to, answer: id, body: call.reply, fields: fieldsOf(leaves) };
    return withInferred(line, this.#node(call.to).answer(call.request, call.from, call.reply));
  }

  #node(name: string): NodeModel {
    let node = this.#nodes.get(name);
    if (node === undefined) {
      const { found } = this.#reader.fields;
      // Only the end of a candidate's log shows that the inferred log of a leader is complete.
      node = new NodeModel(name, () => {
        if (this.#saves?.hasLogs) return 'saves';
        return found.has('lastLogIndex') && found.has('lastLogTerm') ? 'messages' : 'nowhere';
      });
      this.#nodes.set(name, node);
    }
    return node;
  }
}

function withInferred(line: TapeLine, change: NodeState): TapeLine {
  return Object.keys(change).length === 0 ? line : Object.assign(line, change, { inferred: true });
}

/** Returns the number of evicted calls. */
function evict(calls: Map<CallId, Call>): number {
  if (calls.size <= CALLS_MAX) return 0;
  for (const id of [...calls.keys()].slice(0, CALLS_MAX / 2)) calls.delete(id);
  return CALLS_MAX / 2;
}
