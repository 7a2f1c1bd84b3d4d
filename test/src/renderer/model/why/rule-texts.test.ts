// @vitest-environment node
// Whatever rule an event names has a text, and the text names the source that docs/internals/rules.md names.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RULE_TEXTS, ruleLabel } from '../../../../../src/renderer/model/why/rule-texts.ts';

const engine = join(import.meta.dirname, '../../../../../engine');
/** Where events are made. */
const FOLDERS = ['raft', 'storage', 'kv', 'replica', 'node'];

function citedRules(): readonly string[] {
  const sources = FOLDERS.flatMap((folder) =>
    readdirSync(join(engine, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((name) => readFileSync(join(engine, folder, name), 'utf8')),
  );
  const cited = sources.flatMap((text) =>
    [...text.matchAll(/'([A-Z]\d{1,2})'/g)].map(([, rule]) => rule ?? ''),
  );
  return [...new Set(cited)].sort();
}

/** Of each rule of the table: what the column `source` says. */
function sourcesInSpec(): ReadonlyMap<string, string> {
  const rows = readFileSync(join(engine, '../docs/internals/rules.md'), 'utf8').matchAll(
    /^\| ([A-Z]\d+) \|.*\| ([^|]+) \|$/gm,
  );
  return new Map([...rows].map(([, rule = '', source = '']) => [rule, source]));
}

test('every rule that an event can name is explained', () => {
  const cited = citedRules();
  expect(cited).toContain('E5');
  expect(cited.filter((rule) => RULE_TEXTS[rule] === undefined)).toEqual([]);
});

test('a text names the section that the specification names, or says that the rule is our own', () => {
  const sources = sourcesInSpec();
  for (const [rule, { says, source }] of Object.entries(RULE_TEXTS)) {
    const known = sources.get(rule);
    expect(known, rule).toBeDefined();
    if (source === null) expect(known, rule).toMatch(/ours/);
    else expect(known, rule).toContain(source.section);
    expect(says.match(/[.?](?= |$)/g)?.length, rule).toBeLessThanOrEqual(4);
  }
  expect(ruleLabel('E5')).toBe('Election restriction, §5.4.1');
  expect(ruleLabel('E9')).toBe('Fast failover');
  expect(ruleLabel('E6')).toBe('PreVote, thesis §9.6');
});
