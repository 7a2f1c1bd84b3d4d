// Replays a finding of the search in a sandbox of its own, and compares it with a run under the paper's rules.

import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  EXTENSIONS,
  isRuleOn,
  SAFETY_SWITCHES,
} from '../../../engine/protocol/control/stepping.ts';
import { VERSION } from '../../../engine/protocol/control/version.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import {
  type SearchRequest,
  type StuckFinding,
  searchedRules,
  type UnsafeFinding,
} from '../../sandbox/search/types.ts';
import { ruleLine } from '../../shared/console/commands/rule.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import { encodeSandbox } from '../../shared/link-format.ts';
import type { Counterexample, Divergence } from '../../shared/what-if/report.ts';
import { compareMove } from '../lessons/compare-runs.ts';
import { createMemoryBackend } from '../memory-backend.ts';
import { markersOf } from '../steps/move-markers.ts';
import { type MadeMove, type MoveState, portableMove } from '../steps/sandbox-moves.ts';

export class UnconfirmedError extends Error {
  override readonly name = 'UnconfirmedError';

  constructor(reason: string) {
    super(
      `No verdict: the sandbox did not confirm the schedule that the search found. ${reason} This is a bug in Quorumlab; another seed may avoid it.`,
    );
  }
}

interface Confirmation
  extends Pick<Counterexample, 'nodes' | 'lines' | 'setupMoves' | 'link' | 'divergence'> {
  end: ClusterView;
  /** The moves as a lesson writes them. */
  moves: readonly SavedMove[];
}

/** Rejects with an UnconfirmedError unless the link that it returns shows the finding. */
export async function confirmFinding(
  request: SearchRequest,
  finding: UnsafeFinding | StuckFinding,
): Promise<Confirmation> {
  const { nodes } = finding;
  const setup = setupLines(request);
  const lines = [...setup.map(({ line }) => line), ...finding.lines];
  const { moves, end, failure } = await replay(nodes, lines);
  const reason =
    failure ??
    (finding.verdict === 'unsafe'
      ? checkUnsafe(finding, end)
      : checkStuck(finding, moves.slice(setup.length + finding.fromMove - 1)));
  if (reason !== null) throw new UnconfirmedError(reason);
  const paperLines = [...setup.map(({ paperLine }) => paperLine), ...finding.lines];
  const divergence = await findDivergence(nodes, moves, paperLines);
  return {
    nodes,
    lines,
    setupMoves: setup.length,
    link: linkOf(nodes, moves),
    divergence,
    end,
    moves: moves.map(portableMove),
  };
}

/** Returns the moves that set the rules, each with its counterpart for the paper's safety rules. */
function setupLines(request: SearchRequest): { line: string; paperLine: string }[] {
  const [rules, { edits }] = [searchedRules(request), request];
  const extensions = EXTENSIONS.filter((rule) => rules[rule] !== DEFAULT_RULES[rule]).map((rule) => {
    const line = ruleLine({ rule, isOn: rules[rule] });
    return { line, paperLine: line };
  });
  const changed = [
    ...SAFETY_SWITCHES.filter((rule) => !rules[rule]).map((rule) => ({ rule, isOn: false })),
    ...EDITABLE_RULES.flatMap((rule) =>
      isRuleOn(rules, rule) && edits[rule] !== undefined ? { rule, isOn: true, expression: edits[rule] } : [],
    ),
  ].map((change) => ({ line: ruleLine(change), paperLine: ruleLine({ rule: change.rule, isOn: true }) }));
  return [...extensions, ...changed];
}

function linkOf(nodes: number, moves: readonly MadeMove[]): string {
  return encodeSandbox({ kind: 'paper', nodes, moves });
}

/** Stops at the first move that is impossible. A client request that a node fails is a move like any other. */
async function replay(
  nodes: number,
  lines: readonly string[],
): Promise<{ moves: readonly MadeMove[]; end: ClusterView; failure: string | null }> {
  const sandbox = await createMemoryBackend({
    nodes,
    sandbox: 'paper',
    host: 'page',
    version: VERSION,
    runtime: 'search',
    system: 'memory',
    lessons: { names: async () => [], read: async () => '' },
  });
  try {
    await sandbox.started;
    let failure: string | null = null;
    for (const [index, line] of lines.entries()) {
      const reply = await sandbox.call('console:execute', { line, confirmed: true });
      if (sandbox.madeMoves().length > index) continue;
      failure = `Move ${index + 1}, "${line}", cannot be replayed: ${reply.lines.map(({ text }) => text).join(' ')}`;
      break;
    }
    return { moves: sandbox.madeMoves(), end: await sandbox.call('cluster:view', undefined), failure };
  } finally {
    await sandbox.close();
  }
}

function checkUnsafe({ violation }: UnsafeFinding, { step }: ClusterView): string | null {
  return step?.violations.some(({ rule }) => rule === violation)
    ? null
    : `The checkers reported no violation of ${violation}.`;
}

/** `moves` start at `fromMove`. Returns the first contradiction to the finding, or null. */
function checkStuck({ nodes, majority, symptom }: StuckFinding, moves: readonly MadeMove[]): string | null {
  const isMajorityUp = ({ after }: MadeMove): boolean =>
    after.nodes.every(({ process }) => (process.state === 'running') === majority.includes(process.nodeId));
  if (majority.length * 2 <= nodes || !moves.every(isMajorityUp)) return 'The majority was not running.';
  const countHeld = ({ step }: MoveState): number =>
    step?.held.filter(({ from, to }) => majority.includes(from) && majority.includes(to)).length ?? 0;
  if (
    moves.some(
      ({ command, before, after }) => command.type === 'drop' && countHeld(after) < countHeld(before),
    )
  )
    return 'A message within the majority was dropped.';
  const idle = majority.find((id) => !moves.some(({ line }) => line === `timeout n${id}`));
  if (idle !== undefined) return `The timer of n${idle} never fired.`;
  const earlier = Math.max(0, ...(moves[0]?.before.step?.requests ?? []).map(({ number }) => number));
  const writes = moves
    .flatMap(({ after }) => after.step?.requests ?? [])
    .filter(({ number }) => number > earlier);
  if (writes.some(({ result }) => result.kind === 'ok')) return 'A write was committed.';
  if (symptom !== 'noLeader')
    return writes.some(({ result }) => result.kind === 'pending') ? null : 'No leader received a write.';
  const markers = moves.flatMap(({ before, after }, index) => markersOf(index, before, after));
  return markers.some(({ kind }) => kind === 'election') ? 'A leader was elected.' : null;
}

async function findDivergence(
  nodes: number,
  moves: readonly MadeMove[],
  paperLines: readonly string[],
): Promise<Divergence | null> {
  // The moves after the first difference may be impossible, so this replay can fail.
  const paper = await replay(nodes, paperLines);
  for (const [index, paperMove] of paper.moves.entries()) {
    const move = moves[index];
    const difference = move && compareMove(move, paperMove);
    if (!difference) continue;
    return {
      move: index + 1,
      outcome: difference.outcome?.off ?? null,
      paperOutcome: difference.outcome?.on ?? null,
      paperLink: linkOf(nodes, paper.moves.slice(0, index + 1)),
    };
  }
  return null;
}
