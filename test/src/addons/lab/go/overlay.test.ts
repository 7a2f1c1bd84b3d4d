import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { GoPackage } from '../../../../../src/addons/lab/go/anchors.ts';
import { findHarness } from '../../../../../src/addons/lab/go/harness.ts';
import { overlayFiles } from '../../../../../src/addons/lab/go/overlay.ts';
import { hookTester } from '../../../../../src/addons/lab/go/tester-hooks.ts';
import { goFlags, isOlder } from '../../../../../src/addons/lab/go/toolchain.ts';

const FIXTURE = join(import.meta.dirname, '../../../../integration/cluster/lab-go-fixture');

function edited(source: string, edit: (go: GoPackage) => void) {
  const go = new GoPackage('labrpc', new Map([['a.go', source]]));
  edit(go);
  return go.changes[0]?.[1];
}

function temporaryDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-overlay-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe('anchors', () => {
  it('renames only the declaration on the given receiver', () => {
    const others = [
      'func (s *Server) dispatch(r req) {}',
      '// func (s *Service) dispatch(',
      'var url = "http://x/*"',
      '/*\r\nfunc (s *Service) dispatch(old int) {}\r\n*/',
      'var text = `\r\nfunc (s *Service) dispatch(\r\n`',
    ].join('\r\n');
    expect(
      edited(`${others}\r\nfunc (dispatch *Service) dispatch() {}`, (go) => go.rename('Service', 'dispatch')),
    ).toBe(`${others}\r\nfunc (dispatch *Service) quorumlabDispatch() {}`);
  });

  it('names an anchor that is missing or ambiguous', () => {
    const rename = (go: GoPackage) => go.rename(null, 'MakeNetwork');
    expect(() => edited('func MakeNetwork2() {}', rename)).toThrow('func MakeNetwork is missing. Restore');
    expect(() => edited('func MakeNetwork() {}\nfunc MakeNetwork() {}', rename)).toThrow('declared 2 times');
    expect(() =>
      edited('type End struct {\n\tname int\n}\nvar endname int', (go) => go.requireField('End', 'endname')),
    ).toThrow('End has no field endname');
  });

  it('hooks the saving methods that lock, and not a helper that runs under the lock', () => {
    const source = [
      'func (p *Persister) SaveState(s []byte, x interface{}) {\n\tp.mu.Lock()\n}',
      'func (p *Persister) SaveHelper(s []byte) {\n\tp.state = s\n}',
      'func (q *Persister) Save(\n\ta, b []byte,\n) {\n\tq.mu.Lock()\n}',
    ].join('\n');
    expect(edited(source, (go) => go.deferInMethods('Persister', 'Save', 'hook'))).toBe(
      source.replace('interface{}) {', '$& defer p.hook();').replace('\n) {', '$& defer q.hook();'),
    );
  });
});

