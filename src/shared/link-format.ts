// Writes and reads the fragment of a playground link. docs/reference/link-format.md specifies the format.

import * as z from 'zod';
import { crc32 } from '../../engine/protocol/bytes/crc32.ts';
import { SANDBOX_KINDS, type SandboxKind } from '../../engine/protocol/control/stepping.ts';
import { MOVES_MAX, SANDBOX_NODES } from './console/sandbox-limits.ts';
import { upgradeLine } from './legacy/console-v1.ts';
import { withTextModifiers } from './legacy/console-v2.ts';
import type { SavedMove } from './lessons/draft-sandbox-lesson.ts';
import { DAMAGED, repairFragment } from './link-repair.ts';

// Node.js and browsers both have these globals, but this directory is compiled without the types of either.
declare const btoa: (binary: string) => string;
declare const atob: (base64: string) => string;
declare const URLSearchParams: new (
  query: string,
) => { get(name: string): string | null; delete(name: string): void };

/** The moves are not compressed, so this also bounds their decoded size. */
export const LINK_CHARACTERS_MAX = 64_000;
/** Precedes a move that failed after it had changed the state. */
const FAILED = '!';

export interface SandboxLink {
  kind: SandboxKind;
  /** The number of nodes before the first move. */
  nodes: number;
  moves: readonly SavedMove[];
}

/** `work` is the argument of `readWork`. */
export type LinkTarget = { work?: string | undefined } & (
  | { kind: 'lesson'; name: string; step: number | undefined }
  /** `link` is the argument of `decodeSandbox`, and `summary` that of `decodeSummary`. */
  | { kind: 'sandbox'; link: string; summary?: string | undefined }
);

const sandboxContent = z.tuple([z.int(), z.literal(SANDBOX_KINDS)], z.string());
const legacySandboxContent = z.tuple([z.int()], z.string());
export const savedMoves = z.array(z.string().transform(parseMove));
export const choiceSchema = z.union([z.int().min(1), z.array(z.int().min(1)).min(1).readonly()]);

/** What the What if panel says about the moves of a sandbox link. */
const summary = z.object({
  headline: z.string(),
  verdict: z.enum(['unsafe', 'stuck']),
  detail: z.string(),
  settings: z.string(),
  /** The number of moves that set the rules. The link opens after them. */
  setupMoves: z.int().min(0),
  steps: z.array(z.object({ text: z.string(), move: z.int().min(0) })).readonly(),
});

export type LinkSummary = z.infer<typeof summary>;

