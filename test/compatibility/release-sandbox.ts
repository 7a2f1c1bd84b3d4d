// Opens a sandbox of the current source or of a release. The pinned links reach the backend only through this file.

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ClusterView } from '../../src/analysis/model/cluster-view.ts';
import { lessonFiles } from '../../src/backend/lessons/lesson-files.ts';
import { createMemoryBackend } from '../../src/backend/memory-backend.ts';
import type { SandboxLink } from '../../src/shared/link-format.ts';

export type CreateBackend = typeof createMemoryBackend;

export interface ReleaseSandbox {
  backend: Awaited<ReturnType<CreateBackend>>;
  /** Executes a console line. Returns the error message, or null if the command succeeded. */
  execute(line: string): Promise<string | null>;
  openLink(link: string): Promise<void>;
  createLink(): Promise<string>;
  view(): Promise<Pick<ClusterView, 'nodes' | 'step'>>;
}

/** Returns the combined exports of source files of a release. */
export async function importRelease<Exports>(checkout: string, ...files: string[]): Promise<Exports> {
  const modules = await Promise.all(files.map((file) => import(pathToFileURL(join(checkout, file)).href)));
  return Object.assign({}, ...modules);
}

/** Loads the backend from the sources of a release, by default with its built-in lessons. */
export async function backendOf(
  checkout: string,
  lessons = join(checkout, 'lessons'),
): Promise<CreateBackend> {
  const release = await importRelease<{ createMemoryBackend: CreateBackend }>(
    checkout,
    'src/backend/memory-backend.ts',
  );
  return (options) => release.createMemoryBackend({ ...options, lessons: lessonFiles(lessons) });
}

/** Calls `use` with a new sandbox, and then closes the sandbox. */
export async function withSandbox<Result>(
  { nodes, kind }: Pick<SandboxLink, 'nodes' | 'kind'>,
  use: (sandbox: ReleaseSandbox) => Promise<Result>,
  createBackend = createMemoryBackend,
): Promise<Result> {
  const backend = await createBackend({
    lessons: lessonFiles('lessons'),
    system: 'test',
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
    nodes,
    sandbox: kind,
  });
  try {
    await backend.started;
    return await use({
      backend,
      execute: async (line) => {
        const reply = await backend.call('console:execute', { line });
        // Earlier releases reject the field `confirmed`.
        const { ok, lines } = reply.warning
          ? await backend.call('console:execute', { line, confirmed: true })
          : reply;
        return ok ? null : lines.map(({ text }) => text).join(' ');
      },
      openLink: (link) => backend.call('sandbox:load', { link }),
      createLink: async () => (await backend.call('link:create', undefined)).replace('sandbox=', ''),
      view: () => backend.call('cluster:view', undefined),
    });
  } finally {
    await backend.close();
  }
}
