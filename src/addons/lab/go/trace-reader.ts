// Splits the trace of a run, which all its processes append to, into the events of each test.

import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import type { WaitGoal } from '../inference/observation.ts';

/** A line that the Go recorder writes. `t` is a Unix time in microseconds. */
export type TraceEvent = { t: number } & (
  | { k: 'begin'; net: string; test: string }
  | { k: 'end'; net: string }
  /** The size limit was reached. Nothing more is written until the next test begins. */
  | { k: 'full' }
  /** The process whose IDs begin with `process` did not run for `ms` milliseconds. */
  | { k: 'stall'; process: string; ms: number }
  /** The client end `end` leads to `server`. */
  | { k: 'connect'; net: string; end: string; server: string }
  | { k: 'enable'; net: string; end: string; isOn: boolean }
  | { k: 'add' | 'delete'; net: string; server: string }
  | { k: 'unreliable' | 'reordering'; net: string; isOn: boolean }
  /** One incarnation of a server. If its fields were not found, `me` is -1 and `disk` is empty. */
  | { k: 'service'; service: string; ends: readonly string[]; me: number; disk: string; address?: string }
  | { k: 'send'; id: string; end: string; method: string; args: unknown }
  | { k: 'arrive'; id: string; service: string }
  | { k: 'answer'; id: string; reply: unknown }
  | { k: 'deliver' | 'lose'; id: string }
  /** `digest` identifies the bytes. `values` is absent if no labgob encoder of this process produced them. */
  | {
      k: 'save' | 'load';
      disk: string;
      digest: string;
      values?: readonly unknown[];
      /** Absent until this disk has held a snapshot. */
      snapshotBytes?: number;
    }
  /** Make was called for the incarnation that owns `end`. `hooks` lists what its package records. */
  | { k: 'make'; end: string; hooks: readonly ('starts' | 'waits')[] }
  /** The tester began to read the apply channel of that incarnation in a loop that is recorded. */
  | { k: 'listen'; end: string }
  | { k: 'apply'; end: string; index: number; command?: unknown; isSnapshot?: true; bytes?: number }
  /** Start returned. */
  | { k: 'submit'; end: string; command: unknown; index: number; term: number; isLeader: boolean }
  | ({ k: 'wait'; net: string; wait: string } & WaitGoal)
  /** `isMet` is false if the wait ended in Fatalf or a panic. */
  | { k: 'waited'; net: string; wait: string; isMet: boolean }
);

export interface TestTrace {
  name: string;
  /** In order of occurrence, starting with `begin`. */
  events: TraceEvent[];
  /** The size of the events in the trace. */
  bytes: number;
  /** The events are only the first part of the test. */
  isTruncated: boolean;
}

interface OpenTest extends TestTrace {
  net: string;
  /** The keys under which `#routes` leads to this test. */
  keys: string[];
}

/** Bounds the memory if tests overlap or never end. The recorder's limit for one test is lower. */
const OPEN_BYTES_MAX = 96 * 1024 * 1024;

export class TraceReader {
  readonly #open = new Map<string, OpenTest>();
  /** The test of each client end, call and disk. Events of earlier tests have no route and are dropped. */
  readonly #routes = new Map<string, OpenTest>();
  /** A server can save before its `service` event identifies its disk. These events wait here, with their place. */
  readonly #unowned = new Map<string, { event: TraceEvent; places: Map<OpenTest, number> }[]>();
  #openBytes = 0;

  /** Returns the tests that this line completes. */
  read(line: string): TestTrace[] {
    const event = parseEvent(line);
    // What follows a damaged line could be misread, because an event is missing.
    if (event === null || event.k === 'full' || this.#openBytes > OPEN_BYTES_MAX) return this.#closeAll(true);
    if (event.k === 'stall') {
      for (const { net, events } of this.#open.values())
        if (net.startsWith(event.process)) events.push(event);
      return [];
    }
    const closed: TestTrace[] = [];
    if (event.k === 'begin') {
      const previous = this.#open.get(event.net);
      if (previous !== undefined) closed.push(this.#close(previous, false));
      const { net, test: name } = event;
      this.#open.set(net, { name, events: [], bytes: 0, isTruncated: false, net, keys: [] });
    }
    if (this.#open.size > 0) this.#openBytes += line.length;
    const test = this.#route(event);
    if (test === undefined) return closed;
    test.events.push(event);
    test.bytes += line.length;
    return event.k === 'end' ? [this.#close(test, false)] : closed;
  }

  /** Returns the tests that were still running when the trace ended. */
  end(): TestTrace[] {
    return this.#closeAll(false);
  }

  #route(event: Exclude<TraceEvent, { k: 'full' | 'stall' }>): OpenTest | undefined {
    switch (event.k) {
      case 'connect':
        return this.#bind(`end ${event.end}`, this.#open.get(event.net));
      case 'send':
        return this.#bind(event.id, this.#routes.get(`end ${event.end}`));
      case 'arrive':
      case 'answer':
      case 'deliver':
      case 'lose':
        return this.#routes.get(event.id);
      case 'make':
      case 'listen':
      case 'apply':
      case 'submit':
        return this.#routes.get(`end ${event.end}`);
      case 'service':
        return this.#adopt(event.disk, this.#routes.get(`end ${event.ends.find(Boolean)}`));
      case 'save':
      case 'load':
        return this.#routes.get(event.disk) ?? this.#hold(event.disk, event);
      default:
        return this.#open.get(event.net);
    }
  }

  #bind(key: string, test: OpenTest | undefined): OpenTest | undefined {
    if (test === undefined) return undefined;
    this.#routes.set(key, test);
    test.keys.push(key);
    return test;
  }

  #hold(disk: string, event: TraceEvent): undefined {
    if (this.#open.size === 0) return;
    const held = this.#unowned.get(disk) ?? [];
    this.#unowned.set(disk, held);
    held.push({ event, places: new Map([...this.#open.values()].map((test) => [test, test.events.length])) });
  }

  #adopt(disk: string, test: OpenTest | undefined): OpenTest | undefined {
    if (test === undefined) return undefined;
    for (const { event, places } of (this.#unowned.get(disk) ?? []).reverse())
      test.events.splice(places.get(test) ?? 1, 0, event);
    this.#unowned.delete(disk);
    return this.#bind(disk, test);
  }

  #closeAll(isTruncated: boolean): TestTrace[] {
    return [...this.#open.values()].map((test) => this.#close(test, isTruncated));
  }

  #close(test: OpenTest, isTruncated: boolean): TestTrace {
    this.#open.delete(test.net);
    for (const key of test.keys) if (this.#routes.get(key) === test) this.#routes.delete(key);
    this.#openBytes -= test.bytes;
    if (this.#open.size === 0) {
      this.#unowned.clear();
      this.#openBytes = 0;
    }
    return { name: test.name, events: test.events, bytes: test.bytes, isTruncated };
  }
}

function parseEvent(line: string): TraceEvent | null {
  const event = parseJson<TraceEvent | null>(line);
  return typeof event?.k === 'string' && typeof event.t === 'number' ? event : null;
}
