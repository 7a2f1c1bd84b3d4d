// Finds a command by the bytes of its name, in upper or lower case. Its own hash table, so that no string has to be made
// for every command.

import { RESP_COMMANDS, type RespCommandSpec } from '../../protocol/redis/command-table.ts';
import { COMMAND_COMMAND } from './commands/command.ts';
import { CONNECTION_COMMANDS } from './commands/connection.ts';
import { KEY_COMMANDS } from './commands/keys.ts';
import { RAFT_COMMAND } from './commands/raft.ts';
import { SERVER_COMMANDS } from './commands/server.ts';
import { STRING_COMMANDS } from './commands/strings.ts';
import { TRANSACTION_COMMANDS } from './commands/transactions.ts';
import { queueFunctionsOf } from './key-command.ts';
import type { RespArgs } from './parser.ts';
import type { BoundCommand, CommandBody, RespServe } from './session.ts';

const BODIES: Readonly<Record<string, CommandBody>> = {
  ...STRING_COMMANDS,
  ...KEY_COMMANDS,
  ...TRANSACTION_COMMANDS,
  ...CONNECTION_COMMANDS,
  ...SERVER_COMMANDS,
  ...COMMAND_COMMAND,
  ...RAFT_COMMAND,
};

interface Slot {
  name: Uint8Array;
  command: BoundCommand;
}

/** A power of two well above the number of commands. */
const SLOTS = 1024;
const UPPER_TO_LOWER = 0x20;

function bind(spec: RespCommandSpec): BoundCommand {
  const body = BODIES[spec.name];
  if (body === undefined) throw new Error(`nothing does ${spec.name}`);
  const isMeasured = !spec.flags.includes('fast');
  const facts = {
    ...{ spec, body, isMeasured },
    hasPatterns: ['keys', 'scan', 'config', 'command'].includes(spec.name),
    isSet: spec.name === 'set',
    isWrite: body.kind === 'write' || spec.name === 'exec',
    changesReplies: spec.name === 'hello' || spec.name === 'reset',
    needsNoAuth: spec.flags.includes('no_auth'),
  };
  if (body.kind === 'local') {
    const fail = (): never => unreachable(spec);
    return { ...facts, serve: fail, serveLocally: fail, reply: fail };
  }
  const { serve: unmeasured, reply } = queueFunctionsOf(body);
  const serve = isMeasured ? withSlowLog(unmeasured) : unmeasured;
  return { ...facts, serve, serveLocally: withoutExpiredKeys(serve), reply };
}

/** Like a replica of Redis, a follower hides a key whose TTL has elapsed, although only the leader can remove it. */
function withoutExpiredKeys(serve: RespServe): RespServe {
  return (keyspace, session, argv) =>
    keyspace.readAt(session.node.clusterTime(), () => serve(keyspace, session, argv));
}

function withSlowLog(serve: RespServe): RespServe {
  return (keyspace, session, argv) => {
    const { clock, slowLog } = session.node;
    const startedAt = clock.now();
    const reply = serve(keyspace, session, argv);
    slowLog.record(argv, clock.now() - startedAt, session);
    return reply;
  };
}

function unreachable(spec: RespCommandSpec): never {
  throw new Error(`${spec.name} has nothing to do with keys`);
}

export class CommandIndex {
  readonly #slots: (Slot[] | undefined)[] = new Array(SLOTS);

  constructor() {
    for (const spec of RESP_COMMANDS.values()) {
      const name = Uint8Array.from(spec.name, (character) => character.charCodeAt(0));
      const at = hash(name, 0, name.length);
      const slot = this.#slots[at] ?? [];
      slot.push({ name, command: bind(spec) });
      this.#slots[at] = slot;
    }
  }

  find(args: RespArgs): BoundCommand | null {
    const start = args.start(0);
    const end = args.end(0);
    const slot = this.#slots[hash(args.source, start, end)];
    if (slot === undefined) return null;
    for (const { name, command } of slot) {
      if (name.length === end - start && matches(name, args.source, start)) return command;
    }
    return null;
  }
}

/** The same for upper and lower case. */
function hash(bytes: Uint8Array, start: number, end: number): number {
  let value = end - start;
  for (let at = start; at < end; at++)
    value = (Math.imul(value, 31) + ((bytes[at] as number) | UPPER_TO_LOWER)) | 0;
  return (value ^ (value >>> 10)) & (SLOTS - 1);
}

function matches(name: Uint8Array, source: Uint8Array, start: number): boolean {
  for (let at = 0; at < name.length; at++) {
    const byte = source[start + at] as number;
    const lower = byte >= 0x41 && byte <= 0x5a ? byte | UPPER_TO_LOWER : byte;
    if (lower !== name[at]) return false;
  }
  return true;
}
