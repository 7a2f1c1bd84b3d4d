import { expect, test, vi } from 'vitest';
import { readLessonFile } from '../../../../src/renderer/actions/lesson-file.ts';

test('returns the text and shows its warnings', async () => {
  const notify = vi.fn();
  const text = 'title: T\nsteps:\n  - say: Node #2\n';
  expect(await readLessonFile(new File([text], 'a.yaml'), notify)).toBe(text);
  expect(notify.mock.calls).toEqual([['Warning in a.yaml', expect.stringContaining('line 3: "#2"')]]);
});

test('rejects a file with an invalid byte', async () => {
  const notify = vi.fn();
  expect(
    await readLessonFile(new File(['title: T\n', Uint8Array.of(0xfc, 10)], 'a.yaml'), notify),
  ).toBeNull();
  expect(notify.mock.calls).toEqual([['Could not read a.yaml', expect.stringContaining('Save it as UTF-8')]]);
});
