// Collects the licenses of a build. Vite's `build.license` omits style sheets, fonts, nested builds and NOTICE files.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { projectRoot } from './paths.mjs';

export const LICENSES_FILE = 'LICENSES.txt';

/** Returns the paths that the style sheets in a directory import from packages. @param {string} directory */
export function styleSheetImports(directory) {
  const reference = /(?:@import |url\()"([@\w][^":]*)"/g;
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.css'))
    .flatMap((file) => [...readFileSync(join(directory, file), 'utf8').matchAll(reference)])
    .map(([, path]) => `node_modules/${path}`);
}

/** Returns a package's license and notice files, or its declared license if it has none. @param {string} directory */
function readLicense(directory) {
  const { name, version, license, author } = JSON.parse(
    readFileSync(join(directory, 'package.json'), 'utf8'),
  );
  const texts = readdirSync(directory)
    .filter((file) => /^(licen[cs]e|copying|notice)/i.test(file))
    .map((file) => readFileSync(join(directory, file), 'utf8').replaceAll('\r', '').trim());
  if (texts.length === 0 && !license) throw new Error(`${name} has no license. Remove it from the bundle.`);
  const declared = `License: ${license}\nAuthor: ${author?.name ?? author ?? 'not stated'}`;
  return { title: `${name} ${version}`, text: texts.join('\n\n') || declared };
}

/**
 * Returns Quorumlab's license and those of the bundled packages. Packages with the same text share a section.
 * @param {string[]} sources the bundled files, absolute or relative to the project
 */
export function licenseText(sources) {
  const packageDirectory = /^(?!\0).*node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
  const directories = sources.flatMap((path) => packageDirectory.exec(path)?.[0] ?? []);
  /** @type {Map<string, string[]>} */
  const titlesByText = new Map();
  for (const directory of new Set([
    projectRoot,
    ...directories.map((path) => resolve(projectRoot, path)).sort(),
  ])) {
    const { title, text } = readLicense(directory);
    titlesByText.set(text, [...(titlesByText.get(text) ?? []), `== ${title}`]);
  }
  return [...titlesByText].map(([text, titles]) => `${titles.join('\n')}\n\n${text}\n`).join('\n');
}
