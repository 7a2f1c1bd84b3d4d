// Writes and reads the fragment of a playground link. docs/reference/link-format.md specifies the format.

import { z } from 'zod';
import { crc32 } from '../../engine/protocol/bytes/crc32.ts';
import type { SandboxKind } from '../../engine/protocol/control/stepping.ts';
import { MOVES_MAX, SANDBOX_NODES } from './console/step-commands.ts';
import type { SavedMove } from './lessons/draft-sandbox-lesson.ts';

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
const DAMAGED = 'The link is truncated or damaged. Ask its sender for the complete link.';

export interface SandboxLink {
  /** Stored as the version: 2 for `paper`, and otherwise 1. */
  kind: SandboxKind;
  /** The number of nodes before the first move. */
  nodes: number;
  moves: readonly SavedMove[];
}

export type LinkTarget =
  | { kind: 'lesson'; name: string; step: number | undefined }
  /** `link` is the argument of `decodeSandbox`. */
  | { kind: 'sandbox'; link: string };

const content = z.tuple([z.int()], z.string());

/** Returns null if the fragment names nothing to open. Throws if its step is not a number. */
export function parseFragment(fragment: string): LinkTarget | null {
  const parameters = new URLSearchParams(fragment.replace(/^#/, ''));
  const [link, name, step] = [parameters.get('sandbox'), parameters.get('lesson'), parameters.get('step')];
  if (link !== null) return { kind: 'sandbox', link };
  if (name === null) {
    parameters.delete('embed');
    if (parameters.toString() === '') return null;
    throw new Error('The link names neither a lesson nor a sandbox. Ask its sender for the complete link.');
  }
  if (step !== null && !/^[1-9]\d{0,5}$/.test(step))
    throw new Error('The step in the link must be a number from 1. Correct or remove "step".');
  return { kind: 'lesson', name, step: step === null ? undefined : Number(step) };
}

/** Returns the fragment without "#". */
export function formatFragment(target: LinkTarget): string {
  if (target.kind === 'sandbox') return `sandbox=${target.link}`;
  const lesson = `lesson=${encodeURIComponent(target.name)}`;
  return target.step === undefined ? lesson : `${lesson}&step=${target.step}`;
}

/** Throws if the link would be too long to open. */
export function encodeSandbox({ kind, nodes, moves }: SandboxLink): string {
  const json = JSON.stringify([nodes, ...moves.map(({ line, ok }) => (ok ? line : FAILED + line))]);
  const bytes = new TextEncoder().encode(json);
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  const payload = base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  const link = `${kind === 'paper' ? 2 : 1}.${checksumOf(payload)}.${payload}`;
  if (link.length > LINK_CHARACTERS_MAX)
    throw new Error(
      `The moves need more than the ${LINK_CHARACTERS_MAX} characters of a link. Undo long moves, or save the sandbox as a lesson.`,
    );
  return link;
}

/** Checks the encoding and the limits. Whether each line is a move is decided in the replay. */
export function decodeSandbox(link: string): SandboxLink {
  if (link.length > LINK_CHARACTERS_MAX)
    throw new Error(`The link is longer than the limit of ${LINK_CHARACTERS_MAX} characters.`);
  const version = /^(\d{1,6})\./.exec(link)?.[1];
  if (version !== undefined && version !== '1' && version !== '2')
    throw new Error(
      `The link has format version ${version}, and this page reads versions 1 and 2. Open it in a newer playground.`,
    );
  const [, checksum, payload] = /^[12]\.([0-9a-f]{8})\.([\w-]+)$/.exec(link) ?? [];
  if (payload === undefined || checksum !== checksumOf(payload)) throw new Error(DAMAGED);
  const [nodes, ...lines] = contentOf(payload);
  const { min, max } = SANDBOX_NODES;
  if (nodes < min || nodes > max)
    throw new Error(`The link asks for ${nodes} nodes, but a sandbox has ${min} to ${max}.`);
  if (lines.length > MOVES_MAX)
    throw new Error(`The link has ${lines.length} moves, but a sandbox holds at most ${MOVES_MAX}.`);
  const moves = lines.map((line) =>
    line.startsWith(FAILED) ? { line: line.slice(1), ok: false } : { line, ok: true },
  );
  return { kind: version === '2' ? 'paper' : true, nodes, moves };
}

function contentOf(payload: string): z.infer<typeof content> {
  try {
    const binary = atob(payload.replaceAll('-', '+').replaceAll('_', '/'));
    const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    return content.parse(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)));
  } catch {
    throw new Error(DAMAGED);
  }
}

function checksumOf(payload: string): string {
  return crc32(new TextEncoder().encode(payload)).toString(16).padStart(8, '0');
}