describe('tester hooks', () => {
  const SOURCE = `package raft // The Raft.
func Make(peers []*labrpc.ClientEnd, me int, // The index in peers.
	persister *Persister, ch chan<- raftapi.ApplyMsg) raftapi.Raft {
}
func (r *Raft) Start(c interface{}) (int, int, bool) {
}
func (ts *Test) checkOneLeader() int {
}
func (ts *Test) one(cmd any, expectedServers int, retry bool) int {
}
func (ts *Test) wait(index int, n int, startTerm int) any {
}
func (rs *rfsrv) applier(applyCh chan raftapi.ApplyMsg) {
	for m := range applyCh {
	}
}`;
  const hooked = (source: string) => edited(source, (go) => hookTester(go, 'course/labrpc')) ?? '';

  it('adds its calls to existing lines', () => {
    const lines = hooked(SOURCE).split('\n');
    expect(lines).toHaveLength(SOURCE.split('\n').length);
    expect(lines[0]).toBe('package raft; import quorumlabrpc "course/labrpc" // The Raft.');
    expect(lines[2]).toContain(String.raw`QuorumlabMake(peers, ch, "[\"starts\",\"waits\"]");`);
    expect(lines[4]).toContain('QuorumlabStart(r, c, &quorumlabIndex, &quorumlabTerm, &quorumlabIsLeader);');
    expect(lines[10]).toContain('QuorumlabWait(ts, "commit", "index", index, "servers", n)();');
    expect(lines[13]).toContain('range applyCh { quorumlabrpc.QuorumlabApply(applyCh, m);');
  });

  it("uses the program's names for the results of Start", () => {
    const source = SOURCE.replace('(int, int, bool)', '(at, term int, ok bool)');
    expect(hooked(source)).toContain('QuorumlabStart(r, c, &at, &term, &ok);');
  });

  it.for([
    ['(int, int, bool)', '(_ int, _ int, ok bool)', 'starts'],
    ['one(cmd any,', 'one(ctx Context, cmd any,', 'waits'],
    ['for m := range applyCh {', 'for { m := <-applyCh', 'QuorumlabListen'],
    ['\tfor m :=', 'next:\n\tfor m :=', 'QuorumlabListen'],
  ])('omits only the evidence of a changed line: %s to %s', ([original = '', changed = '', omitted]) => {
    const source = hooked(SOURCE.replace(original, changed));
    const missing = ['starts', 'waits', 'QuorumlabListen'].filter((text) => !source.includes(text));
    expect(missing).toEqual([omitted]);
  });
});

describe('overlay', () => {
  it('keeps the line numbers and uses the import path of the module', () => {
    const files = overlayFiles(findHarness(join(FIXTURE, 'raft')));
    const replaced = files.filter(([path]) => !path.includes('quorumlab-', FIXTURE.length));
    expect(replaced.map(([path]) => relative(FIXTURE, path))).toEqual([
      join('labrpc', 'labrpc.go'),
      join('labgob', 'labgob.go'),
      join('raft', 'config.go'),
      join('raft', 'persister.go'),
      join('raft', 'raft.go'),
      join('raft', 'ticker.go'),
    ]);
    for (const [path, source] of replaced)
      expect(source.split('\n')).toHaveLength(readFileSync(path, 'utf8').split('\n').length);
    expect(new Map(files).get(join(FIXTURE, 'raft', 'quorumlab-persister.go'))).toContain(
      'package raft\n\nimport quorumlabgob "raftlab/labgob"',
    );
  });

  it('finds a harness in src below go.mod, and skips an unrelated persister.go', () => {
    const root = temporaryDirectory();
    cpSync(FIXTURE, join(root, 'src'), { recursive: true });
    rmSync(join(root, 'src', 'go.mod'));
    writeFileSync(join(root, 'go.mod'), 'module x\n\ngo 1.22\n');
    mkdirSync(join(root, 'src', 'notes'));
    writeFileSync(join(root, 'src', 'notes', 'persister.go'), 'package notes\n');
    const harness = findHarness(root);
    expect(harness).toMatchObject({ labrpc: join(root, 'src', 'labrpc'), goVersion: '1.22' });
    expect(overlayFiles(harness).filter(([path]) => path.includes('notes'))).toEqual([]);
  });

  it('explains a directory that is not a lab', () => {
    const root = temporaryDirectory();
    expect(() => findHarness(root)).toThrow(/no go\.mod.*go mod init/);
    writeFileSync(join(root, 'go.mod'), 'module x\n');
    expect(() => findHarness(root)).toThrow(/no labrpc directory.*--workload/);
  });

  it("keeps the user's GOFLAGS and lets them override the count", () => {
    expect(goFlags({ version: '1.19', flags: '-count=3 -mod=mod' }, '/o.json')).toMatch(
      /^-count=1 -count=3 -mod=mod .*-overlay=\/o\.json$/,
    );
    expect([isOlder('1.9.7', '1.16'), isOlder('1.16.0', '1.16')]).toEqual([true, false]);
  });
});
