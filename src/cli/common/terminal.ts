// Prints results to standard output (one line of JSON with --json), and remarks and errors to standard error.
// Control and bidirectional characters are escaped here for all commands. Only data for a pipe or a file stays unchanged.
import { isUtf8 } from 'node:buffer';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { fstatSync } from 'node:fs';
import type { Receipt } from '../../../engine/client/call.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { printable, printableLines } from '../../../engine/protocol/bytes/printable.ts';
import { escapeAroundColors, pc, withoutMarks } from './colours.ts';
import { CliExitCode, type ErrorReport } from './exit-code.ts';
import { reopenTerminal, type Terminal, TerminalQueue } from './terminal-queue.ts';

const output = new AbortController();
/** Aborted when the reader has closed standard output, so that a command that only prints can end. */
export const outputClosed: AbortSignal = output.signal;

const queue = new TerminalQueue();
const terminals = new Map<NodeJS.WriteStream, Terminal | null>();

let mustPrint = true;
let exitCodeWithoutOutput: number = CliExitCode.usage;

/** Without this, a reader that closes the pipe early, as `| head` does, would end the program with an error. */
export function tolerateClosedPipes(): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    // EIO: the terminal is gone.
    if (mustPrint && error.code !== 'EPIPE' && error.code !== 'EIO') {
      process.stderr.write(`The output is incomplete because writing it failed: ${error.message}\n`);
      process.exit(exitCodeWithoutOutput);
    }
    output.abort();
  });
  // What cannot be told to anybody is no reason to end.
  process.stderr.on('error', () => {});
}

/** From now on, output that fails is a lost reply: a script must not take a write for one that did nothing. */
export function printsReplies(): void {
  exitCodeWithoutOutput = CliExitCode.unknown;
}

/** For programs that serve others and only tell about it: they go on when their output goes to a disk that is full. */
export function goOnWithoutOutput(): void {
  mustPrint = false;
}

/** Makes `printLine` and `writeError` return immediately while the terminal is paused. Only the exit waits for it. */
export function queueWhilePaused(): void {
  for (const stream of [process.stdout, process.stderr]) terminals.set(stream, reopenTerminal(stream));
  process.on('exit', () => queue.drain());
}

function write(stream: NodeJS.WriteStream, text: string, isFatal: boolean = false): void {
  const terminal = terminals.get(stream);
  if (terminal) queue.write(terminal, text, isFatal);
  else stream.write(text);
}

/** Returns the text as it is written to a terminal: escaped, except for line feeds, tabs and the program's colors. */
export function terminalText(text: string): string {
  return withoutMarks(escapeAroundColors(text));
}

/**
 * Writes data, which is escaped only for a terminal, and waits until there is room for more. Returns false when the
 * reader has closed standard output.
 */
export async function writeOut(data: string | Uint8Array): Promise<boolean> {
  const written = outputOf(data);
  if (!outputClosed.aborted && !process.stdout.write(written)) {
    // Rejects when the pipe is closed.
    await once(process.stdout, 'drain', { signal: outputClosed }).catch(() => {});
  }
  return !outputClosed.aborted;
}

function outputOf(data: string | Uint8Array): string | Uint8Array {
  if (typeof data !== 'string')
    return process.stdout.isTTY ? terminalText(Buffer.from(data).toString()) : data;
  return process.stdout.isTTY ? terminalText(data) : withoutMarks(data);
}

const PROGRESS_INTERVAL_MS = 250;

/** Shows progress in one line on standard error, which is overwritten each time. Does nothing unless that is a terminal. */
export function showProgress(): { show(text: string): void; end(): void } {
  const { stderr } = process;
  if (!stderr.isTTY) return { show: () => {}, end: () => {} };
  let shownAt = performance.now();
  let isShown = false;
  const clear = '\r\x1b[K';
  return {
    show(text) {
      if (performance.now() - shownAt < PROGRESS_INTERVAL_MS) return;
      shownAt = performance.now();
      isShown = true;
      stderr.write(`${clear}${terminalText(pc.dim(text))}`);
    },
    end: () => void (isShown && stderr.write(clear)),
  };
}

export function printLine(text: string): void {
  write(process.stdout, `${terminalText(text)}\n`);
}

export function writeError(text: string): void {
  write(process.stderr, terminalText(text));
}

/** As `JSON.stringify`, which cannot write a bigint or JsonText with all their digits. The result is printable. */
export function toJson(value: object): string {
  const texts: string[] = [];
  const mark = randomUUID();
  const json = JSON.stringify(value, (_name, member: unknown) =>
    typeof member === 'bigint' || member instanceof JsonText
      ? `${mark}${texts.push(String(member)) - 1}`
      : member,
  );
  if (texts.length === 0) return printable(json);
  return printable(
    json.replaceAll(new RegExp(`"${mark}(\\d+)"`, 'g'), (_, at: string) =>
      // In valid JSON, these characters occur only between tokens, where an escape sequence is not allowed.
      (texts[Number(at)] ?? '').replaceAll(/[\t\n\r]/g, ' '),
    ),
  );
}

export function printJson(value: object): void {
  printLine(toJson(value));
}

/** A pipe or a file gets the value unchanged. A terminal gets escaped text, or base64 for bytes that are not UTF-8. */
export function valueOutput(value: string | Uint8Array, isTerminal: boolean): string | Uint8Array {
  if (!isTerminal) return value;
  if (typeof value === 'string') return printableLines(value);
  const bytes = Buffer.from(value);
  return isUtf8(bytes) ? printableLines(bytes.toString()) : `base64:${bytes.toString('base64')}`;
}

/** Prints a value and a line feed. A regular file gets a binary value (not UTF-8, or with a NUL) without the line feed. */
export function printValue(value: string | Uint8Array): void {
  process.stdout.write(valueOutput(value, process.stdout.isTTY));
  const isBinary = typeof value !== 'string' || value.includes('\0');
  if (!isBinary || !fstatSync(process.stdout.fd).isFile()) process.stdout.write('\n');
}

export function remark(text: string): void {
  writeError(`${pc.dim(text)}\n`);
}

/** Prints the reason for an exit, even if the queue of a paused terminal is full. */
export function printFatal(text: string, stream: NodeJS.WriteStream = process.stderr): void {
  write(stream, `${terminalText(text)}\n`, true);
}

export function printError(report: ErrorReport, { json }: { json: boolean }): void {
  if (json) {
    const { exitCode, ...error } = report;
    printFatal(toJson({ error, exitCode }), process.stdout);
    return;
  }
  printFatal(`${pc.red(report.outcome === 'unknown' ? 'unknown:' : 'error:')} ${report.message}`);
}

/** `n2 127.0.0.1:7002 · index 41, term 3 · 1.8 ms`, with the number of attempts if it took more than one. */
export function describeReceipt(receipt: Receipt): string {
  const node = receipt.nodeId === null ? receipt.node : `n${receipt.nodeId} ${receipt.node}`;
  const parts = [node];
  if (receipt.index !== null) {
    parts.push(
      receipt.term === null ? `index ${receipt.index}` : `index ${receipt.index}, term ${receipt.term}`,
    );
  }
  if (receipt.attempts > 1) parts.push(`${receipt.attempts} attempts`);
  parts.push(`${receipt.elapsedMs.toFixed(1)} ms`);
  return parts.join(' · ');
}
