// What the benchmark reads: replies counted however they are cut.
import { describe, expect, it } from 'vitest';
import {
  JSON_LINES,
  type LoadCodec,
  RESP,
  RESP_REPLICATED,
} from '../../../../src/addons/benchmarks/socket-load.ts';
import { median } from '../../../../src/analysis/model/median.ts';

function countInPieces(codec: LoadCodec, text: string, pieceBytes: number): number {
  const count = codec.replies();
  const bytes = Buffer.from(text, 'latin1');
  let total = 0;
  for (let at = 0; at < bytes.length; at += pieceBytes) total += count(bytes.subarray(at, at + pieceBytes));
  return total;
}

describe('replies are counted', () => {
  const resp = '+OK\r\n$5\r\na\r\nb\n\r\n$-1\r\n:12\r\n$0\r\n\r\n';
  const lines = '{"status":"ok","index":1}\n{"status":"ok","value":"a status: error"}\n';

  it('whole, and cut at every place', () => {
    for (let piece = 1; piece <= resp.length; piece++) expect(countInPieces(RESP, resp, piece)).toBe(5);
    for (let piece = 1; piece <= lines.length; piece++)
      expect(countInPieces(JSON_LINES, lines, piece)).toBe(2);
  });

  it('writes that must reach a replica, when WAIT is answered', () => {
    const count = RESP_REPLICATED.replies();
    expect(count(Buffer.from('+OK\r\n+OK\r\n$1\r\nv\r\n'))).toBe(1);
    expect(count(Buffer.from(':2\r\n+OK\r\n'))).toBe(2);
    expect(count(Buffer.from(':1\r\n'))).toBe(1);
    expect(() => count(Buffer.from(':0\r\n'))).toThrow('no replica');
  });

  it('a refusal ends the load, with its words', () => {
    expect(() => RESP.replies()(Buffer.from('+OK\r\n-CLUSTERDOWN no leader\r\n'))).toThrow('CLUSTERDOWN');
    const refusal = '{"status":"error","code":"NO_SPACE","message":"the disk is full"}\n';
    for (let piece = 1; piece <= refusal.length; piece++)
      expect(() => countInPieces(JSON_LINES, refusal, piece)).toThrow('rejected');
  });
});

it('the median of an even number of figures lies between the two in the middle', () => {
  expect(median([4, 1, 9])).toBe(4);
  expect(median([4, 1, 9, 6])).toBe(5);
});
