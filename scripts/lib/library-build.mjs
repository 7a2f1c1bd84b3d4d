// Builds `quorumlab`, `quorumlab/testing` and `quorumlab/playwright`, each as an ES module and as CommonJS. Both
// forms of `quorumlab/testing` only load test-cluster.cjs, because a code cache needs a CommonJS bundle.
import { readFile, writeFile } from 'node:fs/promises';
import { inProject, projectRoot } from './paths.mjs';

const ENTRIES = {
  client: 'engine/client/public',
  testing: 'src/testing/testing',
  playwright: 'src/testing/playwright/playwright',
};

/** @type {Record<string, import('esbuild').BuildOptions>} */
const FORMATS = {
  '.js': {
    format: 'esm',
    // The bundled CommonJS packages require Node.js modules.
    banner: { js: 'const require = process.getBuiltinModule;' },
  },
  '.cjs': {
    format: 'cjs',
    define: { 'import.meta.url': 'bundleUrl' },
    banner: { js: '"use strict";\nconst bundleUrl = require("node:url").pathToFileURL(__filename).href;' },
  },
};

const REAL_TIMERS = inProject('engine/client/real-timers.ts');

/** Rolldown's `transform` option for test-cluster.cjs. */
export async function testClusterTransform() {
  const { build } = await import('esbuild');
  const { metafile } = await build({
    entryPoints: [REAL_TIMERS],
    format: 'esm',
    write: false,
    metafile: true,
  });
  const names = Object.values(metafile.outputs).flatMap(({ exports }) => exports);
  return {
    inject: Object.fromEntries(
      names.map((name) => [name, /** @type {[string, string]} */ ([REAL_TIMERS, name])]),
    ),
    // Makes ws use its JavaScript code instead of its optional native packages.
    define: { 'process.env.WS_NO_BUFFER_UTIL': 'true', 'process.env.WS_NO_UTF_8_VALIDATE': 'true' },
  };
}

/**
 * Makes each bundle import those below it instead of containing a copy.
 * @param {string} extension
 * @returns {import('esbuild').Plugin}
 */
function sharedBundles(extension) {
  return {
    name: 'shared-bundles',
    setup(build) {
      build.onResolve({ filter: /\/client\/client\.ts$/ }, () => ({
        path: `./client${extension}`,
        external: true,
      }));
      build.onResolve({ filter: /^\.\.\/testing\.ts$/ }, () => ({
        path: `./testing${extension}`,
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
      entryPoints: Object.entries({ ...ENTRIES, testing: 'src/testing/entry' }).map(([out, path]) => ({
        in: `${path}.ts`,
        out,
      })),
      outdir,
      outExtension: { '.js': extension },
      bundle: true,
      metafile: true,
      platform: 'node',
      target: 'node20.19',
      inject: [REAL_TIMERS],
      external: ['@playwright/test'],
      plugins: [sharedBundles(extension)],
      logLevel: 'error',
    }),
  );
  return (await Promise.all(bundles)).flatMap(({ metafile }) => Object.keys(metafile.inputs));
}

/** Marks the declarations in out/client as CommonJS, and adds ES module declarations that export the same types. */
export async function writeDeclarationEntries() {
  const { default: ts } = await import('typescript');
  // These are not in tsconfig.library.json, because the compiler would also declare the backend that they import.
  for (const path of [ENTRIES.testing, ENTRIES.playwright]) {
    const { outputText } = ts.transpileDeclaration(await readFile(inProject(`${path}.ts`), 'utf8'), {});
    await writeFile(inProject('out', 'client', `${path}.d.ts`), outputText);
  }
  await writeFile(inProject('out', 'client', 'package.json'), '{ "type": "commonjs" }\n');
  for (const [name, path] of Object.entries(ENTRIES)) {
    await writeFile(inProject('out', 'client', `${name}.d.mts`), `export * from './${path}.js';\n`);
  }
}
