// Watches over a real keyspace; only the connections are the test's.
import fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import type { ChangeHistory } from '../../../../engine/kv/change-history.ts';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { parseRequest } from '../../../../engine/protocol/json-lines/request.ts';
import type { Command, Proposal } from '../../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { Watches } from '../../../../engine/server/json-lines/watches.ts';
import { property } from '../../../support/property.ts';
import { log } from '../../kv/arbitrary-log.ts';
import { Machine, recordsOf, stateOf } from '../../kv/machine.ts';

interface Line {
  watch?: string | number;
  event?: string;
  key?: string;
  value?: unknown;
  revision?: number;
  more?: true;
  [name: string]: unknown;
}

class Connection {
  closed = false;
  /** What the client has not read. */
  unreadBytes = 0;
  readsNothing = false;
  readonly lines: Line[] = [];
  #slot = 0;

  reserve(): number {
    return this.#slot++;
  }

  reply(_slot: number, line: string): void {
    expect(line.endsWith('\n')).toBe(true);
    if (this.readsNothing) this.unreadBytes += Buffer.byteLength(line);
    this.lines.push(JSON.parse(line) as Line);
  }

  flush(): void {}

  take(): Line[] {
    return this.lines.splice(0);
  }

  events(): unknown[] {
    return this.take()
      .filter((line) => line.event !== undefined)
      .map(({ watch, event, key, value, revision }) => [watch, event, key, value, revision]);
  }
}

interface Settings {
  historyBytesMax?: number;
  watchesPerConnectionMax?: number;
  datesAhead?: number;
  looksMax?: number | undefined;
}

function open(settings: Settings = {}) {
  const { historyBytesMax = 1_000_000, watchesPerConnectionMax = 3, datesAhead = 0, looksMax } = settings;
  const keyspace = new Keyspace({ historyBytesMax });
  let isAwake = false;
  const watches = new Watches({
    keyspace,
    node: () => ({ nodeId: 1, leaderId: 2 }),
    datesAhead: () => datesAhead,
    wake: () => {
      isAwake = true;
    },
    watchesPerConnectionMax,
    looksMax,
  });
  /** Returns how many calls it took. */
  const sendAll = () => {
    for (let calls = 1; ; calls++) {
      isAwake = false;
      watches.sendChanges();
      if (!isAwake) return calls;
    }
  };
  let index = 0;
  let time = 0;
  const apply = (command: Command) => {
    keyspace.apply(++index, 1, encodeProposal({ command, session: null }, time).data);
  };
  const set = (key: string, value: string) => apply({ type: 'set', key, value, kind: 0 });
  const ask = (connection: Connection, request: object) => {
    const parsed = parseRequest(JSON.stringify(request));
    if (parsed.type !== 'watch' && parsed.type !== 'unwatch') throw new Error(JSON.stringify(parsed));
    return JSON.parse(watches.take(parsed, connection)) as Line;
  };
  const at = (now: number) => {
    time = now;
  };
  return { keyspace, watches, sendAll, apply, set, ask, at };
}

