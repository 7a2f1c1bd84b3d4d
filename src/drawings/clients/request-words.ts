// The short texts of a request's bar.
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import { type ClientRequest, isInDoubt } from '../../analysis/model/client-request.ts';
import { NOT_RECORDED } from '../../analysis/recording/private-replies.ts';

const COMMAND_CHARS_MAX = 64;
/** The duration of a faster operation is noise. */
const SHOWN_MS_MIN = 20;
const RESULT_CHARS_MAX = 24;
const QUOTED_TEXT = /"(?:[^"\\]|\\.)*"/g;
/** The first field of a result, if it is a value. Of a list or an object, it matches only the bracket. */
const RETURNED_VALUE =
  /(?<=(?:"results":\[|\},)\{)"(?:value|length|count)":("(?:[^"\\]|\\.)*"|[\w.+-]+|[[{])/g;
const PLAIN_WORD = /^"[\w:./@#+-]+"$/;

/** Returns the command and its result, such as `get x → 1`. */
export function requestWords(request: ClientRequest): string {
  const { text, reply } = request;
  const command = withoutQuotes(text)
    .replace(/^txn (?:then )?/, '')
    .replace(/(\bset \S+) = /g, '$1 ')
    .replace(/(\bincr \S+) by 1\b/g, '$1')
    .replace(/, expires in (\d+) ms/g, (_, ms: string) => ` TTL ${ttlText(Number(ms))}`);
  const words = shortened(command, COMMAND_CHARS_MAX);
  if (reply?.kind !== 'ok' || isInDoubt(request) || reply.text === NOT_RECORDED) return words;
  const result = returnedValues(reply.text) ?? resultOf(request, reply.text);
  return result === null ? words : `${words} → ${shortened(result, RESULT_CHARS_MAX)}`;
}

function ttlText(ms: number): string {
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000} h`;
  return ms % 1000 === 0 ? `${ms / 1000} s` : `${ms} ms`;
}

/** Returns whether the reply to a conditional write says that its condition did not hold. */
function isUnmet({ command, reply }: ClientRequest): boolean {
  return (
    ['set', 'cas', 'txn'].includes(command) &&
    /^"(?:success|succeeded|written)":false/.test(reply?.text ?? '')
  );
}

/** Returns the values in the reply to a JSON transaction, or null if it has none. The reply can be abridged. */
function returnedValues(text: string): string | null {
  if (!/^"succeeded":\w+,"results":/.test(text)) return null;
  const values = Array.from(text.matchAll(RETURNED_VALUE), ([, value = '']) => value);
  const shown = values.map((value) => (value === 'null' ? '(nil)' : /^[[{]/.test(value) ? '…' : value));
  return shown.length === 0 ? null : withoutQuotes(shown.join(', '));
}

/** Reduces the fields of a JSON reply to its value, or else to its success. Returns null if it reports no success. */
function resultOf({ command }: ClientRequest, text: string): string | null {
  if (command === 'get' && text === 'null') return '(nil)';
  const [, success] = /^"(?:success|succeeded|written)":(true|false)/.exec(text) ?? [];
  if (success !== undefined) return success === 'true' ? 'OK' : null;
  const [, value = text] = /^("(?:[^"\\]|\\.)*"|[\w.-]+),"\w+":/.exec(text) ?? [];
  return withoutQuotes(value);
}

function withoutQuotes(text: string): string {
  return text.replace(QUOTED_TEXT, (quoted) => (PLAIN_WORD.test(quoted) ? quoted.slice(1, -1) : quoted));
}

export function requestDetail({ node, at, reply, fault }: ClientRequest): string {
  if (reply === undefined || reply.isAfterClose || fault !== undefined) return `n${node}`;
  const ms = reply.at - at;
  if (ms < SHOWN_MS_MIN) return `n${node}`;
  const duration = ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
  return `n${node}, ${duration}`;
}

export function requestNote(request: ClientRequest): string | undefined {
  const { isStale, repeatOf, appliedAs, entry } = request;
  const notes = [
    isStale && 'stale read',
    appliedAs !== undefined ? 'deduplicated retry' : repeatOf !== undefined && 'retry',
    endNote(request),
    isUnmet(request) && !isInDoubt(request) && 'condition failed',
    request.isUnchanged && request.reply?.kind !== 'error' && 'changed nothing',
    entry?.fate === 'replaced' && 'never committed',
  ];
  return notes.filter(Boolean).join(', ') || undefined;
}

function endNote(request: ClientRequest): string | false {
  const { fault, reply, noReply } = request;
  if (fault?.kind === 'lose-request') return 'request lost';
  if (fault?.kind === 'lose-reply' && noReply !== undefined) return 'reply lost';
  if (request.discardedAt !== undefined) return 'held, lost with its node';
  const held = fault?.kind === 'hold-request' && 'held';
  if (request.clientEndedAt !== undefined) return held ? 'held, no reply' : 'client left';
  if (reply === undefined && noReply === undefined) return held || 'waiting';
  if (isInDoubt(request))
    return `${held ? 'held, ' : ''}${reply?.kind === 'timeout' ? 'timed out' : 'no reply'}`;
  return reply?.kind === 'error' ? shortened(reply.text, RESULT_CHARS_MAX) : held;
}
