// Every file that a document or a comment names is there: who moves one learns here who speaks of it.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const below = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
const files = [...readdirSync('.'), ...['docs', 'engine', 'scripts', 'src', 'test'].flatMap(below)].filter(
  (name) => /\.(md|mjs|tsx?)$/.test(name),
);

/** Between backticks in a document, in comments elsewhere. */
function proseOf(file: string): string {
  const text = readFileSync(file, 'utf8');
  const parts = file.endsWith('.md') ? text.matchAll(/`[^`\n]+`/g) : text.matchAll(/^\s*(\/\/|\/?\*).*$/gm);
  return Array.from(parts, ([part]) => part).join('\n');
}

/** A path counts from the project, from `engine` or `src`, or from where it is written. */
function isThere(path: string, file: string): boolean {
  return ['.', 'engine', 'src', dirname(file), dirname(dirname(file))].some((from) =>
    existsSync(join(from, path)),
  );
}

test('what is named is there', () => {
  const missing = files.flatMap((file) =>
    Array.from(proseOf(file).matchAll(/(?<![\w./-])[\w-]+(\/[\w.-]+)*\/[\w.-]+\.(md|mjs|tsx?)\b/g))
      .filter(([path]) => !isThere(path, file))
      .map(([path]) => `${file}: ${path}`),
  );
  expect(files.length).toBeGreaterThan(500);
  expect(missing).toEqual([]);
});

test('the tests that `npm run explore` selects exist', () => {
  const paths = Array.from(
    readFileSync('scripts/explore.mjs', 'utf8').matchAll(/'(test\/[^']*)'/g),
    ([, path = '']) => path,
  );
  expect(paths.length).toBeGreaterThan(30);
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});

test('the examples of the Playwright guide are the files that the suites run', () => {
  const examples = Array.from(
    readFileSync('docs/guides/playwright.md', 'utf8').matchAll(/```ts\n(.*?)```/gs),
  );
  const specs = ['test/e2e/browser/guide-example.spec.ts', 'test/e2e/guide-example.spec.ts'];
  expect(examples.map(([, code]) => code)).toEqual(specs.map((spec) => readFileSync(spec, 'utf8')));
});
