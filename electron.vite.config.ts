// Builds everything into out/: the main process with its sibling programs (engine node, tests' clusters,
// command line), the sandboxed preload, and the window. All libraries are bundled: out/ runs without node_modules.
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import tailwindcss from '@tailwindcss/vite';
import react from '@vitejs/plugin-react';
import { defineConfig, type UserConfig } from 'electron-vite';
import { build } from 'esbuild';
import type { Plugin } from 'vite';
import { bundleLibrary, testClusterTransform } from './scripts/lib/library-build.mjs';
import { LICENSES_FILE, licenseText, styleSheetImports } from './scripts/lib/licenses.mjs';
import { FAST_PARSING_OUTPUT, programBundle } from './scripts/lib/program-bundle.mjs';

const root = import.meta.dirname;

/** Fixed names, because these programs are started by path. */
const MAIN_ENTRIES = {
  index: resolve(root, 'src/main/index.ts'),
  'engine-etcd': resolve(root, 'src/addons/etcd/node/main.ts'),
  cli: resolve(root, 'src/cli/main.ts'),
  'needs-cli': resolve(root, 'src/main/needs-cli.ts'),
  search: resolve(root, 'src/backend/what-if/thread-entry.ts'),
};

/** The command line is started as a program of its own. */
function executableCli(): Plugin {
  return {
    name: 'quorumlab:executable-cli',
    writeBundle(options, bundle) {
      if (options.dir && 'cli.js' in bundle) chmodSync(join(options.dir, 'cli.js'), 0o755);
    },
  };
}

/** The client and the test cluster have their own bundles, which use real timers even if a test fakes them. */
function library(sources: Set<string>): Plugin {
  return {
    name: 'quorumlab:library',
    async writeBundle({ dir = '' }) {
      for (const path of await bundleLibrary(dir)) sources.add(path);
    },
  };
}

/** Writes the licenses of the build's own modules and of `sources`, which the preceding plugins fill. */
function licenses(sources = new Set<string>()): Plugin {
  return {
    name: 'quorumlab:licenses',
    writeBundle({ dir = '' }, bundle) {
      const modules = Object.values(bundle).flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
      writeFileSync(join(dir, LICENSES_FILE), licenseText([...modules, ...sources]));
    },
  };
}

/** A saved page cannot load chunks, so it inlines a copy of the window's script that contains them. */
function pageScript(): Plugin {
  return {
    name: 'quorumlab:page-script',
    async writeBundle({ dir = '' }, bundle) {
      const entries = Object.values(bundle).filter((file) => file.type === 'chunk' && file.isEntry);
      await build({
        entryPoints: entries.map(({ fileName }) => join(dir, fileName)),
        outfile: join(dir, 'page.js'),
        // The playground and saved recordings are single files, so their script carries the licenses.
        banner: { js: `/*!\n${readFileSync(join(dir, LICENSES_FILE), 'utf8').replaceAll('*/', '* /')}*/` },
        bundle: true,
        format: 'esm',
        minify: true,
        logLevel: 'error',
      });
    },
  };
}

/** Writes the parts of the playground that the window lacks: the worker's script, and the recordings as text. */
function playgroundParts(sources: Set<string>): Plugin {
  return {
    name: 'quorumlab:playground-parts',
    async writeBundle({ dir = '' }) {
      const { outputFiles, metafile } = await build({
        entryPoints: [resolve(root, 'src/worker/main.ts')],
        write: false,
        metafile: true,
        bundle: true,
        format: 'iife',
        banner: { js: '"use strict";' },
        minify: true,
        logLevel: 'error',
      });
      for (const path of Object.keys(metafile.inputs)) sources.add(path);
      const source = resolve(root, 'src/renderer/public/recordings');
      const recordings = Object.fromEntries(
        readdirSync(source).map((file) => [file, readFileSync(join(source, file), 'base64')]),
      );
      writeFileSync(
        join(dir, 'playground.json'),
        JSON.stringify({ worker: outputFiles[0]?.text, recordings }),
      );
    },
  };
}

// The bundled files that are outside Vite's module graph.
const mainSources = new Set<string>();
const rendererSources = new Set(styleSheetImports(resolve(root, 'src/renderer')));

const main: UserConfig['main'] = {
  plugins: [
    executableCli(),
    library(mainSources),
    programBundle(resolve(root, 'src/main/app.ts'), 'app.cjs', mainSources),
    programBundle(resolve(root, 'engine/node/entry.ts'), 'engine-node.js', mainSources),
    programBundle(resolve(root, 'engine/node/main.ts'), 'engine-node.cjs', mainSources),
    programBundle(resolve(root, 'src/cli/client-main.ts'), 'cli-client.cjs', mainSources),
    programBundle(
      resolve(root, 'src/testing/testing.ts'),
      'test-cluster.cjs',
      mainSources,
      await testClusterTransform(),
    ),
    licenses(mainSources),
  ],
  build: {
    // The oldest host: Node.js 20.19 runs the browser host.
    target: 'node20.19',
    externalizeDeps: false,
    outDir: resolve(root, 'out/main'),
    // For profiles: nothing in the bundles points at them.
    sourcemap: 'hidden',
    rolldownOptions: {
      input: MAIN_ENTRIES,
      // The optional native helpers of ws: absent here, and ws does without.
      external: ['bufferutil', 'utf-8-validate'],
      output: {
        ...FAST_PARSING_OUTPUT,
        format: 'es',
        entryFileNames: '[name].js',
        // Chunks are beside the entries, so that `import.meta.dirname` is the same in every module.
        chunkFileNames: 'chunk-[name]-[hash].js',
        banner: (chunk) => (chunk.isEntry && chunk.name === 'cli' ? '#!/usr/bin/env node' : ''),
      },
    },
  },
};

const preload: UserConfig['preload'] = {
  plugins: [licenses()],
  build: {
    target: 'node20.19',
    externalizeDeps: false,
    outDir: resolve(root, 'out/preload'),
    rolldownOptions: {
      input: { index: resolve(root, 'src/preload/index.ts') },
      // A sandboxed preload must be one CommonJS file.
      output: { format: 'cjs', entryFileNames: '[name].cjs' },
    },
  },
};

const renderer: UserConfig['renderer'] = {
  root: resolve(root, 'src/renderer'),
  plugins: [
    react(),
    tailwindcss(),
    playgroundParts(rendererSources),
    licenses(rendererSources),
    pageScript(),
  ],
  server: { host: '127.0.0.1' },
  build: {
    target: 'chrome130',
    outDir: resolve(root, 'out/renderer'),
    emptyOutDir: true,
    minify: true,
    // The preloader would look for the chunks in a saved page.
    modulePreload: false,
    // A saved page cannot load the separate style sheet of a deferred chunk.
    cssCodeSplit: false,
    // A saved page inlines the style sheet, so the fonts must be inside it.
    assetsInlineLimit: (file) => file.endsWith('.woff2'),
    chunkSizeWarningLimit: 2000,
    rolldownOptions: { input: { index: resolve(root, 'src/renderer/index.html') } },
  },
};

export default defineConfig({ main, preload, renderer });
