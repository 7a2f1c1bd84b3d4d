// The drawing of a tape's messages as a file.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { writeSvg } from '../../../../src/cli/recordings/tape-svg.ts';
import { trimTape } from '../../../../src/playback/trim-recording.ts';

const TAPE = `{"tape":1,"nodes":["1","2"],"startedAt":1000}
{"t":0,"n":"1","role":"leader","term":3}
{"t":7200010,"n":"1","send":1,"to":"2","type":"RequestVote","body":{"term":4}}
{"t":7200030,"n":"2","recv":1}
`;

let folder: string;

beforeEach(async () => {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  folder = await mkdtemp(join(tmpdir(), 'quorumlab-svg-'));
  await mkdir(join(folder, 'assets'));
  await writeFile(join(folder, 'assets', 'a.css'), '');
});

afterEach(() => rm(folder, { recursive: true }));

async function drawn(text: string, edges: { from: number; to: number }): Promise<string> {
  const [file, output] = [join(folder, 'a.tape.jsonl'), join(folder, 'a.svg')];
  await writeFile(file, text);
  await writeSvg({ file, rendererDir: folder, ...edges, output });
  return await readFile(output, 'utf8');
}

test('a saved part of a recording is drawn from its own beginning on', async () => {
  const saved = trimTape(TAPE, { from: 7_201_000, to: 7_201_100 });
  expect(await drawn(saved, { from: 0, to: 50 })).toContain('RequestVote, term 4');
});

test('of a long tape, the members and messages of the part that is asked for are drawn', async () => {
  const later = `${TAPE}{"t":7200100,"n":"1","send":2,"to":"2","type":"Gossip"}
{"t":7200100,"n":"9","role":"follower","term":4}
`;
  const svg = await drawn(later, { from: 7_200_000, to: 7_200_050 });
  expect(svg).toContain('RequestVote, term 4');
  expect(svg).not.toContain('Gossip');
  expect(svg).toContain('>n2<');
  expect(svg).not.toContain('>n9<');
});

test('a member that leaves in the part is drawn, one that has left before is not', async () => {
  const left = `${TAPE}{"t":7200040,"nodeGone":{"nodeId":2}}\n{"t":7200090,"n":"1","commit":1}\n`;
  expect(await drawn(left, { from: 7_200_000, to: 7_200_050 })).toContain('>n2<');
  expect(await drawn(left, { from: 7_200_045, to: 7_200_050 })).not.toContain('>n2<');
});

test('moments outside a saved part are refused with its length and its beginning', async () => {
  const saved = trimTape(TAPE, { from: 7_201_000, to: 7_201_100 });
  await expect(drawn(saved, { from: 7_200_000, to: 7_200_050 })).rejects.toThrow(
    'the recording lasts 30 ms, starting at the line with "t": 7200000',
  );
});

test('the range counts from the first line if "t" is a Unix time', async () => {
  const wallClock = TAPE.replace('"t":0', '"t":1700000000000').replaceAll('"t":72000', '"t":17000000000');
  expect(await drawn(wallClock, { from: 0, to: 50 })).toContain('RequestVote, term 4');
});

test.each(['{"type":"leaderElected","votes":5}', '{"type":"roleChanged"}', '{"type":"messages"}'])(
  'the damaged event %s is reported with its line',
  async (event) => {
    const damaged = `{"tape":1}\n{"sequence":1,"n":"1","event":${event}}\n`;
    await expect(drawn(damaged, { from: 0 })).rejects.toThrow(
      'line 2: this line or an earlier one is damaged',
    );
  },
);

test('invalid contents of a reserved field are an input error', async () => {
  const damaged = `${TAPE}{"t":7200040,"operations":{"operations":[null]}}\n`;
  await expect(drawn(damaged, { from: 7_200_000, to: 7_200_050 })).rejects.toThrow('has invalid contents');
});
