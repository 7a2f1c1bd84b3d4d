// The output of `recording check` for recordings with and without `answer` lines.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { addTape } from '../../../../src/cli/recordings/tape-command.ts';
import { Script } from '../../checkers/message-script.ts';

async function check(script: Script, ...options: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-check-'));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  let output = '';
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    output += text;
    return true;
  });
  try {
    const [file, program] = [join(directory, 'test.tape.jsonl'), new Command()];
    writeFileSync(file, script.text());
    addTape(program);
    await program.parseAsync(['recording', 'check', file, ...options], { from: 'user' });
    return output;
  } finally {
    write.mockRestore();
    process.exitCode = 0;
    rmSync(directory, { recursive: true });
  }
}

function unsavedVote(voter = 'B') {
  const script = new Script();
  const call = script.ask('A', voter, 1);
  return script.arrive(call).save(voter, 1, null).answer(call).reply(call);
}

test('prints the rule in words, the node, the section and the witnesses', async () => {
  expect(await check(unsavedVote())).toContain(`violation

voteNotSaved: A node granted a vote that it had not saved (Figure 2)
  B, at 0.004 s
  B granted its vote to A in term 1 before it had saved that vote.
  Its last save, at 0.003 s, holds term 1 and no vote.
  After a crash, B could vote again in term 1.
  line 2  0.001 s  A sends RequestVote 1 to B: term 1, lastLogIndex 0, lastLogTerm 0
  line 4  0.003 s  B saves: term 1, vote null, last 0
  line 5  0.004 s  B answers 1: term 1, voteGranted true
`);
  expect(JSON.parse(await check(unsavedVote(), '--json'))).toMatchObject({
    rule: 'voteNotSaved',
    section: 'Figure 2',
    node: 'B',
    at: 4,
    witnesses: [2, 4, 5],
    exitCode: 1,
  });
  expect(await check(unsavedVote('B\u001b[2J'))).not.toContain('\u001b');
});

test('prints hints without failing', async () => {
  const script = new Script().elect('A', 'B', 1).add({ n: 'B', last: 1, commit: 3, inferred: true });
  expect(await check(script)).toMatch(/^ok\n\nhints .*\n\ninferredStateConflict: /);
  expect(JSON.parse(await check(script, '--json'))).toMatchObject({ hints: [{ node: 'B' }], exitCode: 0 });
});

test('a recording without answers has only the fields that it always had', async () => {
  const script = new Script().add({ n: 'A', term: 1, role: 'leader' }, { n: 'B', term: 1, role: 'leader' });
  const fields = Object.keys(JSON.parse(await check(script, '--json')));
  expect(fields.join()).toBe('verdict,notSeen,operations,dropped,rule,witnesses,message,exitCode');
  expect(await check(script)).toContain(
    'oneLeaderATerm: A and B are both leaders in term 1\n  line 2  {"t":1,',
  );
});
