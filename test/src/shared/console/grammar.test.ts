import { describe, expect, it } from 'vitest';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import type { TransactionOperation } from '../../../../engine/protocol/json-lines/client-operation.ts';
import type { ConsoleCommand } from '../../../../src/shared/console/command.ts';
import { signatureOf } from '../../../../src/shared/console/command-help.ts';
import { COMMAND_HELP, findCommand } from '../../../../src/shared/console/commands.ts';
import { completeConsoleLine, hintConsoleLine } from '../../../../src/shared/console/completion.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { helpLines } from '../../../../src/shared/console/help.ts';
import { flagOf, SET_OPTIONS } from '../../../../src/shared/console/options.ts';
import { SEED, VOLUME } from '../../../support/randomised.ts';

function parsed(line: string): ConsoleCommand | null {
  const result = parseConsoleLine(line);
  if (!result.ok) throw new Error(result.message);
  return result.command;
}

function refused(line: string): string {
  const result = parseConsoleLine(line);
  if (result.ok) throw new Error(`was taken as ${JSON.stringify(result.command)}`);
  return result.message;
}

/** What can be done to keys, alone or in a transaction. */
const does = (...operations: TransactionOperation[]): ConsoleCommand => ({ type: 'operations', operations });
const node = (nodeId: number) => ({ kind: 'node', nodeId }) as const;

