import { expect, test } from 'vitest';
import { dataDirFlag } from '../../../src/backend/app-paths.ts';
import { runHere } from '../../integration/cluster/run-here.ts';

test.each(['panel', 'cluster', 'serve'])('%s rejects an empty --data-dir', async (command) => {
  expect(await runHere([command, '--data-dir', ''])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Expected a directory path'),
  });
});

test.each([[['--data-dir', '']], [['--data-dir=', 'week.lesson.yaml']]])('the app rejects %j', (args) => {
  expect(() => dataDirFlag(args)).toThrow('requires a directory path');
});