describe('[K10] a watch', () => {
  test('counts as memory of its connection by its key, whatever else its request held', () => {
    const { watches, ask } = open();
    const connection = new Connection();
    ask(connection, { command: 'watch', id: 'i'.repeat(100_000), prefix: 'p'.repeat(50_000) });
    ask(connection, { command: 'watch' });
    expect(watches.keptBytes(connection)).toBe(50_000 + 2 * 512);
    ask(connection, { command: 'unwatch', watch: 1 });
    expect(watches.keptBytes(connection)).toBe(512);
  });

  test('tells every change of its keys from now on, once and in order', () => {
    const { watches, set, apply, ask } = open();
    const connection = new Connection();
    set('user:0', 'before');
    expect(ask(connection, { command: 'watch', id: 7, prefix: 'user:' })).toEqual({
      id: 7,
      status: 'ok',
      watch: 1,
      revision: 2,
    });
    set('user:1', 'a');
    set('other', 'x');
    watches.sendChanges();
    set('user:1', 'b');
    apply({ type: 'delete', key: 'user:0' });
    apply({ type: 'delete', key: 'user:0' });
    watches.sendChanges();
    watches.sendChanges();
    expect(connection.events()).toEqual([
      [1, 'put', 'user:1', 'a', 2],
      [1, 'put', 'user:1', 'b', 4],
      [1, 'delete', 'user:0', undefined, 5],
    ]);
  });

  test('begins where it is told to, also ahead of this node', () => {
    const { watches, set, ask } = open();
    const [past, future] = [new Connection(), new Connection()];
    for (const value of ['a', 'b', 'c']) set('k', value);
    ask(past, { command: 'watch', prefix: '', from_revision: 2 });
    ask(future, { command: 'watch', key: 'k', from_revision: 5 });
    watches.sendChanges();
    set('k', 'd');
    set('k', 'e');
    watches.sendChanges();
    expect(past.events().map((event) => (event as unknown[])[3])).toEqual(['b', 'c', 'd', 'e']);
    expect(future.events()).toEqual([[1, 'put', 'k', 'e', 5]]);
  });

  test('[K7] tells ends as dates, as reads do', () => {
    const { watches, apply, ask, at } = open({ datesAhead: 60_000 });
    const connection = new Connection();
    ask(connection, { command: 'watch', prefix: '' });
    at(1000);
    const expiry = { type: 'after', ms: 5 } as const;
    apply({ type: 'bulkSetWith', items: [{ key: 'a', value: '1', kind: 0, expiry }], ifAllAbsent: false });
    watches.sendChanges();
    expect(connection.take()).toMatchObject([{ event: 'put', key: 'a', expires_at: 61_005 }]);
  });

  test('tells which changes are of one entry, and what ended by time', () => {
    const { watches, apply, ask, at } = open();
    const connection = new Connection();
    ask(connection, { command: 'watch', prefix: '' });
    at(1000);
    const items = ['a', 'b'].map((key) => ({
      key,
      value: '1',
      kind: 0 as const,
      expiry: { type: 'after', ms: 5 } as const,
    }));
    apply({ type: 'bulkSetWith', items, ifAllAbsent: false });
    at(1005);
    apply({ type: 'advanceTime' });
    apply({ type: 'flush' });
    watches.sendChanges();
    expect(connection.take()).toEqual([
      { watch: 1, event: 'put', key: 'a', value: '1', revision: 1, expires_at: 1005, more: true },
      { watch: 1, event: 'put', key: 'b', value: '1', revision: 1, expires_at: 1005 },
      { watch: 1, event: 'delete', key: 'a', revision: 2, expired: true, more: true },
      { watch: 1, event: 'delete', key: 'b', revision: 2, expired: true },
      { watch: 1, event: 'flush', revision: 3 },
    ]);
  });

  test('hears nothing of a transaction that was undone', () => {
    const { watches, apply, set, ask } = open();
    const connection = new Connection();
    set('text', 'x');
    ask(connection, { command: 'watch', prefix: '' });
    const success = [
      { type: 'set', key: 'a', value: '1', kind: 0 },
      { type: 'flush' },
      { type: 'incr', key: 'text', by: '1' },
      { type: 'rename', from: 'nothing', to: 'x', ifAbsent: false },
    ] as const;
    apply({ type: 'txn', compare: [], success, failure: [], onFailure: 'abort' });
    set('a', '2');
    watches.sendChanges();
    expect(connection.events()).toEqual([[1, 'put', 'a', '2', 3]]);
  });

  test('of several on one connection each has its name, and ends alone', () => {
    const { watches, set, ask } = open();
    const connection = new Connection();
    expect(ask(connection, { command: 'watch', prefix: 'a', watch: 'first' })).toMatchObject({
      watch: 'first',
    });
    expect(ask(connection, { command: 'watch', prefix: '' })).toMatchObject({ watch: 1 });
    expect(ask(connection, { command: 'watch', prefix: '', watch: 1 })).toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
    set('a', '1');
    watches.sendChanges();
    expect(connection.events()).toEqual([
      ['first', 'put', 'a', '1', 1],
      [1, 'put', 'a', '1', 1],
    ]);
    expect(ask(connection, { command: 'unwatch', watch: 'first' })).toMatchObject({ success: true });
    expect(ask(connection, { command: 'unwatch', watch: 'first' })).toMatchObject({ success: false });
    set('a', '2');
    watches.sendChanges();
    expect(connection.events()).toEqual([[1, 'put', 'a', '2', 2]]);
    for (const watch of ['x', 'y']) ask(connection, { command: 'watch', prefix: '', watch });
    expect(ask(connection, { command: 'watch', prefix: '' })).toMatchObject({
      code: 'TOO_LARGE',
      message: expect.stringContaining('watchesPerConnectionMax'),
    });
  });

  test('of the forgotten past is refused, and says from where on it can be had', () => {
    const { watches, set, ask } = open({ historyBytesMax: 2000 });
    for (let at = 0; at < 100; at++) {
      set('k', 'x'.repeat(80));
      watches.sendChanges();
    }
    const connection = new Connection();
    const refusal = ask(connection, { command: 'watch', id: 1, prefix: '', from_revision: 1 });
    expect(refusal).toMatchObject({ id: 1, status: 'error', code: 'COMPACTED' });
    const from = Number(refusal?.lowest_revision);
    expect(from).toBeGreaterThan(80);
    ask(connection, { command: 'watch', prefix: '', from_revision: from });
    watches.sendChanges();
    expect(connection.take().map(({ revision }) => revision)).toEqual(
      Array.from({ length: 101 - from }, (_, at) => from + at),
    );
  });

  test('from now on begins after a start whose last entries changed nothing', () => {
    const { keyspace, sendAll, set, ask } = open();
    const connection = new Connection();
    keyspace.history?.beginAfter(2);
    set('k', 'old');
    ask(connection, { command: 'watch', watch: 1, prefix: '' });
    sendAll();
    set('k', 'not kept');
    set('k', 'new');
    sendAll();
    expect(connection.events()).toEqual([[1, 'put', 'k', 'new', 3]]);
  });

  test('that keeps up misses nothing, however much one turn brings', () => {
    for (const looksMax of [undefined, 7]) {
      const { sendAll, set, ask } = open({ historyBytesMax: 2000, looksMax });
      const connection = new Connection();
      ask(connection, { command: 'watch', prefix: '' });
      for (let at = 0; at < 50; at++) set('k', 'x'.repeat(80));
      sendAll();
      expect(connection.take()).toHaveLength(50);
    }
  });

  test('whose socket takes all at once keeps up with turns of a megabyte', () => {
    const { watches, set, ask } = open({ historyBytesMax: 2_000_000 });
    const connection = new Connection();
    ask(connection, { command: 'watch', prefix: '' });
    for (let turn = 0; turn < 5; turn++) {
      for (let at = 0; at < 64; at++) set('k', 'x'.repeat(16_384));
      watches.sendChanges();
      expect(connection.take().filter(({ event }) => event === 'put')).toHaveLength(64);
    }
  });

  test('whose client reads gets all of a burst that is longer than the history, which is then cut to size', () => {
    const { keyspace, watches, set, ask } = open({ historyBytesMax: 1_000_000 });
    const connection = new Connection();
    connection.readsNothing = true;
    ask(connection, { command: 'watch', prefix: '' });
    for (let at = 0; at < 30; at++) set('k', 'x'.repeat(100_000));
    for (let second = 0; second < 15; second++) {
      watches.tick(second * 1000);
      watches.sendChanges();
      watches.sendChanges();
      connection.unreadBytes = 0;
    }
    expect(connection.take().filter(({ event }) => event === 'put')).toHaveLength(30);
    expect(keyspace.history?.lowestRevision).toBeGreaterThan(20);
  });

  test('of many that look far back leaves the rest for the next turns, and none comes last for ever', () => {
    const looksMax = 1000;
    const { keyspace, watches, sendAll, set, ask } = open({ looksMax, watchesPerConnectionMax: 20 });
    for (let at = 0; at < 100; at++) set('other', '');
    const connections = [new Connection(), new Connection()];
    for (const [at, connection] of connections.entries()) {
      for (let watch = 1; watch <= 20; watch++) {
        ask(connection, { command: 'watch', key: `quiet-${at}`, from_revision: 1 });
      }
    }
    set('quiet-0', '');
    set('quiet-1', '');
    const looks = vi.spyOn(keyspace.history as ChangeHistory, 'concerns');
    watches.sendChanges();
    expect(looks.mock.calls.length).toBeLessThanOrEqual(looksMax);
    looks.mockClear();
    watches.applied();
    expect(looks).not.toHaveBeenCalled();
    watches.sendChanges();
    expect(connections.map((connection) => connection.lines.length > 0)).toEqual([true, true]);
    expect(sendAll()).toBeGreaterThan(1);
    expect(connections.map((connection) => connection.take().length)).toEqual([20, 20]);
  });

  test('with a long prefix looks at fewer keys a turn when they begin like it', () => {
    const { keyspace, watches, set, ask } = open({ looksMax: 1000 });
    const prefix = 'p'.repeat(3200);
    ask(new Connection(), { command: 'watch', prefix: `${prefix}w` });
    for (let at = 0; at < 100; at++) set(`${prefix}k${at}`, '');
    const looks = vi.spyOn(keyspace.history as ChangeHistory, 'concerns');
    watches.sendChanges();
    expect(looks).toHaveBeenCalledTimes(10);
  });

  test('of one connection waits no longer than the others of it', () => {
    const { watches, set, ask } = open({ looksMax: 100, watchesPerConnectionMax: 5 });
    const connection = new Connection();
    for (let watch = 1; watch <= 5; watch++) ask(connection, { command: 'watch', prefix: '' });
    for (let turn = 0; turn < 20; turn++) {
      for (let at = 0; at < 5; at++) set('k', '');
      watches.sendChanges();
    }
    const told = connection.take().map(({ watch }) => watch);
    const counts = [1, 2, 3, 4, 5].map((watch) => told.filter((each) => each === watch).length);
    expect(Math.min(...counts)).toBeGreaterThan(Math.max(...counts) / 2);
  });

  test('that is still on its way through old changes says only what it has passed', () => {
    const { watches, sendAll, set, ask } = open({ looksMax: 10, historyBytesMax: 2000 });
    const connection = new Connection();
    for (let at = 0; at < 25; at++) set('other', '');
    ask(connection, { command: 'watch', key: 'quiet', from_revision: 1 });
    watches.sendChanges();
    watches.tick(6000);
    sendAll();
    watches.tick(12_000);
    expect(connection.take().map(({ revision }) => revision)).toEqual([10, 25]);
  });

  test('that reads nothing is sent as many bytes of multibyte text as of ASCII', () => {
    const unreadBytes = (text: string) => {
      const { watches, set, ask } = open({ historyBytesMax: 2_000_000 });
      const connection = new Connection();
      connection.readsNothing = true;
      ask(connection, { command: 'watch', prefix: '' });
      for (let at = 0; at < 40; at++) set('k', Buffer.from(text.repeat(10_000)).toString('latin1'));
      watches.sendChanges();
      return connection.unreadBytes;
    };
    expect(unreadBytes('€')).toBe(unreadBytes('abc'));
  });

  test('that reads slowly waits, goes on where it was, and is cut off when that is forgotten', () => {
    const { watches, set, ask } = open({ historyBytesMax: 2_000_000 });
    const connection = new Connection();
    connection.readsNothing = true;
    ask(connection, { command: 'watch', prefix: '' });
    const value = 'x'.repeat(100_000);
    for (let at = 0; at < 10; at++) {
      set('k', value);
      watches.sendChanges();
    }
    expect(connection.unreadBytes).toBeLessThan(450_000);
    const first = connection.take().length;
    connection.unreadBytes = 0;
    connection.readsNothing = false;
    for (let turn = 0; turn < 10; turn++) watches.sendChanges();
    expect(first + connection.take().length).toBe(10);

    connection.readsNothing = true;
    for (let at = 0; at < 40; at++) {
      set('k', value);
      watches.sendChanges();
    }
    watches.tick(5000);
    for (let turn = 0; turn < 2; turn++) watches.sendChanges();
    const last = connection.take().at(-1);
    expect(last).toMatchObject({ watch: 1, event: 'end', code: 'COMPACTED' });
    expect(last?.message).toContain('watchHistoryBytesMax');
    connection.readsNothing = false;
    set('k', 'v');
    watches.sendChanges();
    expect(connection.take()).toEqual([]);
    expect(watches.watchCount).toBe(0);
  });

  test('from a revision that has not come waits for it, whatever is forgotten or replaced meanwhile', () => {
    for (const isReplaced of [false, true]) {
      const { keyspace, watches, set, ask } = open({ historyBytesMax: 4096 });
      const connection = new Connection();
      ask(connection, { command: 'watch', watch: 'slow', prefix: '' });
      ask(connection, { command: 'watch', watch: 'later', prefix: '', from_revision: 120 });
      // Nobody is told anything while the client takes nothing.
      connection.unreadBytes = 1024 * 1024;
      for (let at = 0; at < 100; at++) {
        set('b', 'x'.repeat(500));
        watches.sendChanges();
      }
      if (isReplaced) {
        keyspace.restore(stateOf(keyspace));
        watches.sendChanges();
      }
      connection.unreadBytes = 0;
      watches.sendChanges();
      expect(connection.take().filter(({ event }) => event !== 'progress')).toMatchObject([
        { watch: 'slow', event: 'end', code: 'COMPACTED' },
      ]);
      for (let at = 0; at < 25; at++) {
        set('b', String(at));
        watches.sendChanges();
      }
      expect(connection.take().map(({ watch, revision }) => [watch, revision])).toEqual(
        [120, 121, 122, 123, 124, 125].map((revision) => ['later', revision]),
      );
    }
  });

  test('on a node whose state a snapshot has replaced ends where it missed something, and only there', () => {
    const { keyspace, watches, set, ask } = open();
    const [behind, level] = [new Connection(), new Connection()];
    ask(behind, { command: 'watch', prefix: '' });
    set('k', '1');
    watches.sendChanges();
    const other = new Machine();
    for (let at = 0; at < 5; at++) other.set('k', String(at));
    ask(level, { command: 'watch', prefix: '', from_revision: 6 });
    keyspace.restore(stateOf(other.keyspace));
    watches.sendChanges();
    expect(behind.take().at(-1)).toMatchObject({ event: 'end', code: 'COMPACTED', lowest_revision: 6 });
    keyspace.apply(
      6,
      1,
      encodeProposal({ command: { type: 'set', key: 'k', value: 'v', kind: 0 }, session: null }).data,
    );
    watches.sendChanges();
    expect(level.events()).toEqual([[1, 'put', 'k', 'v', 6]]);
  });

  test('says from time to time up to where nothing is missing', () => {
    const { watches, set, ask } = open();
    const connection = new Connection();
    ask(connection, { command: 'watch', prefix: 'none' });
    set('k', '1');
    watches.sendChanges();
    watches.tick(6000);
    watches.tick(6001);
    expect(connection.take()).toEqual([
      { watch: 1, event: 'progress', revision: 1, node_id: 1, leader_id: 2 },
    ]);
    connection.closed = true;
    watches.tick(20_000);
    expect(watches.watchCount).toBe(0);
  });

  test('that hears nothing while other keys change fast always knows a revision from which it could go on', () => {
    const { watches, keyspace, set, ask } = open({ historyBytesMax: 8000 });
    const connection = new Connection();
    ask(connection, { command: 'watch', key: 'quiet' });
    for (let count = 0; count < 200; count++) {
      set('busy', 'v'.repeat(300));
      watches.sendChanges();
      const next = (connection.lines.at(-1)?.revision ?? 0) + 1;
      expect(keyspace.history?.positionOf(next)).not.toBeNull();
    }
    expect(connection.lines.length).toBeLessThan(70);
  });

  test('from revision 0 tells everything', () => {
    const { watches, set, ask } = open();
    const connection = new Connection();
    set('k', 'v');
    ask(connection, { command: 'watch', from_revision: 0 });
    watches.sendChanges();
    expect(connection.events()).toEqual([[1, 'put', 'k', 'v', 1]]);
  });

  test('progress of very many watches is spread over several ticks', () => {
    const { watches, ask } = open({ watchesPerConnectionMax: 1024 });
    const connections = Array.from({ length: 12 }, () => new Connection());
    for (const connection of connections) {
      for (let count = 0; count < 1024; count++) ask(connection, { command: 'watch', key: 'k' });
    }
    const toldAt = (now: number) => {
      watches.tick(now);
      return connections.filter((connection) => connection.events().length > 0).length;
    };
    expect([6000, 6050, 6100].map(toldAt)).toEqual([8, 4, 0]);
  });

  test('taken up again after any event, on any node, loses and repeats nothing: a mirror stays true', () =>
    property(
      fc.tuple(log, fc.nat(), fc.nat(), fc.integer({ min: 1, max: 20 })),
      ([any, cut, pace, looksMax]) => {
        // No client can store text as JSON that is none.
        const proposals = JSON.parse(JSON.stringify(any).replaceAll('"kind":1', '"kind":0')) as Proposal[];
        const nodes = [
          open({ watchesPerConnectionMax: 1000, looksMax }),
          open({ watchesPerConnectionMax: 1000 }),
        ] as const;
        const run = (list: readonly Proposal[]) => {
          for (const { keyspace, watches, sendAll } of nodes) {
            for (const [at, proposal] of list.entries()) {
              keyspace.apply(keyspace.lastApplied + 1, 1, encodeProposal(proposal).data);
              if (at % (1 + (pace % 3)) === 0) watches.sendChanges();
            }
            sendAll();
          }
        };
        const connection = new Connection();
        nodes[0].ask(connection, { command: 'watch', prefix: '' });
        run(proposals);
        const all = connection.take();
        // The first node dies anywhere, in the middle of an entry's events too.
        const seen = all.slice(0, all.length === 0 ? 0 : cut % all.length);
        const last = seen.at(-1);
        const from = last === undefined ? 1 : Number(last.revision) + (last.more === true ? 0 : 1);
        const skip = last?.more === true ? seen.filter((line) => line.revision === last.revision).length : 0;
        const again = new Connection();
        nodes[1].ask(again, { command: 'watch', prefix: '', from_revision: from });
        nodes[1].watches.sendChanges();
        const resumed = [...seen, ...again.take().slice(skip)];
        expect(resumed).toEqual(all);
        expect(mirrorOf(resumed)).toEqual(contentOf(nodes[1].keyspace));
      },
      { runs: 150 },
    ));
});

function spell(line: Line): string {
  return line.key_encoding === 'base64'
    ? atob(String(line.key))
    : Buffer.from(String(line.key)).toString('latin1');
}

function mirrorOf(lines: readonly Line[]): Map<string, number> {
  const mirror = new Map<string, number>();
  for (const line of lines) {
    if (line.event === 'flush') mirror.clear();
    else if (line.event === 'put') mirror.set(spell(line), Number(line.revision));
    else mirror.delete(spell(line));
  }
  return mirror;
}

/** What no entry has removed yet counts as there: its removal will be told. */
function contentOf(keyspace: Keyspace): Map<string, number> {
  return new Map([...recordsOf(keyspace)].map(([key, { revision }]) => [key, revision]));
}

test('a large value that many watch is sent in several turns', () => {
  const { watches, sendAll, set, ask } = open({ historyBytesMax: 4_000_000 });
  const connections = Array.from({ length: 12 }, () => new Connection());
  for (const connection of connections) ask(connection, { command: 'watch', key: 'k' });
  set('k', 'x'.repeat(1024 * 1024));
  const sent = () => connections.flatMap(({ lines }) => lines).length;
  watches.sendChanges();
  expect(sent()).toBe(5);
  sendAll();
  expect(sent()).toBe(12);
});