describe('a console line becomes a command', () => {
  const cases: [string, ConsoleCommand | null][] = [
    ['', null],
    ['   ', null],
    ['# a note', null],
    ['set k v', does({ command: 'set', key: 'k', value: 'v' })],
    ['SET k "two words"', does({ command: 'set', key: 'k', value: 'two words' })],
    ['set k {"a":1}', does({ command: 'set', key: 'k', value: '{"a":1}' })],
    [`set k '{"a": "b"}'`, does({ command: 'set', key: 'k', value: '{"a": "b"}' })],
    [String.raw`set k "a\"b\n\\"`, does({ command: 'set', key: 'k', value: 'a"b\n\\' })],
    [String.raw`set k 'a\n'`, does({ command: 'set', key: 'k', value: String.raw`a\n` })],
    ["set k it's", does({ command: 'set', key: 'k', value: "it's" })],
    ['set "" ""', does({ command: 'set', key: '', value: '' })],
    ['get Ключ', does({ command: 'get', key: 'Ключ' })],
    ['del a b', does({ command: 'delete', key: 'a' }, { command: 'delete', key: 'b' })],
    ['strlen a', does({ command: 'strlen', key: 'a' })],
    ['append a " b"', does({ command: 'append', key: 'a', value: ' b' })],
    ['getrange a 0 -2', does({ command: 'getrange', key: 'a', start: 0, end: -2 })],
    [
      'bulk-set a=1 b="2 3" "c d"=\'4\' "e=f"=g h=i=j',
      does({
        command: 'bulk_set',
        items: [
          { key: 'a', value: '1' },
          { key: 'b', value: '2 3' },
          { key: 'c d', value: '4' },
          { key: 'e=f', value: 'g' },
          { key: 'h', value: 'i=j' },
        ],
      }),
    ],
    ['incr n', does({ command: 'incr', key: 'n', by: 1n })],
    ['incr n -5', does({ command: 'incr', key: 'n', by: -5n })],
    ['incr n +5', does({ command: 'incr', key: 'n', by: 5n })],
    ['cas k me --absent', does({ command: 'cas', key: 'k', expected: null, value: 'me' })],
    ['cas k "--absent" me', does({ command: 'cas', key: 'k', expected: '--absent', value: 'me' })],
    ['scan', { type: 'scan', prefix: '', limit: 100 }],
    ['scan user: --limit 10', { type: 'scan', prefix: 'user:', limit: 10 }],
    ['scan --limit=3', { type: 'scan', prefix: '', limit: 3 }],
    ['scan --match a*z --start b', { type: 'scan', prefix: '', limit: 100, match: 'a*z', start: 'b' }],
    ['scan "--limit"', { type: 'scan', prefix: '--limit', limit: 100 }],
    ['kill leader', { type: 'kill', target: { kind: 'leader' } }],
    [
      'kill leader --at after-commit --prefix job: --nth 3',
      { type: 'killAt', point: 'after-commit', key: null, prefix: 'job:', nth: 3 },
    ],
    [
      'lose-reply alice --key sold --nth 2',
      { type: 'clientFault', fault: 'lose-reply', client: 'alice', key: 'sold', nth: 2 },
    ],
    ['disarm alice', { type: 'disarm', client: 'alice' }],
    ['release-request', { type: 'releaseRequest' }],
    ['kill N1', { type: 'kill', target: { kind: 'node', nodeId: 1 } }],
    ['restart 2', { type: 'restart', target: { kind: 'node', nodeId: 2 } }],
    ['pause follower', { type: 'pause', target: { kind: 'follower' } }],
    [
      'at n3 get colour',
      { type: 'at', target: { kind: 'node', nodeId: 3 }, command: does({ command: 'get', key: 'colour' }) },
    ],
    ['step-down', { type: 'stepDown', target: { kind: 'leader' }, successor: null }],
    ['step-down n1 n3', { type: 'stepDown', target: { kind: 'node', nodeId: 1 }, successor: 3 }],
    ['partition n1 | n2 n3', { type: 'partition', groups: [[node(1)], [node(2), node(3)]] }],
    ['partition n1|n2,n3', { type: 'partition', groups: [[node(1)], [node(2), node(3)]] }],
    ['partition leader', { type: 'partition', groups: [[{ kind: 'leader' }]] }],
    ['partition n1', { type: 'partition', groups: [[node(1)]] }],
    ['cut n1 n2', { type: 'link', from: node(1), to: node(2), direction: 'both', effect: { kind: 'cut' } }],
    [
      'cut n1 n2 --one-way',
      { type: 'link', from: node(1), to: node(2), direction: 'outbound', effect: { kind: 'cut' } },
    ],
    [
      'slow n1 n2 50ms 20',
      {
        type: 'link',
        from: node(1),
        to: node(2),
        direction: 'both',
        effect: { kind: 'delay', delayMs: 50, jitterMs: 20 },
      },
    ],
    [
      'lose n1 n2 20%',
      {
        type: 'link',
        from: node(1),
        to: node(2),
        direction: 'both',
        effect: { kind: 'loss', probability: 0.2 },
      },
    ],
    [
      'fault n2 sync-delay 200',
      {
        type: 'fault',
        target: { kind: 'node', nodeId: 2 },
        fault: { id: 'sync-delay', operations: ['sync'], effect: { kind: 'delay', delayMs: 200 } },
      },
    ],
    [
      'fault n2 sync-delay',
      {
        type: 'fault',
        target: { kind: 'node', nodeId: 2 },
        fault: { id: 'sync-delay', operations: ['sync'], effect: { kind: 'delay', delayMs: 200 } },
      },
    ],
    [
      'fault leader sync-fails',
      {
        type: 'fault',
        target: { kind: 'leader' },
        fault: { id: 'sync-fails', operations: ['sync'], effect: { kind: 'error', code: 'EIO' } },
      },
    ],
    ['fault n2 clear', { type: 'faultClear', target: { kind: 'node', nodeId: 2 } }],
    ['load 500', { type: 'load', ratePerSecond: 500, clients: 16, valueBytes: 128, writeRatio: 1 }],
    ['load', { type: 'load', ratePerSecond: 500, clients: 16, valueBytes: 128, writeRatio: 1 }],
    [
      'load max --clients 64 --bytes 256 --writes 50%',
      { type: 'load', ratePerSecond: 0, clients: 64, valueBytes: 256, writeRatio: 0.5 },
    ],
    ['load stop', { type: 'loadStop' }],
    ['pace 20', { type: 'pace', factor: 20 }],
    ['set k v --ttl 5s', does({ command: 'set', key: 'k', value: 'v', ttlMs: 5000 })],
    [
      'set k --ttl --ttl=1.5m --only-if absent',
      does({ command: 'set', key: 'k', value: '--ttl', ttlMs: 90_000, onlyIf: 'absent' }),
    ],
    [
      'set k v --keep-ttl --only-if present',
      does({ command: 'set', key: 'k', value: 'v', keepTtl: true, onlyIf: 'present' }),
    ],
    ['ttl k', does({ command: 'ttl', key: 'k' })],
    ['expire k 500ms', does({ command: 'expire', key: 'k', ttlMs: 500 })],
    ['expire k 1.5s', does({ command: 'expire', key: 'k', ttlMs: 1500 })],
    ['persist k', does({ command: 'persist', key: 'k' })],
    ['watch', { type: 'watch', prefix: null, key: null, fromRevision: null }],
    ['watch user: --from 12', { type: 'watch', prefix: 'user:', key: null, fromRevision: 12 }],
    ['watch --from=12', { type: 'watch', prefix: null, key: null, fromRevision: 12 }],
    ['watch k --key', { type: 'watch', prefix: null, key: 'k', fromRevision: null }],
    ['watch --key k', { type: 'watch', prefix: null, key: 'k', fromRevision: null }],
    ['unwatch', { type: 'unwatch', watchId: null }],
    ['unwatch 2', { type: 'unwatch', watchId: 2 }],
    [
      'txn if a = 1 and b missing and c revision > 4 then set a "x; y"; incr n 2;del b else get a',
      {
        type: 'txn',
        request: {
          compare: [
            { key: 'a', op: '=', value: new JsonText('1') },
            { key: 'b', exists: false },
            { key: 'c', op: '>', revision: 4 },
          ],
          success: [
            { command: 'set', key: 'a', value: 'x; y' },
            { command: 'incr', key: 'n', by: 2n },
            { command: 'delete', key: 'b' },
          ],
          failure: [{ command: 'get', key: 'a' }],
        },
      },
    ],
    [
      'txn then set if then; get "else"',
      {
        type: 'txn',
        request: {
          compare: [],
          success: [
            { command: 'set', key: 'if', value: 'then' },
            { command: 'get', key: 'else' },
          ],
          failure: [],
        },
      },
    ],
    ['member', { type: 'memberList' }],
    ['members list', { type: 'memberList' }],
    ['member add', { type: 'memberAdd', nodeId: null }],
    ['member add n4', { type: 'memberAdd', nodeId: 4 }],
    ['member promote 4', { type: 'memberPromote', nodeId: 4 }],
    ['member remove n2', { type: 'memberRemove', target: { kind: 'node', nodeId: 2 }, folder: 'setAside' }],
    ['member remove leader --delete', { type: 'memberRemove', target: { kind: 'leader' }, folder: 'delete' }],
    ['help', { type: 'help', topic: null }],
    ['help cas', { type: 'help', topic: 'cas' }],
  ];
  it.each(cases)('%s', (line, command) => {
    expect(parsed(line)).toEqual(command);
  });

  it('every example in the help is accepted, and means its own command', () => {
    for (const help of COMMAND_HELP) {
      expect(help.examples.length).toBeGreaterThan(0);
      for (const example of help.examples) {
        expect(parsed(example), example).not.toBeNull();
        expect([help.name, ...help.aliases], example).toContain(example.split(' ')[0]);
      }
    }
  });
});

