// Asks other nodes, on their client ports, who the members are. A node needs that when it joins, or when it was down while
// new members came: it may then not know the leader, and would refuse its connections. [M9] [M10]

import type { Dial } from '../../platform/byte-stream.ts';
import type { Clock } from '../../platform/clock.ts';
import { JsonLineSplitter } from '../../protocol/bytes/json-line-splitter.ts';
import { parseMemberAddress } from '../../protocol/control/member-address.ts';
import { parseReply } from '../../protocol/json-lines/client.ts';
import type { MemberAddress } from '../../raft/types.ts';

const ASK_INTERVAL_MS = 500;
const ANSWER_MS_MAX = 2000;
const REPLY_BYTES_MAX = 64 * 1024;

export interface MemberLookupOptions {
  clock: Clock;
  dial: Dial;
  /** Client addresses of the nodes to ask, `host:port`. */
  seeds(): readonly string[];
  /** For their client ports; null for none. */
  password: string | null;
  /** Asked before each question: false ends the lookup. */
  isNeeded(): boolean;
  told(members: readonly MemberAddress[]): void;
}

export class MemberLookup {
  readonly #options: MemberLookupOptions;
  #stop: (() => void) | null = null;
  #next = 0;

  constructor(options: MemberLookupOptions) {
    this.#options = options;
  }

  /** Asks one seed after the other until `isNeeded` is false. */
  start(): void {
    if (this.#stop !== null || !this.#options.isNeeded()) return;
    this.#stop = this.#options.clock.every(ASK_INTERVAL_MS, () => this.#askNext());
    this.#askNext();
  }

  stop(): void {
    this.#stop?.();
    this.#stop = null;
  }

  #askNext(): void {
    const { seeds, isNeeded } = this.#options;
    if (!isNeeded()) {
      this.stop();
      return;
    }
    const all = seeds();
    const seed = all[this.#next++ % Math.max(1, all.length)];
    if (seed !== undefined) this.#ask(seed);
  }

  /** Errors are ignored: the next seed is asked soon. */
  #ask(seed: string): void {
    const { clock, dial } = this.#options;
    const socket = dial(seed);
    const splitter = new JsonLineSplitter(REPLY_BYTES_MAX);
    const { password } = this.#options;
    let repliesBefore = password === null ? 0 : 1;
    clock.after(ANSWER_MS_MAX, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk) => {
      const lines = splitter.push(chunk);
      const line = lines[repliesBefore];
      repliesBefore -= lines.length;
      if (line === undefined) return;
      socket.destroy();
      if (typeof line === 'string' && this.#stop !== null) this.#options.told(membersOf(line));
    });
    if (password !== null) socket.write(`${JSON.stringify({ command: 'auth', password })}\n`, 'utf8');
    socket.write('{"command":"member_list"}\n', 'utf8');
  }
}

/** Members without both addresses are left out. */
function membersOf(line: string): MemberAddress[] {
  const reply = parseReply(line);
  if (reply?.status !== 'ok' || !Array.isArray(reply.fields.members)) return [];
  return reply.fields.members.flatMap((member: unknown) => parseMemberAddress(member) ?? []);
}
