// Client sessions: a write that is retried applies once, whatever was forgotten meanwhile.
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Sessions } from '../../../engine/kv/sessions.ts';
import type {
  Command,
  CommandResult,
  SessionId,
  SessionWrite,
} from '../../../engine/protocol/operations/command.ts';
import { SESSION_REPLIES_MAX } from '../../../engine/protocol/operations/session-name.ts';
import { property } from '../../support/property.ts';
import { Machine } from './machine.ts';

const increment: Command = { type: 'incr', key: 'n', by: '1' };
const FORGOTTEN = { type: 'failed', code: 'SESSION_UNKNOWN', outcome: 'unknown' };
const NOW = 1_700_000_000_000;

describe('[X1] the same write again', () => {
  it('gets the first reply again and applies nothing', () => {
    const machine = new Machine();
    const [one, other] = [machine.openSession(), machine.openSession()];
    const first = machine.apply(increment, one(4));
    machine.set('n', '50');
    expect(machine.apply(increment, one(4))).toEqual(first);
    expect(machine.apply({ type: 'delete', key: 'n' }, one(4))).toEqual(first);
    expect(machine.get('n')).toBe('50');
    expect(machine.apply(increment, other(4))).toMatchObject({ value: '51' });
    expect(machine.apply(increment, one(5))).toMatchObject({ value: '52' });
  });

  it('has a reply whose size is known beforehand', () => {
    const machine = new Machine();
    const write = machine.openSession();
    machine.set('k', 'x'.repeat(5000));
    machine.apply({ type: 'getdel', key: 'k' }, write(1));
    expect(machine.keyspace.rememberedBytes(write(1))).toBeGreaterThanOrEqual(5000);
    expect(machine.keyspace.rememberedBytes(write(2))).toBe(0);
  });

  it('may come after later ones, and so may the first attempt', () => {
    const machine = new Machine();
    const write = machine.openSession();
    const values = [3, 1, 2, 3, 1, 2].map((sequence) => machine.apply(increment, write(sequence, 1)));
    expect(values.map((result) => result.type === 'incr' && result.value)).toEqual('123123'.split(''));
  });

  it('gets a failure again too', () => {
    const machine = new Machine();
    const write = machine.openSession();
    machine.set('n', 'text');
    const first = machine.apply(increment, write(1));
    machine.set('n', '5');
    expect(machine.apply(increment, write(1))).toEqual(first);
    expect(machine.get('n')).toBe('5');
  });

  it('applies once whatever its clients, its repetitions and the clocks of leaders do', () => {
    const step = fc.record({
      who: fc.nat({ max: 4 }),
      what: fc.constantFrom('next', 'next', 'repeat', 'repeat', 'settle', 'open', 'snapshot'),
      which: fc.nat(),
      time: fc.constantFrom(1, NOW, NOW + 61 * 60_000, NOW + 365 * 86_400_000),
    });
    property(fc.array(step, { maxLength: 120 }), (steps) => {
      let machine = new Machine({ sessionsMax: 3 });
      interface Client {
        write: (sequence: number, pendingFrom?: number) => SessionWrite;
        next: number;
        pendingFrom: number;
      }
      const clients = new Map<number, Client>();
      const answers = new Map<string, CommandResult>();
      for (const { who, what, which, time } of steps) {
        machine.at(time);
        const client = clients.get(who);
        if (what === 'snapshot') machine = machine.copy({ sessionsMax: 3 });
        else if (client === undefined || what === 'open') {
          clients.set(who, { write: machine.openSession(), next: 1, pendingFrom: 1 });
        } else if (what === 'settle') client.pendingFrom = client.next;
        else {
          const sequence =
            what === 'next' || client.next === 1 ? client.next++ : 1 + (which % (client.next - 1));
          const identity = client.write(sequence, Math.min(sequence, client.pendingFrom));
          const name = JSON.stringify([identity.session, sequence]);
          const result = machine.apply(increment, identity);
          const known = answers.get(name);
          // Nothing was applied: the session is gone, or the client has settled that write.
          if (result.type === 'failed') expect(result.outcome).toBe('unknown');
          else if (known === undefined) answers.set(name, result);
          else expect(result).toEqual(known);
        }
      }
      expect(machine.get('n') ?? '0').toBe(String(answers.size));
    });
  });
});

describe('[X2] what is not known any more', () => {
  it('a session that nobody opened applies nothing, and neither does one of another cluster', () => {
    const machine = new Machine().at(NOW);
    const write = machine.openSession();
    const elsewhere = new Machine().at(NOW + 1).openSession();
    expect(machine.apply(increment, elsewhere(1))).toMatchObject(FORGOTTEN);
    expect(machine.apply(increment, { ...write(1), session: { index: 2, openedAt: NOW } })).toMatchObject(
      FORGOTTEN,
    );
    expect(machine.get('n')).toBeNull();
    expect(machine.apply(increment, write(1))).toMatchObject({ value: '1' });
  });

  it('a write that its client has settled is refused, applied or not', () => {
    const machine = new Machine();
    const write = machine.openSession();
    machine.apply(increment, write(1, 1));
    machine.apply(increment, write(5, 4));
    for (const sequence of [1, 3]) {
      expect(machine.apply(increment, write(sequence))).toMatchObject({ type: 'failed', outcome: 'unknown' });
    }
    // One that was not heard of yet, and is waited for.
    expect(machine.apply(increment, write(4))).toMatchObject({ value: '3' });
    expect(machine.get('n')).toBe('3');
  });
});

