// Typed lines for a cluster in which other nodes lead and follow: `kill n1` becomes `kill leader` if n1 led at that moment.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { findAnyCommand } from '../console/dialects.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import { prefixesOf } from '../console/line.ts';
import { NodeHistory } from './node-history.ts';
import { deadInOrder, idsInState, sampleText } from './texts.ts';
import type { TypedLine } from './typed-line.ts';

/** A word before a colon is the name of a client. */
const NODE = /\bn\d+\b(?![\w-]*:)/gi;

export function repeatableLines(typed: readonly Pick<TypedLine, 'line' | 'ok' | 'before'>[]): string[] {
  const history = new NodeHistory();
  const founders = typed[0]?.before.nodes.map(({ process }) => process.nodeId) ?? [];
  const targetedLeaders = new Set<NodeId>();
  const named = typed.map(({ line, ok, before: view }) => {
    history.observe(view);
    const text = ok ? shortened(line, view) : line;
    const names = numbersIn(text).map(
      (node) => [node, roleName(node, { view, history, founders, targetedLeaders })] as const,
    );
    const leaderId = latestClaimant(view)?.process.nodeId;
    const hasLeader =
      /\bleader\b(?![\w-]*:)/i.test(text.slice(0, nodesEndIn(text))) ||
      names.some(([, name]) => name === 'leader');
    if (hasLeader && leaderId !== undefined && !prefixesOf(text).hasNode) targetedLeaders.add(leaderId);
    const hasFaults = view.nodes.some(({ disk, links }) => disk.length + links.length > 0);
    return { line, text, names: new Map(names), hasFaults };
  });
  const all = named.flatMap(({ names }) => [...names]);
  const followers = new Set(all.flatMap(([node, name]) => (name === 'follower' ? [node] : [])));
  // Without faults one follower is like another. With them, `follower` would mean the same one twice.
  const isClear =
    followers.size === 1 ||
    !named.some(({ names, hasFaults }) => hasFaults && [...names.values()].includes('follower'));
  // A number means the same node in every line only if no line lets the run choose a follower.
  const keepsNumbers = !isClear || all.some(([, name]) => name === null);
  return named.map(({ line, text, names }) => {
    if ([...names.values()].some((name) => name === null || (name === 'follower' && keepsNumbers)))
      return line;
    const end = nodesEndIn(text);
    const general = text.slice(0, end).replace(NODE, (node) => names.get(node) ?? node) + text.slice(end);
    return parseConsoleLine(sampleText(general)).ok ? general : line;
  });
}

/** The nodes that a line calls by their numbers, as n1. */
export function numbersIn(line: string): readonly string[] {
  return line.slice(0, nodesEndIn(line)).match(NODE) ?? [];
}

interface Roles {
  view: ClusterView;
  history: NodeHistory;
  founders: readonly NodeId[];
  /** The nodes that an earlier line acted on while they led. Any other leader may keep its role in another run. */
  targetedLeaders: ReadonlySet<NodeId>;
}

/** What a lesson can call this node at the moment; null: only by its number. */
function roleName(node: string, { view, history, founders, targetedLeaders }: Roles): string | null {
  const nodeId = Number(node.slice(1));
  if (nodeId === latestClaimant(view)?.process.nodeId) return 'leader';
  if (nodeId === history.newest && !founders.includes(nodeId)) return '$newest';
  const dead = deadInOrder(view);
  if (dead.includes(nodeId)) return dead.length === 1 ? '$dead' : `$dead${dead.indexOf(nodeId) + 1}`;
  const paused = idsInState(view, 'paused');
  if (paused.includes(nodeId)) return paused.length === 1 ? '$paused' : null;
  if (nodeId === history.former && targetedLeaders.has(nodeId)) return '$former';
  return idsInState(view, 'running').includes(nodeId) ? 'follower' : null;
}

/** Says the same with fewer nodes. */
function shortened(line: string, { nodes }: ClusterView): string {
  const parsed = parseConsoleLine(line);
  const command = parsed.ok ? parsed.command : null;
  switch (command?.type) {
    case 'partition': {
      const [one = [], other = [], ...more] = command.groups;
      // One group alone is cut off from the rest.
      if (command.replace || more.length > 0 || one.length + other.length < nodes.length) return line;
      const [left = '', right = ''] = line.trim().replace(/^\S+/, '').split('|');
      return `partition ${(other.length > 0 && other.length < one.length ? right : left).trim()}`;
    }
    // The next one to be added has another number, and so may the successor.
    case 'memberAdd':
      return 'member add';
    case 'restart':
      return line.replace(/^\s*start/i, 'restart');
    case 'stepDown':
      return 'step-down leader';
    default:
      return line;
  }
}

/** The part of a line that may name nodes ends here. After it, n1 is a key or a value. */
function nodesEndIn(line: string): number {
  const { length, hasNode } = prefixesOf(line);
  if (hasNode) return length;
  const hasPrefix = line.slice(0, length).trim() !== '';
  const [verb = ''] = line.trim().split(/\s/);
  return hasPrefix || findAnyCommand(verb)?.group === 'keys' ? 0 : line.length;
}