describe('a refused line names the way out', () => {
  const cases: [string, RegExp][] = [
    ['sett k v', /Did you mean "set"\?.*help/],
    ['gte color', /Did you mean "get"\?/],
    ['txn', /Usage: txn \[if <conditions> then\] <operations> \[else <operations>\]\./],
    ['frobnicate', /Unknown command "frobnicate"\. Type help/],
    ['set k', /Usage: set <key> <value>/],
    ['set k 1 EX', /Options start with --.*--ttl/],
    ['set k two words', /Quote a value.*set greeting 'hello world'/],
    ['set k "open', /Unterminated quote/],
    ['get "a"b', /space between the closing quote and "b"/],
    ['set "a"=b c', /space between the closing quote/],
    ['bulk-set a', /The key "a" has no value: expected key=value/],
    ['bulk-set =1', /expected key=value/],
    ['incr n 1.5', /not an integer/],
    ['append a', /append requires <value>/],
    ['getrange a 0 end', /"end" is not an integer/],
    ['scan --limit', /--limit expects an integer of at least 1/],
    ['scan --limit many', /--limit expects an integer/],
    ['scan --limit 0', /of at least 1/],
    ['scan a --depth 2', /Unknown option --depth/],
    ['kill', /kill requires <node\|all>. Usage: kill <node\|all>/],
    ['corrupt n1 x', /Invalid log index "x"/],
    ['ls', /^Unknown command "ls"\. Type help/],
    ['kill leader --nth 2', /--nth needs --at/],
    ['kill leader --at after-commit --nth 0', /--nth expects an integer of at least 1/],
    ['kill leader --at after-commit --key a --prefix a', /either --key or --prefix/],
    ['kill n0', /expected leader, follower, n1, n2, n3/],
    ['kill everyone', /Invalid node "everyone"/],
    ['partition', /at least one node/],
    ['partition n1 |', /at least one node/],
    ['partition n1 | n1 n2', /only one group/],
    ['cut n1 n1', /two different nodes/],
    ['lose n1 n2 200', /from 0 to 100/],
    ['fault n1 explode', /Available faults: next-sync-fails, sync-fails/],
    ['fault n1 sync-delay soon', /soon/],
    ['fault n1 sync-fails 3', /does not accept a number/],
    ['fault n1 slow-sync 400', /Unknown fault "slow-sync"\. Available faults: .*sync-delay/],
    ['set k v --ttl soon', /--ttl expects a duration such as 500ms, 30s/],
    ['set k v --ttl 5s --keep-ttl', /cannot be used together/],
    ['set k v --tll 5s', /Unknown option --tll/],
    ['expire k 0s', /not a duration/],
    ['expire k 30x', /"30x" is not a duration/],
    ['set k v --only-if new', /absent or present/],
    ['cas k v', /cas requires <new>/],
    ['watch a b', /Unexpected argument "b"/],
    ['watch --key', /watch requires \[prefix\]/],
    ['watch --depth 2', /Unknown option --depth/],
    ['watch --from x', /--from expects an integer/],
    ['watch a --key b', /Unexpected argument "b"/],
    ['txn if a = 1', /requires "then"/],
    ['txn a = 1 then get a', /must start with "if", "then" or an operation/],
    ['txn then', /at least one operation/],
    ['txn then frob x', /"frob" is not allowed in a transaction\. Allowed operations: delete, .*set/],
    ['txn then kill n1', /"kill" is not allowed in a transaction/],
    ['txn if a ~ 1 then get a', /Invalid condition "a ~ 1"/],
    ['txn then get a else get b', /"else" requires an "if" clause/],
    ['member explode', /Unknown subcommand "explode": expected list, add, promote, remove or replace/],
    ['member promote', /Specify the learner/],
    ['member remove', /Specify the node to remove/],
    ['member add n4 --delete', /valid only with member remove/],
    ['member remove n1 n2', /only one node/],
    ['load fast', /not a number/],
    ['load 5 --clients 0', /from 1 to 1000/],
    ['status now', /takes no arguments/],
  ];
  it.each(cases)('%s', (line, message) => {
    expect(refused(line)).toMatch(message);
  });

  it('escapes control characters and bidirectional overrides in the name of an unknown command', () => {
    const name = 'a\u202eb\u001bc\u009bd';
    const message = String.raw`Unknown command "a\u202eb\u001bc\u009bd". Type help all to list the commands.`;
    expect(helpLines(name)).toEqual([{ tone: 'error', text: message }]);
  });

  it('no line of random characters makes the parser throw', () => {
    let state = SEED;
    const next = (below: number) => {
      state = (Math.imul(state, 1103515245) + 12345) >>> 0;
      return Math.floor((state / 2 ** 32) * below);
    };
    const alphabet = [...`abn12 "'\\=|-{}\t%,`, 'set ', 'fault ', 'scan ', 'load ', '--limit ', '--clients='];
    for (let round = 0; round < 1500 * VOLUME; round += 1) {
      const line = Array.from({ length: next(12) }, () => alphabet[next(alphabet.length)]).join('');
      const describeLine = JSON.stringify(line);
      expect(() => parseConsoleLine(line), describeLine).not.toThrow();
      expect(() => hintConsoleLine(line, next(line.length + 1)), describeLine).not.toThrow();
    }
  });
});