describe('[X3] sessions are bounded', () => {
  it('in number: the one that has been silent for longest is forgotten, and told from a new one', () => {
    const machine = new Machine({ sessionsMax: 3 });
    const [first, second, third] = [machine.openSession(), machine.openSession(), machine.openSession()];
    for (const write of [first, second, third]) machine.apply(increment, write(1));
    machine.apply(increment, first(1)); // a repetition is a sign of life
    const fourth = machine.openSession();
    expect(machine.keyspace.sessionCount).toBe(3);
    expect(machine.apply(increment, second(1))).toMatchObject(FORGOTTEN);
    for (const write of [first, third]) machine.apply(increment, write(1));
    machine.apply(increment, fourth(1));
    expect(machine.get('n')).toBe('4');
  });

  it('in replies: the lowest go first, and are refused from then on', () => {
    const machine = new Machine();
    const write = machine.openSession();
    for (let at = 1; at <= SESSION_REPLIES_MAX + 1; at++) machine.apply(increment, write(at));
    expect(machine.apply(increment, write(2))).toMatchObject({ value: '2' });
    expect(machine.apply(increment, write(1))).toMatchObject({ type: 'failed', outcome: 'unknown' });
    expect(machine.get('n')).toBe(String(SESSION_REPLIES_MAX + 1));
  });

  it('in replies of all together: the session that has been silent for longest goes', () => {
    const sessions = new Sessions({ countMax: 10, sessionRepliesMax: 9, repliesMax: 6, largeBytesMax: 1000 });
    const ids = [1, 2, 3].map((index) => ({ index, openedAt: 0 }));
    for (const id of ids) sessions.open(id);
    let index = 10;
    const write = (session: SessionId, sequence: number) => {
      const at = { index: ++index, term: 1 };
      const write = { session, sequence, pendingFrom: 0 };
      const answer = sessions.answer(at, write);
      if (answer === null) sessions.remember(write, { type: 'set', ...at, revision: index });
      return answer;
    };
    const [first, second, third] = ids as [SessionId, SessionId, SessionId];
    for (const id of ids) write(id, 1);
    for (const sequence of [2, 3, 4, 5]) write(third, sequence);
    expect(sessions.count).toBe(2);
    expect(write(first, 1)).toMatchObject(FORGOTTEN);
    expect(write(second, 1)).toMatchObject({ type: 'set' });
    // One with more than all may keep stays, alone.
    for (const sequence of [6, 7, 8, 9]) write(third, sequence);
    expect(sessions.count).toBe(1);
    expect(write(third, 1)).toMatchObject({ type: 'set' });
  });

  it('in bytes: the oldest large replies are forgotten, and neither a session nor that a write was applied', () => {
    const machine = new Machine({ largeRepliesBytesMax: 50_000 });
    const small = machine.openSession();
    const counted = machine.apply(increment, small(1));
    machine.set('k', 'x'.repeat(10_000));
    const cas: Command = { type: 'cas', key: 'k', expected: null, value: '', kind: 0 };
    const writes = Array.from({ length: 20 }, () => machine.openSession());
    const replies = writes.map((write) => machine.apply(cas, write(1)));
    const copy = machine.copy({ largeRepliesBytesMax: 50_000 });
    for (const each of [machine, copy]) {
      each.apply({ type: 'delete', key: 'k' });
      const again = writes.map((write) => each.apply(cas, write(1)));
      expect(again.slice(16)).toEqual(replies.slice(16));
      for (const [at, result] of again.slice(0, 16).entries()) {
        const { index, term } = replies[at] as CommandResult;
        expect(result).toMatchObject({ type: 'failed', code: 'TOO_LARGE', outcome: 'applied', index, term });
      }
      expect(each.get('k')).toBeNull();
      expect(each.apply(increment, small(1))).toEqual(counted);
    }
    expect(copy.dump()).toBe(machine.dump());
    // One that is larger than all that is allowed is still remembered, alone.
    machine.set('k', 'x'.repeat(100_000));
    const last = machine.openSession();
    const reply = machine.apply(cas, last(1));
    expect(machine.apply(cas, last(1))).toEqual(reply);
  });
});

it('[X4] no clock forgets a session', () => {
  const machine = new Machine().at(NOW);
  const write = machine.openSession();
  const first = machine.apply(increment, write(1));
  for (const time of [NOW + 61 * 60_000, NOW + 365 * 86_400_000, 1]) {
    expect(machine.at(time).apply(increment, write(1))).toEqual(first);
  }
});
