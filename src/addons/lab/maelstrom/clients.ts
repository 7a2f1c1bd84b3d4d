// The clients of the lin-kv workload. They send requests, interpret replies and record the history.
import { findUnsafePart, type JsonValue } from '../../../checkers/linearizability/json-values.ts';
import { type Body, excerpt, idText, type Message } from './message.ts';
import type { NodeProcess } from './node-process.ts';
import type { ClientRequest, ClientResult, OperationCounts, Report, Untimed } from './types.ts';

const KEY_MISSING = 20;
/** Maelstrom's error codes that guarantee that the operation had no effect. */
const DEFINITE_CODES = new Set([1, 10, 11, 12, 14, KEY_MISSING, 21, 22, 30]);
const PENDING_MAX = 1000;
const REQUEST_LENGTH_MAX = 4096;
const TIMER_MS_MAX = 2 ** 31 - 1;

interface Pending {
  request: ClientRequest;
  messageId: number;
  finish(result: ClientResult): void;
}

export class Clients {
  readonly counts: OperationCounts = { ok: 0, fail: 0, info: 0, writes: 0, lastError: null };
  readonly #observe: (observation: Untimed) => void;
  readonly #report: Report;
  /** By client name. A client has one operation at a time. */
  readonly #pending = new Map<string, Pending>();
  #lastMessageId = 0;

  constructor(observe: (observation: Untimed) => void, report: Report) {
    this.#observe = observe;
    this.#report = report;
  }

  /** Throws, and records nothing, for a request that cannot be sent. */
  call(request: ClientRequest, dest: string, node: NodeProcess, timeoutMs: number): Promise<ClientResult> {
    const { f, ...fields } = request;
    const expected = findUnsafePart(fields);
    if (expected !== null) throw new Error(`A key or value must be ${expected}.`);
    if (JSON.stringify(fields).length > REQUEST_LENGTH_MAX)
      throw new Error(`A request can have at most ${REQUEST_LENGTH_MAX} characters. Use a shorter value.`);
    if (this.#pending.size >= PENDING_MAX)
      throw new Error(`${PENDING_MAX} operations are already pending. Wait for some of them to finish.`);
    const client = this.#idleClient();
    const messageId = ++this.#lastMessageId;
    const value = f === 'read' ? null : f === 'write' ? request.value : [request.from, request.to];
    this.#observe({ kind: 'line', line: { process: client, type: 'invoke', f, key: request.key, value } });
    return new Promise((resolve) => {
      const finish = (result: ClientResult): void => {
        if (this.#pending.get(client)?.messageId !== messageId) return;
        clearTimeout(timer);
        this.#pending.delete(client);
        this.#complete(client, request, result);
        resolve(result);
      };
      const timer = setTimeout(
        () => finish({ type: 'info', code: null, text: `no reply within ${timeoutMs / 1000} s` }),
        Math.min(timeoutMs, TIMER_MS_MAX),
      );
      this.#pending.set(client, { request, messageId, finish });
      const text = JSON.stringify({ src: client, dest, body: { type: f, msg_id: messageId, ...fields } });
      const lose = () => finish({ type: 'fail', code: null, text: `${dest} is unreachable` });
      node.send({ text, arrive: () => true, lose }, true);
    });
  }

  /** Any node may reply. A late or repeated reply is ignored. */
  receive(sender: string, { dest, body }: Message): void {
    const messageId = idText(body.in_reply_to);
    const pending = this.#pending.get(dest);
    if (messageId === null)
      this.#report(
        'unpairedClientReply',
        `${sender} sent "${excerpt(body.type)}" to a client without "in_reply_to", so the client ignored it. Copy the request's "msg_id" into that field.`,
      );
    else if (pending !== undefined && messageId === String(pending.messageId))
      pending.finish(this.#resultOf(sender, pending.request, body));
  }

  /** Ends the pending operations with an unknown outcome. */
  close(): void {
    const { lastError } = this.counts;
    for (const { finish } of [...this.#pending.values()])
      finish({ type: 'info', code: null, text: 'no reply before the end of the run' });
    this.counts.lastError = lastError ?? this.counts.lastError;
  }

  #idleClient(): string {
    let number = 1;
    while (this.#pending.has(`c${number}`)) number += 1;
    return `c${number}`;
  }

  #resultOf(sender: string, { f }: ClientRequest, body: Body): ClientResult {
    if (body.type === 'error') {
      const code = typeof body.code === 'number' ? body.code : null;
      if (f === 'read' && code === KEY_MISSING) return { type: 'ok', value: null };
      const text = `error ${code ?? 'without a code'}${typeof body.text === 'string' ? `: ${excerpt(body.text)}` : ''}`;
      return { type: code !== null && DEFINITE_CODES.has(code) ? 'fail' : 'info', code, text };
    }
    if (body.type === `${f}_ok` && f !== 'read') return { type: 'ok', value: null };
    if (body.type === `${f}_ok` && isRecordable(body.value)) return { type: 'ok', value: body.value };
    const expected = f === 'read' ? '"read_ok" and the stored "value"' : `"${f}_ok"`;
    this.#report(
      'invalidReply',
      `${sender} replied to a ${f} with ${excerpt(JSON.stringify(body))}, so the outcome is unknown. Reply with ${expected}, or with "error" and a "code".`,
    );
    return { type: 'info', code: null, text: 'invalid reply' };
  }

  #complete(client: string, { f, key }: ClientRequest, result: ClientResult): void {
    this.counts[result.type] += 1;
    if (result.type !== 'ok') this.counts.lastError = result.text;
    else if (f !== 'read') this.counts.writes += 1;
    const outcome = result.type !== 'ok' ? { error: result.text } : f === 'read' && { value: result.value };
    this.#observe({ kind: 'line', line: { process: client, type: result.type, f, key, ...outcome } });
  }
}

function isRecordable(value: unknown): value is JsonValue {
  return findUnsafePart(value) === null && JSON.stringify(value).length <= REQUEST_LENGTH_MAX;
}
