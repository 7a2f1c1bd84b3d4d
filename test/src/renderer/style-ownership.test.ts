// A feature owns the styles of its classes. A rule that depends on another feature selects its `data-region`.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const SHARED = 'shared code';

const PATHS = ['src/renderer', 'src/addons'].flatMap((root) =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).map(
    (name) => `${root}/${name.replaceAll('\\', '/')}`,
  ),
);

function read(extension: string): { path: string; owner: string; text: string }[] {
  return PATHS.filter((path) => path.endsWith(`.${extension}`)).map((path) => ({
    path,
    owner: /\/(?:features|addons)\/([^/]+)\//.exec(path)?.[1] ?? SHARED,
    text: readFileSync(path, 'utf8'),
  }));
}

function captures(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([whole, ...groups]) => groups.find(Boolean) ?? whole);
}

/** Returns the words of the strings in `className` values, except for the operands of comparisons. */
function classesUsedIn(code: string): string[] {
  const values = captures(code, /[cC]lassName ?[=:] ?("[^"]*"|'[^']*'|\{(?:[^{}]|\{[^{}]*\})*\})/g);
  return values
    .map((value) => value.replaceAll(/[!=]== '[^']*'/g, ''))
    .flatMap((value) => [
      ...captures(value, /"([^"]*)"|'([^']*)'/g),
      ...captures(value.replaceAll(/\$\{[^}]*\}/g, ' '), /`([^`]*)`/g),
    ])
    .flatMap((text) => text.split(/\s+/));
}

function selectorsIn(css: string): string {
  const preludes = css.replaceAll(/\/\*.*?\*\//gs, '').split('{');
  return preludes
    .map((text) => text.split(/[;}]/).at(-1)?.trim() ?? '')
    .filter((prelude) => !prelude.startsWith('@'))
    .join('\n');
}

const components = read('tsx').map((file) => ({ ...file, classes: new Set(classesUsedIn(file.text)) }));
const sheets = read('css').map((file) => ({
  ...file,
  classes: new Set(captures(selectorsIn(file.text), /\.([a-z][\w-]*)/gi)),
}));

function ownersOf(files: typeof sheets, name: string): string[] {
  return [...new Set(files.filter(({ classes }) => classes.has(name)).map(({ owner }) => owner))];
}

function maySelect(owner: string, name: string): boolean {
  const users = ownersOf(components, name);
  if (users.includes(SHARED)) return true;
  if (users.length === 1) return users[0] === owner;
  // A class of several features, or of none, has its style in a shared sheet.
  return ownersOf(sheets, name).includes(SHARED);
}

test('a style sheet selects only shared classes and those of its own feature', () => {
  const foreign = sheets.flatMap(({ path, owner, classes }) =>
    [...classes]
      .filter((name) => !maySelect(owner, name))
      .map(
        (name) => `${path} selects .${name} of ${ownersOf(components, name).join(', ') || 'no component'}`,
      ),
  );
  expect(sheets.length).toBeGreaterThan(0);
  expect(foreign).toEqual([]);
});

test('the style sheets select exactly the regions that components declare', () => {
  const regionsIn = (files: typeof sheets): Set<string> =>
    new Set(files.flatMap(({ text }) => captures(text, /data-region="([^"]+)"/g)));
  expect(regionsIn(sheets)).toEqual(regionsIn(components));
});
