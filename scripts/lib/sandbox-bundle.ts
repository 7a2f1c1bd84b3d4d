// Builds the sandbox node from the sources of the production node. See docs/internals/sandbox.md.
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { SANDBOX_PATCHES, type SourcePatch } from '../../engine/sandbox/patches.ts';

/** The patches use the exports of these files as global names. */
const HOOKS = ['sandbox-disk.ts', 'switches.ts', 'violations.ts'];
/** The CommonJS libraries in the bundle require Node.js modules. */
const BANNER = "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);";

/** Returns the patched sources by file. Throws unless each patch matches exactly once. */
export function patchSources(engineDir: string, patches: readonly SourcePatch[]): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { purpose, file, from, to } of patches) {
    const source = sources.get(file) ?? readFileSync(join(engineDir, file), 'utf8').replaceAll('\r\n', '\n');
    const parts = source.split(from);
    if (parts.length !== 2) {
      throw new Error(
        `The sandbox patch "${purpose}" matches engine/${file} ${parts.length - 1} times instead of once. Update engine/sandbox/patches.ts.`,
      );
    }
    sources.set(file, parts.join(to));
  }
  return sources;
}

/** Writes sandbox-node.js, which shares no chunk with the production programs. */
export async function buildSandboxNode(engineDir: string, outDir: string): Promise<void> {
  const sources = patchSources(engineDir, SANDBOX_PATCHES);
  const unused = new Set(sources.keys());
  const patcher: Plugin = {
    name: 'sandbox-patches',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = relative(engineDir, path).replaceAll(sep, '/');
        const contents = sources.get(file);
        unused.delete(file);
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
  await build({
    entryPoints: [join(engineDir, 'node/main.ts')],
    inject: HOOKS.map((file) => join(engineDir, 'sandbox', file)),
    outfile: join(outDir, 'sandbox-node.js'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20.19',
    banner: { js: BANNER },
    minifyWhitespace: true,
    logLevel: 'error',
    plugins: [patcher],
  });
  if (unused.size > 0) {
    throw new Error(
      `The node does not import the patched ${[...unused].join(', ')}. Update engine/sandbox/patches.ts.`,
    );
  }
}