/** Returns null if the fragment names nothing to open. Throws if its step is not a number, or if its work is damaged. */
export function parseFragment(fragment: string): LinkTarget | null {
  const parameters = new URLSearchParams(repairFragment(fragment.replace(/^#/, '')));
  const [link, name, step] = [parameters.get('sandbox'), parameters.get('lesson'), parameters.get('step')];
  const work = parameters.get('work') ?? undefined;
  if (link !== null) return { kind: 'sandbox', link, work, summary: parameters.get('summary') ?? undefined };
  if (name === null) {
    parameters.delete('embed');
    if (parameters.toString() === '') return null;
    throw new Error('The link names neither a lesson nor a sandbox. Ask its sender for the complete link.');
  }
  if (step !== null && !/^[1-9]\d{0,5}$/.test(step))
    throw new Error('The step in the link must be a number from 1. Correct or remove "step".');
  return { kind: 'lesson', name, step: step === null ? undefined : Number(step), work };
}

/** Returns the fragment without "#". */
export function formatFragment(target: LinkTarget): string {
  const work = target.work === undefined ? '' : `&work=${target.work}`;
  if (target.kind === 'sandbox')
    return `sandbox=${target.link}${target.summary ? `&summary=${target.summary}` : ''}${work}`;
  const step = target.step === undefined ? '' : `&step=${target.step}`;
  return `lesson=${encodeURIComponent(target.name)}${step}${work}`;
}

export function encodeSandbox({ kind, nodes, moves }: SandboxLink): string {
  return encode(4, JSON.stringify([nodes, kind, ...moves.map(formatMove)]));
}

export function checkMoveCount(count: number): void {
  if (count > MOVES_MAX)
    throw new Error(`The link has ${count} moves, but a sandbox holds at most ${MOVES_MAX}.`);
}

/** Returns the fragment of a link that opens at a counterexample's first move, with its summary. */
export function counterexampleFragment(report: LinkSummary & { link: string }): string {
  // The schema puts `headline` first, by which a repair recognizes the value.
  return formatFragment({
    kind: 'sandbox',
    link: report.link,
    summary: encode(1, JSON.stringify(summary.parse(report))),
  });
}

export function decodeSummary(link: string): LinkSummary {
  return decode(link, ['1'], summary);
}

export function formatMove({ line, ok }: SavedMove): string {
  return ok ? line : FAILED + line;
}

function parseMove(line: string): SavedMove {
  return line.startsWith(FAILED) ? { line: line.slice(1), ok: false } : { line, ok: true };
}

/** Throws if the link would be too long to open. */
export function encode(version: number, json: string, charactersMax = LINK_CHARACTERS_MAX): string {
  const bytes = new TextEncoder().encode(json);
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  const payload = base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  const link = `${version}.${checksumOf(payload)}.${payload}`;
  if (link.length > charactersMax)
    throw new Error(
      `The moves need more than the ${charactersMax} characters of a link. Undo long moves, or save the sandbox as a lesson.`,
    );
  return link;
}

/** Checks the encoding and the limits. Whether each line is a move is decided in the replay. */
export function decodeSandbox(link: string): SandboxLink {
  const sandbox = /^[12]\./.test(link) ? decodeLegacySandbox(link) : decodeCurrentSandbox(link);
  const { min, max } = SANDBOX_NODES;
  if (sandbox.nodes < min || sandbox.nodes > max)
    throw new Error(`The link asks for ${sandbox.nodes} nodes, but a sandbox has ${min} to ${max}.`);
  checkMoveCount(sandbox.moves.length);
  return /^[123]\./.test(link) ? { ...sandbox, moves: withTextModifiers(sandbox.moves) } : sandbox;
}

function decodeCurrentSandbox(link: string): SandboxLink {
  const [nodes, kind, ...lines] = decode(link, ['3', '4'], sandboxContent);
  return { kind, nodes, moves: lines.map(parseMove) };
}

function decodeLegacySandbox(link: string): SandboxLink {
  const [nodes, ...lines] = decode(link, ['1', '2'], legacySandboxContent);
  const moves = lines.map(parseMove).map(({ line, ok }) => ({ line: upgradeLine(line), ok }));
  return { kind: link.startsWith('2.') ? 'legacy-paper' : 'legacy', nodes, moves };
}

export function decode<Content>(
  link: string,
  versions: readonly string[],
  schema: z.ZodType<Content>,
  charactersMax = LINK_CHARACTERS_MAX,
): Content {
  if (link.length > charactersMax)
    throw new Error(`The link is longer than the limit of ${charactersMax} characters.`);
  const version = /^(\d{1,6})\./.exec(link)?.[1];
  if (version !== undefined && !versions.includes(version))
    throw new Error(
      `The link has format version ${version}, and this release reads up to version ${versions.at(-1)}. Open it in a newer playground.`,
    );
  const [, checksum, payload] = /^\d\.([0-9a-f]{8})\.([\w-]+)$/.exec(link) ?? [];
  if (payload === undefined || checksum !== checksumOf(payload)) throw new Error(DAMAGED);
  try {
    const binary = atob(payload.replaceAll('-', '+').replaceAll('_', '/'));
    const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    return schema.parse(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)));
  } catch {
    throw new Error(DAMAGED);
  }
}

export function checksumOf(payload: string): string {
  return crc32(new TextEncoder().encode(payload)).toString(16).padStart(8, '0');
}
