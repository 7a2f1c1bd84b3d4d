// The pinned link `link-corrupt-last-entry` has the same moves in a legacy sandbox, where they lose the write.
import { expect, it } from 'vitest';
import { withSandbox } from '../../compatibility/release-sandbox.ts';

it('[W8] [E11] a node whose last entry is corrupt does not campaign, so an acknowledged write survives', async () => {
  await withSandbox({ nodes: 3, kind: 'paper' }, async (sandbox) => {
    const run = async (lines) => {
      for (const line of lines.split(', ')) expect(await sandbox.execute(line), line).toBeNull();
    };
    await run(
      'timeout n1, settle, kill n3, set x 1, deliver n1 n2, deliver n2 n1, kill n2, kill n1, drop all',
    );
    await run('corrupt n2 1, restart n2, restart n3');
    await sandbox.execute('timeout n2');
    await run('timeout n3, settle');
    const { nodes } = await sandbox.view();
    expect(nodes[1].status.raft).toMatchObject({
      role: 'follower',
      votedFor: 0,
      refetching: { from: 1, to: 1 },
    });
    expect(nodes[2].status.raft.role).toBe('candidate');

    await run('restart n1, timeout n1, settle, timeout n1, settle, timeout n1, settle');
    const { step } = await sandbox.view();
    for (const { entries } of step.logs) expect(entries[0]).toMatchObject({ index: 1, term: 1 });
    expect(step.violations).toEqual([]);
  });
});
