// Selects requests at their arrival, and strikes them with the armed faults of a client's link. Both protocols offer it
// each read or write of keys that they are about to execute.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { ClientFaultTrigger, Strike, TriggerTokens } from '../../protocol/control/client-fault.ts';
import type { KillTrigger } from '../../protocol/control/kill-point.ts';
import type { ConnectionReports, DescribedRequest } from './request-reporter.ts';
import type { WriteProgress } from './requester.ts';

/** The members of `ClientConnection` that a fault uses. */
interface InterceptedConnection {
  readonly id: number;
  readonly closed: boolean;
  readonly reports: ConnectionReports | null;
  progress: WriteProgress | null;
  whenAnswered(slot: number, run: () => void): void;
  sever(lastSlot: number): void;
  readAhead(): void;
}

/** A request that has not been executed yet. A transaction is one request. */
export interface ArrivedRequest {
  connection: InterceptedConnection;
  /** The slot of its reply. */
  slot: number;
  description: DescribedRequest;
  /** All keys that it names, unabridged. */
  keys: readonly ByteString[];
  execute(): void;
  /** Makes the later requests of the connection wait. */
  suspend(): void;
  /** Ends `suspend`. */
  resume(): void;
}

/**
 * The writes that are executed alone: after the earlier requests of their connection have their results, and before the
 * later ones start. A kill at such a write therefore splits a pipeline exactly there.
 */
export interface IsolatedWrites {
  includes(request: ArrivedRequest): boolean;
  /** Executes the write, whose connection is suspended, and resumes the connection after the result. */
  execute(request: ArrivedRequest): void;
  /** Notes a command that the node has rejected without executing it. */
  rejected?(command: string): void;
  stop?(): void;
}

/** Isolates the writes at which a kill can be due. */
export function writesOf(keys: KillTrigger['keys']): IsolatedWrites {
  return {
    includes: (request) => mayChange(request, keys),
    execute(request) {
      request.connection.whenAnswered(request.slot, request.resume);
      request.execute();
    },
  };
}

/** Returns whether a write can change a selected key. One that names no key, such as FLUSHALL, can change any. */
export function mayChange(request: ArrivedRequest, keys: KillTrigger['keys']): boolean {
  return request.keys.length === 0 || namesKey(request, keys);
}

export class RequestInterceptor {
  readonly #tokens: TriggerTokens;
  /** Reports a strike to the parent. */
  readonly onStrike: (strike: Strike) => void;
  #triggers: readonly ClientFaultTrigger[] = [];
  #isolated: IsolatedWrites | null = null;
  /** By trigger ID. */
  readonly #held = new Map<number, ArrivedRequest>();

  constructor(tokens: TriggerTokens, onStrike: (strike: Strike) => void) {
    this.#tokens = tokens;
    this.onStrike = onStrike;
  }

  /** While this is false, the protocols need not call `intercept`. */
  get isArmed(): boolean {
    return this.#triggers.length > 0 || this.isIsolating;
  }

  /** While this is true, the replies to the requests of one read leave together, as those of Redis do. */
  get isIsolating(): boolean {
    return this.#isolated !== null;
  }

  /** Replaces the isolated writes. */
  isolate(writes: IsolatedWrites | null): void {
    this.#isolated?.stop?.();
    this.#isolated = writes;
  }

  rejected(command: string): void {
    this.#isolated?.rejected?.(command);
  }

  /** Replaces the triggers. Held requests stay held. */
  arm(triggers: readonly ClientFaultTrigger[]): void {
    this.#triggers = triggers;
  }

  /** Returns true if a fault has struck the request, or if it is isolated. The caller must then not execute it. */
  intercept(request: ArrivedRequest): boolean {
    const trigger = this.#claimTrigger(request);
    if (trigger === undefined) return this.#executeAlone(request);
    const { connection, slot, description } = request;
    this.onStrike({ triggerId: trigger.id, client: description.clientName, text: description.text });
    connection.reports?.struck(slot, trigger.fault);
    request.suspend();
    switch (trigger.fault) {
      case 'lose-request':
        connection.sever(slot - 1);
        break;
      case 'lose-reply':
        connection.sever(slot);
        request.execute();
        break;
      case 'hold-request':
        this.#held.set(trigger.id, request);
        connection.readAhead();
        break;
    }
    return true;
  }

  /** Executes the request that the trigger holds, if there is one, and resolves when it has its result. */
  release(triggerId: number): Promise<void> {
    const request = this.#held.get(triggerId);
    if (request === undefined) return Promise.resolve();
    this.#held.delete(triggerId);
    const { connection, slot, description } = request;
    return new Promise((resolve) => {
      const finish = (): void => {
        connection.reports?.flush();
        resolve();
      };
      connection.reports?.released(slot);
      // The node does not serve a read whose connection has closed.
      if (connection.closed && !description.isWrite) finish();
      else connection.whenAnswered(slot, finish);
      request.execute();
      request.resume();
    });
  }

  #executeAlone(request: ArrivedRequest): boolean {
    const writes = this.#isolated;
    if (!request.description.isWrite || !writes?.includes(request)) return false;
    request.suspend();
    request.connection.whenAnswered(request.slot - 1, () => writes.execute(request));
    return true;
  }

  /** Every trigger counts the request. If several are due, the oldest strikes and the others remain due. */
  #claimTrigger(request: ArrivedRequest): ClientFaultTrigger | undefined {
    const due = this.#triggers.filter(
      (trigger) => isSelected(request, trigger) && this.#tokens.count(trigger.tokenPath) >= trigger.nth,
    );
    const claimed = due.find(({ tokenPath }) => this.#tokens.claim(tokenPath));
    this.#triggers = this.#triggers.filter((trigger) => trigger !== claimed);
    return claimed;
  }
}

function isSelected(request: ArrivedRequest, { client, keys }: ClientFaultTrigger): boolean {
  if (client !== null && client !== request.description.clientName) return false;
  return keys === null || namesKey(request, keys);
}

function namesKey(request: ArrivedRequest, keys: KillTrigger['keys']): boolean {
  return request.keys.some((key) => ('only' in keys ? key === keys.only : key.startsWith(keys.prefix)));
}
