// Runs a complete lesson in a sandbox of its own, as the grader does.
import { VERSION } from '../../../engine/protocol/control/version.ts';
import type { PanelHost } from '../../backend/cluster-backend.ts';
import { createMemoryBackend } from '../../backend/memory-backend.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';

/** Resolves to undefined for a lesson without goals. */
export async function inGradingSandbox<Result>(
  { nodes, sandbox, steps }: Lesson,
  use: (host: PanelHost) => Promise<Result>,
): Promise<Result | undefined> {
  if (!sandbox || !steps.some(({ challenge }) => challenge)) return undefined;
  const host = await createMemoryBackend({
    nodes,
    sandbox,
    lessons: { names: async () => [], read: async () => '' },
    system: process.platform,
    host: 'browser',
    version: VERSION,
    runtime: `Node.js ${process.versions.node}`,
  });
  return host.started.then(() => use(host)).finally(() => host.close());
}

/** Adds `history` to the steps that reset the sandbox. It hints at a solution, so it is added only if it is needed. */
export async function withHistory(lesson: Lesson): Promise<Lesson> {
  if (!/\$(former|newest)/.test(JSON.stringify(lesson.steps))) return lesson;
  const steps = lesson.steps.map((step) => ({ ...step }));
  await inGradingSandbox(lesson, (host) =>
    host.rehearse(lesson, (event) => {
      const step = steps[event.step - 1];
      if (step && event.type === 'done' && event.history) step.history ??= event.history;
    }),
  );
  return { ...lesson, steps };
}
