// Builds a program as one CommonJS file, because Node.js 20 has no code cache for ES modules. See engine/node/disk/code-cache.ts.
import { build } from 'vite';

/** Output options that omit comments. V8 stores a source that is all ASCII with one byte per character, without decoding it. */
export const FAST_PARSING_OUTPUT = {
  minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
  comments: { legal: true, annotation: false, jsdoc: false },
};

/** Runs CommonJS code as an ES module. An `import` of a Node.js module would also load all that its getters defer. */
const COMMONJS_SCOPE = 'const require = process.getBuiltinModule, __dirname = import.meta.dirname;';

/**
 * Loads the Node.js modules for HTTP and TLS together with their importer. Otherwise, the bundle requires them at its start.
 * @returns {import('vite').Plugin}
 */
function lazyBuiltins() {
  const prefix = '\0builtin:';
  return {
    name: 'quorumlab:lazy-builtins',
    enforce: 'pre',
    resolveId: { filter: { id: /^node:(https?|tls)$/ }, handler: (id) => prefix + id },
    load: {
      filter: { id: /builtin:node:/ },
      handler: (id) => `module.exports = process.getBuiltinModule('${id.slice(prefix.length)}');`,
    },
  };
}

/**
 * Returns a plugin that adds the bundle and its source map to the output of a build.
 * @param {string} entry the program's source file
 * @param {string} fileName ends in `.cjs`, or in `.js` for a program that exports nothing
 * @param {Set<string>} sources receives the paths of the bundled files
 * @param {import('vite').Rolldown.InputOptions['transform']} [transform]
 * @returns {import('vite').Plugin}
 */
export function programBundle(entry, fileName, sources, transform = {}) {
  return {
    name: `quorumlab:${fileName}`,
    async buildStart() {
      const result = await build({
        configFile: false,
        logLevel: 'error',
        publicDir: false,
        plugins: [lazyBuiltins()],
        ssr: { noExternal: true },
        build: {
          ssr: entry,
          target: 'node20.19',
          outDir: this.environment.config.build.outDir,
          write: false,
          sourcemap: 'hidden',
          rolldownOptions: {
            external: ['electron', 'bufferutil', 'utf-8-validate'],
            transform,
            // A module that is imported dynamically is still evaluated only on demand.
            output: {
              format: 'cjs',
              entryFileNames: fileName,
              codeSplitting: false,
              dynamicImportInCjs: false,
              strict: true,
              postBanner: fileName.endsWith('.js') ? COMMONJS_SCOPE : '',
              ...FAST_PARSING_OUTPUT,
            },
          },
        },
      });
      for (const file of /** @type {import('vite').Rolldown.RolldownOutput} */ (result).output) {
        const source = file.type === 'chunk' ? file.code : file.source;
        this.emitFile({ type: 'asset', fileName: file.fileName, source });
        if (file.type !== 'chunk') continue;
        for (const id of file.moduleIds) sources.add(id);
        // For `npm run dev`.
        for (const id of file.moduleIds) if (!id.startsWith('\0')) this.addWatchFile(id);
      }
    },
  };
}
