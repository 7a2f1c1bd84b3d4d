import { expect, test } from 'vitest';
import { TapeWriter } from '../../../../src/analysis/recording/writer.ts';
import { initialView } from '../../../../src/analysis/reducer/reduce.ts';

function recorded(rules: object | null): string[] {
  const step = {
    rules,
    finished: [{ number: 1, line: 'get salary', ok: true, text: '"private"' }],
    requests: [{ number: 1, nodeId: 1, line: 'get salary', result: { kind: 'ok', text: '"private"' } }],
  };
  const writer = new TapeWriter(0);
  const view = { ...initialView({ clusterId: 'c', at: 0, processes: [] }), step };
  return [writer.line({ type: 'step', step }, 0), writer.frame(view)].map((line) => JSON.stringify(line));
}

test('a recording of real nodes has the request of a read, but not its value', () => {
  for (const line of recorded(null)) {
    expect(line).toContain('get salary');
    expect(line).not.toContain('private');
  }
});

test('a recording of a sandbox keeps the replies', () => {
  for (const line of recorded({})) expect(line).toContain('private');
});
