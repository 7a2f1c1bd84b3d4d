import { describe, expect, it } from 'vitest';
import { DEFAULT_RULES, hasSwitch, initialRules } from '../../../engine/protocol/control/stepping.ts';
import { searchSchedule } from '../../../src/sandbox/search/search.ts';
import {
  SEARCH_BUDGET_MOVES,
  SEARCH_SIZES,
  type SearchRequest,
  type SearchResult,
} from '../../../src/sandbox/search/types.ts';
import { openSandbox, type Sandbox } from '../../src/backend/steps/sandbox.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { VARIANTS, type Variant } from './rule-variants.ts';

/** `npm test -- slow` searches these with a small budget. `npm run explore -- search` searches all variants. */
const QUICK: readonly Variant[] = [
  ['unsafe', 'fsync-before-reply'],
  ['unsafe', 'consistency-check', 'prevLogIndex <= myLastIndex'],
  ['unsafe', 'quorum', 'count * 2 >= clusterSize'],
  ['unsafe', 'stale-term', 'term >= currentTerm || isReply'],
  ['unsafe', 'vote-reset', 'term >= currentTerm'],
  ['unsafe', 'persistence', 'isCurrentTerm || isLog'],
  ['unsafe', 'truncation', 'true'],
  ['unsafe', 'follower-commit', 'min(leaderCommit, myLastIndex)'],
  ['stuck', 'current-term-commit', 'false'],
  ['nothingFound', 'current-term-commit', 'termAt(N - 1) == currentTerm'],
];

function search(request: Partial<SearchRequest>): SearchResult {
  const steps = searchSchedule({
    rules: DEFAULT_RULES,
    edits: {},
    seed: 1,
    budgetMoves: 2_000,
    sizes: [3],
    ...request,
  });
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

async function expectReplay(
  { run, view }: Sandbox,
  finding: Exclude<SearchResult, { verdict: 'nothingFound' }>,
): Promise<void> {
  for (const [at, line] of finding.lines.entries()) {
    const violated = (await view()).step?.violations.map(({ rule }) => rule);
    if (finding.verdict === 'stuck') expect(violated).toEqual([]);
    else if (at < finding.violationMove) expect(violated).not.toContain(finding.violation);
    await run(line);
    const { nodes, step } = await view();
    for (const event of finding.events.filter(({ move }) => move === at + 1)) {
      const raft = nodes[event.nodeId - 1]?.status?.raft;
      if (event.kind === 'elected') expect(raft).toMatchObject({ role: 'leader', currentTerm: event.term });
      if (event.kind === 'copied' || event.kind === 'applied') {
        const { index, term } = event.kind === 'copied' ? event.entries[0] : event.entry;
        expect(step?.logs?.[event.nodeId - 1]?.entries).toContainEqual(
          expect.objectContaining({ index, term }),
        );
      }
      if (event.kind === 'committed') expect(raft?.commitIndex).toBe(event.entries.at(-1)?.index);
    }
  }
  const { step, nodes } = await view();
  if (finding.verdict === 'unsafe') {
    expect(step?.violations.map(({ rule }) => rule)).toContain(finding.violation);
    return;
  }
  const running = nodes.filter(({ process }) => process.state === 'running');
  expect(running.map(({ process }) => process.nodeId)).toEqual(finding.majority);
  const attempts = finding.lines.slice(finding.fromMove - 1);
  expect(
    (step?.finished ?? []).filter(({ ok, line }) => ok && attempts.some((each) => each.endsWith(line))),
  ).toEqual([]);
}

describe.each(seedsFrom(SEED, VOLUME))('the search with seed %i:', (seed) => {
  for (const [verdict, rule, expression] of VOLUME > 1 ? VARIANTS : QUICK) {
    const line = expression === undefined ? `rule ${rule} off` : `rule ${rule} = "${expression}"`;
    it(`reports ${verdict} for ${line}`, async () => {
      const budgetMoves = verdict === 'nothingFound' ? SEARCH_BUDGET_MOVES / 10 : SEARCH_BUDGET_MOVES;
      const result = search({
        rules: { ...DEFAULT_RULES, [rule]: expression !== undefined },
        edits: expression === undefined ? {} : { [rule]: expression },
        seed,
        ...((VOLUME > 1 || !hasSwitch(rule)) && { budgetMoves, sizes: SEARCH_SIZES }),
      });
      expect(result.verdict).toBe(verdict);
      if (result.verdict === 'nothingFound') return;
      // The search promises no length, and shrinking can end at a local minimum. Only the fixed seed has a known bound.
      if (seed === 1)
        expect(result.lines.length).toBeLessThan(
          rule === 'stale-term' || expression?.includes('* 10') ? 70 : 50,
        );
      const sandbox = await openSandbox(result.nodes);
      await sandbox.run(line);
      if (rule === 'follower-commit') await sandbox.run('rule empty-heartbeats on');
      await expectReplay(sandbox, result);
    });
  }

  it.each(['paper', true] as const)('finds nothing with the initial rules of sandbox: %s', (kind) => {
    const budgetMoves = 4_000 * VOLUME;
    const result = search({ rules: initialRules(kind), seed, budgetMoves, sizes: SEARCH_SIZES });
    expect(result).toMatchObject({ verdict: 'nothingFound', moves: budgetMoves });
  });
});

describe('the search', () => {
  it('finds a mistake that needs five nodes, with the same schedule each time', () => {
    const request = { edits: { 'one-vote': 'votedFor == 0 || candidateId == 5' }, sizes: SEARCH_SIZES };
    const result = search(request);
    expect(result).toMatchObject({ verdict: 'unsafe', violation: 'oneLeaderATerm', nodes: 5 });
    expect(search(request)).toEqual(result);
  });

  it.each([
    ['election-restriction', 'noLeader'],
    ['consistency-check', 'noReplication'],
    ['current-term-commit', 'noCommit'],
  ])('reports that %s = "false" causes %s', (rule, symptom) => {
    expect(search({ edits: { [rule]: 'false' } })).toMatchObject({
      verdict: 'stuck',
      symptom,
      majority: [1, 2],
    });
  });

  it('tries long logs and high terms, and reports how far it went', () => {
    const result = search({ budgetMoves: 20_000 });
    expect(Math.min(result.entriesMax, result.termMax)).toBeGreaterThan(20);
  });

  it('continues until a lost write is overwritten', () => {
    const entry = { index: 1, term: 1, value: 1 };
    expect(search({ rules: { ...DEFAULT_RULES, 'election-restriction': false } })).toMatchObject({
      events: [
        { kind: 'elected', nodeId: 1, term: 1, voters: [2] },
        { kind: 'wrote', nodeId: 1, entry },
        { kind: 'copied', nodeId: 3, leaderId: 1, entries: [entry], replaced: [] },
        { kind: 'committed', nodeId: 1, entries: [entry], holders: [3] },
        { kind: 'elected', nodeId: 2, term: 2 },
        { kind: 'wrote', nodeId: 2 },
        { kind: 'copied', leaderId: 2, replaced: [entry] },
      ],
    });
  });
});