describe('completion', () => {
  const context = { nodeIds: [1, 2, 3], keys: ['user:1', 'two words'] };
  const complete = (line: string, cursor = line.length) => completeConsoleLine(line, cursor, context);

  it('offers commands for the first word', () => {
    expect(complete('st')).toMatchObject({
      from: 0,
      to: 2,
      candidates: expect.arrayContaining(['status', 'stop']),
    });
    expect(complete('').candidates).toContain('set');
  });
  it('offers nodes and the leader where a node is due', () => {
    expect(complete('pause ').candidates).toEqual(['leader', 'follower', 'n1', 'n2', 'n3']);
    expect(complete('kill l')).toEqual({ from: 5, to: 6, candidates: ['leader'] });
    expect(complete('partition n1 | n').candidates).toEqual(['n1', 'n2', 'n3']);
  });
  it('offers faults, options, topics and known keys', () => {
    expect(complete('fault n1 sync-').candidates).toContain('sync-delay');
    expect(complete('scan --').candidates).toEqual(['--match', '--start', '--end', '--limit']);
    expect(complete('load 5 --').candidates).toEqual(['--clients', '--bytes', '--writes']);
    expect(complete('help ca').candidates).toEqual(['cas', 'campaign']);
    expect(complete('get u').candidates).toEqual(['user:1']);
    expect(complete('get "t').candidates).toEqual(['"two words"']);
  });
  it.each([
    ['heal ', ['--repair', 'links', 'cuts']],
    ['heal links ', []],
    ['kill leader --at ', ['before-replication', 'after-commit']],
    ['kill leader --nth 2 --key u', ['user:1']],
    ['kill leader --nth 2 --', ['--at', '--key', '--prefix']],
    ['set k v --ttl 5s --only-if ', ['absent', 'present']],
    ['at n', ['n1', 'n2', 'n3']],
    ['at n2 ge', ['get', 'getrange']],
    ['at n2 a', ['append']],
    ['by-text alice: at n2 get --stale u', ['user:1']],
    ['alice: a', ['append', 'at']],
    ['alice: ki', []],
    ['alice: wa', []],
  ])('completes "%s" with %j', (line, candidates) => {
    expect(complete(line).candidates).toEqual(candidates);
  });
  it('lists --stale in the help of get', () => {
    expect(helpLines('get')[0]?.text).toBe('get <key> … [--stale]');
  });
  it('replaces the whole word that the cursor is in', () => {
    expect(complete('kill lead now', 7)).toEqual({ from: 5, to: 9, candidates: ['leader'] });
  });
  it.each(['clear', 'CLEAR', 'all'])('describes clear in "help %s"', (topic) => {
    expect(helpLines(topic).map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^clear +Empty the window's console\. No key is deleted\.$/),
    );
  });
  it('offers every command, its options and its topic, and every command is in help', () => {
    const all = helpLines('all').map(({ text }) => text);
    for (const help of COMMAND_HELP) {
      expect(complete(help.name.slice(0, -1)).candidates, help.name).toContain(help.name);
      expect(complete(`help ${help.name.slice(0, -1)}`).candidates, help.name).toContain(help.name);
      expect(
        all.some((line) => line.startsWith(signatureOf(help))),
        help.name,
      ).toBe(true);
      const topic = helpLines(help.name).map(({ text }) => text);
      expect(topic).toEqual([signatureOf(help), help.summary, ...help.examples]);
      for (const alias of help.aliases) expect(findCommand(alias), alias).toBe(help);
    }
    const columns = all.flatMap((line) => /^(.*\S {2,}| {2,})\S/.exec(line)?.[1]?.length ?? []);
    expect(new Set(columns), 'one column, with room beside it in the narrowest window').toEqual(
      new Set([34]),
    );
    expect(complete('member ').candidates).toEqual([
      'list',
      'add',
      'promote',
      'remove',
      'replace',
      '--delete',
    ]);
    expect(complete('member remove n').candidates).toEqual(['n1', 'n2', 'n3']);
    expect(complete('set k v --').candidates).toEqual(Object.keys(SET_OPTIONS).map(flagOf));
    expect(complete('watch --').candidates).toEqual(['--key', '--from']);
  });
  it('tells which argument is due', () => {
    expect(hintConsoleLine('cas k ', 6)).toMatchObject({ command: { name: 'cas' }, active: 1 });
    expect(hintConsoleLine('del a b c', 9)).toMatchObject({ active: 0 });
    expect(hintConsoleLine('expire a 5s b', 13)).toMatchObject({ active: null });
    expect(hintConsoleLine('nonsense ', 9)).toBeNull();
  });
});

