// Builds `quorumlab` and `quorumlab/testing`, each as an ES module and as CommonJS.
import { writeFile } from 'node:fs/promises';
import { inProject, projectRoot } from './paths.mjs';

const ENTRIES = { client: 'engine/client/public', testing: 'src/cluster/testing/testing' };

/** @type {Record<string, import('esbuild').BuildOptions>} */
const FORMATS = {
  '.js': { format: 'esm' },
  '.cjs': {
    format: 'cjs',
    define: { 'import.meta.url': 'bundleUrl' },
    banner: { js: '"use strict";\nconst bundleUrl = require("node:url").pathToFileURL(__filename).href;' },
  },
};

/**
 * Makes the test cluster import the client's bundle instead of containing a copy.
 * @param {string} extension
 * @returns {import('esbuild').Plugin}
 */
function sharedClient(extension) {
  return {
    name: 'shared-client',
    setup(build) {
      build.onResolve({ filter: /\/client\/client\.ts$/ }, () => ({
        path: `./client${extension}`,
        external: true,
      }));
    },
  };
}

/** Writes the bundles next to the node executable, and returns the paths of their sources. @param {string} outdir */
export async function bundleLibrary(outdir) {
  // This module also loads before the dependencies are installed.
  const { build } = await import('esbuild');
  const bundles = Object.entries(FORMATS).map(([extension, format]) =>
    build({
      ...format,
      absWorkingDir: projectRoot,
      entryPoints: Object.entries(ENTRIES).map(([out, path]) => ({ in: `${path}.ts`, out })),
      outdir,
      outExtension: { '.js': extension },
      bundle: true,
      metafile: true,
      platform: 'node',
      target: 'node20.19',
      inject: ['engine/client/real-timers.ts'],
      plugins: [sharedClient(extension)],
      logLevel: 'error',
    }),
  );
  return (await Promise.all(bundles)).flatMap(({ metafile }) => Object.keys(metafile.inputs));
}

/** Marks the declarations in out/client as CommonJS, and adds ES module declarations that export the same types. */
export async function writeDeclarationEntries() {
  await writeFile(inProject('out', 'client', 'package.json'), '{ "type": "commonjs" }\n');
  for (const [name, path] of Object.entries(ENTRIES)) {
    await writeFile(inProject('out', 'client', `${name}.d.mts`), `export * from './${path}.js';\n`);
  }
}