it('too many words, and too many keys at once, are refused with the limit', () => {
  const refusal = (words: number) => parseConsoleLine(`del${' a'.repeat(words)}`);
  expect(refusal(1000).ok).toBe(true);
  expect(refusal(1001)).toEqual({ ok: false, message: expect.stringContaining('1000 keys') });
  expect(refusal(500_000)).toEqual({ ok: false, message: expect.stringContaining('25000 words') });
  expect(parseConsoleLine(`txn then ${';'.repeat(1e6)}`)).toMatchObject({
    message: expect.stringContaining('25000 words'),
  });
  expect(parseConsoleLine(`incr n ${'9'.repeat(1e6)}`)).toMatchObject({
    message: expect.stringContaining('64-bit'),
  });
});

it('quotes behind an equals sign are kept as typed, except in the pairs of bulk-set', () => {
  const commandOf = (line: string) => {
    const parsed = parseConsoleLine(line);
    return parsed.ok ? parsed.command : parsed.message;
  };
  expect(commandOf('set k="1" /p?q="a"&b=\'\'')).toMatchObject({
    operations: [{ key: 'k="1"', value: '/p?q="a"&b=\'\'' }],
  });
  expect(commandOf('txn then set bulk-set x="1";bulk-set a="2 3"; set b y="4" ')).toMatchObject({
    request: { success: [{ value: 'x="1"' }, { items: [{ key: 'a', value: '2 3' }] }, { value: 'y="4"' }] },
  });
  expect(commandOf('scan --match="a b"')).toMatchObject({ match: 'a b' });
});

it('a load of nothing is no load', () => {
  expect(parseConsoleLine('load 0')).toEqual({ ok: true, command: { type: 'loadStop' } });
});

it('behind at, quotes mean what they mean without it', () => {
  for (const line of ['bulk-set a="x y=z"', 'scan --match="a*"', 'txn then bulk-set a="q"', 'set k n="b"']) {
    const plain = parseConsoleLine(line);
    expect(parseConsoleLine(`at n2 ${line}`)).toMatchObject({
      command: { command: plain.ok ? plain.command : 'refused' },
    });
  }
});

it('a line end ends an operation of a transaction, unless it is in quotes', () => {
  const text = 'txn if old exists\r\nthen\n delete old\n bulk-set new="5\n6";\n get keep\nelse get old\n';
  expect(parseConsoleLine(text)).toEqual(
    parseConsoleLine('txn if old exists then delete old; bulk-set new="5\\n6"; get keep else get old'),
  );
  expect(parseConsoleLine(text).ok).toBe(true);
});

it.each([
  'delete a # not b',
  'delete a #the b',
  'delete a; set b 1',
  'delete a --ttl 1s',
  'txn then delete a and set b 2',
  'txn if then delete a',
  'bulk-set a=1 --ttl=30s',
  'bulk-set a=1; b=2',
])('%s is refused, and does not touch such keys', (line) => {
  expect(parseConsoleLine(line).ok).toBe(false);
});

it('a line of a transaction that begins with # is left out', () => {
  const commented = "txn\n# Bob's\nif a = 1\nthen delete b\n  # delete c\nset d 1\n# end";
  expect(parsed(commented)).toEqual(parsed('txn if a = 1 then delete b; set d 1'));
});

it("an option's value may stand in quotes", () => {
  expect(parsed('set k v --ttl="30s"')).toEqual(parsed('set k v --ttl 30s'));
});

it.each([
  'delete lock if owner = you',
  'delete a where b',
  'delete a = 1',
  'delete a a=2',
  'delete a only-if b',
  'txn then delete x if a = 2',
])('a condition behind delete is not taken for keys: %s', (line) =>
  expect(refused(line)).toContain('accepts only keys'),
);

it('nothing that is typed stands for its opposite', () => {
  expect(refused('set k v --keep-ttl=false')).toContain('expects no value');
  expect(parsed('txn if a != nil then delete b')).toEqual(parsed('txn if a exists then delete b'));
  expect(refused('txn if a = 1 and\n#b = 2\nthen delete c')).toContain('a condition on each side of "and"');
});
