// Checks the promises of Raft while the cluster runs: on the reports of its nodes, by the rules for tapes, and on the answers to
// the panel's own clients. It does not see other clients.

import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client-api.ts';
import type { Timer } from '../../../engine/client/timer.ts';
import { type ClusterEngine, PROFILES } from '../../../engine/protocol/control/engine-profile.ts';
import type { StepView } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterItem, Judgement } from '../../analysis/model/cluster-view.ts';
import type { TapeLine } from '../../analysis/model/recording-line.ts';
import { NodeJudges } from '../../checkers/recording/node-judges.ts';
import type { FaultTracker } from '../../cluster/failover/fault-tracker.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { AcknowledgedWrites } from '../clients/acknowledged-writes.ts';
import type { KeyClient } from '../console/console-keys.ts';
import { type AnsweredOperation, ClientJudge } from './client-checker.ts';
import { type Observer, observedClient, oneNodeObserver } from './observed-client.ts';
import { SlowOperations } from './slow-operations.ts';
import { StaleReads } from './stale-reads.ts';

const TELL_INTERVAL_MS = 1000;
const FINDINGS_MAX = 50;

type Finding = Pick<StepView['violations'][number], 'rule' | 'message' | 'operations'>;
type WriteListener = Pick<FaultTracker, 'step'>;

export class LiveJudge {
  readonly acknowledged = new AcknowledgedWrites();
  readonly #tell: (item: ClusterItem) => void;
  readonly #answersNameEntries: boolean;
  readonly #writes: WriteListener | undefined;
  readonly #clients = new ClientJudge();
  readonly #operations = new SlowOperations();
  #nodes = new NodeJudges();
  #broken: Judgement['broken'] = null;
  #witnesses: Judgement['witnesses'];
  #findings: Finding[] = [];
  /** Null outside a sandbox. */
  readonly #staleReads: StaleReads | null;
  #timer: Timer | null = null;

  /** `tell`: the judgement and some of the operations, at most once a second, and never when nothing is new. */
  constructor(
    tell: (item: ClusterItem) => void,
    engine: ClusterEngine,
    { isSandbox, writes }: { isSandbox: boolean; writes?: WriteListener } = { isSandbox: false },
  ) {
    this.#writes = writes;
    const onStale = (message: string, operations: Finding['operations']): void =>
      this.#found({ rule: 'linearizable', message, from: wallClockMs(), to: wallClockMs() }, operations);
    this.#staleReads = isSandbox ? new StaleReads(onStale) : null;
    this.#answersNameEntries = PROFILES[engine].replyIndex === 'index';
    this.#tell = tell;
  }

  readonly #observer: Observer = {
    attempted: (attempt) => this.#writes?.step({ type: 'attempt', ...attempt }),
    answered: (operation, receipt, keys) => this.#answered(operation, receipt, keys),
    changed: (keys, index) => this.acknowledged.add(keys, index),
    ended: (operation) => {
      this.#operations.add(operation);
      this.#tellSoon();
    },
  };

  /** Returns a client whose answers are checked. */
  readonly observe = <Observed extends Partial<Client>>(client: Observed): Observed =>
    observedClient(client, this.#observer);

  /** Like `observe`, for a client that uses only one node. Its writes start no outage. */
  readonly observeOneNode = (client: Client): Client =>
    observedClient(client, oneNodeObserver(this.#observer));

  /** Like `observe`, for a request in step mode. In a sandbox, the values that reads return are checked too. */
  readonly observeStep = (client: KeyClient, isRetry = false, name?: string): KeyClient =>
    this.#staleReads?.observe(this.observe(client), isRetry, name) ?? this.observe(client);

  /** The violations since the last reset, oldest first. A rule about nodes appears once. */
  get findings(): readonly Finding[] {
    return this.#findings;
  }

  /** The first promise that was broken, in words, or null. */
  get violation(): string | null {
    return this.#broken?.message ?? null;
  }

  /** A line of the tape; `at`: milliseconds since 1970. */
  check(line: TapeLine, at: number): void {
    const broken = this.#nodes.checkAt(line, at);
    if (broken !== null) this.#found(broken);
  }

  /** Adds a violation that was found elsewhere, unless its rule has one already. */
  reportOnce({ rule, message }: { rule: string; message: string }): void {
    if (this.#findings.some((known) => known.rule === rule)) return;
    this.#found({ rule, message, from: wallClockMs(), to: wallClockMs() });
  }

  /** Marks the violation as dismissed, so that the next one is reported. A loss has made the earlier replies obsolete. */
  dismiss(): void {
    if (this.#broken === null) return;
    this.#broken = { ...this.#broken, isDismissed: true };
    this.#clients.forget();
    this.acknowledged.forget();
    this.#tellSoon();
    this.flush();
  }

  /** To be called when a new cluster begins. */
  forget(): void {
    this.#clients.forget();
    this.acknowledged.forget();
    this.#clients.operations = 0;
    this.#operations.take();
    this.#nodes = new NodeJudges();
    this.#broken = null;
    this.#witnesses = undefined;
    this.#findings = [];
    this.#staleReads?.forget();
  }

  /** Reports what is new now, instead of within a second. */
  flush(): void {
    if (this.#timer === null) return;
    clearTimeout(this.#timer);
    this.#timer = null;
    const judgement = {
      operations: this.#clients.operations,
      broken: this.#broken,
      ...(this.#witnesses && { witnesses: this.#witnesses }),
    };
    this.#tell({ type: 'judgement', judgement });
    const operations = this.#operations.take();
    if (operations.length > 0) this.#tell({ type: 'operations', operations });
  }

  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #answered(operation: AnsweredOperation, { nodeId, node, term }: Receipt, keys: readonly string[]): void {
    const found = this.#clients.judge(operation);
    if (found !== null && this.#staleReads === null) {
      const { witnesses, ...broken } = found;
      this.#witnesses ??= witnesses;
      this.#found({ rule: 'linearizable', ...broken });
    }
    if (term === null) return;
    const { what, index, at, key, isWrite } = operation;
    this.#writes?.step({
      type: 'acknowledged',
      write: { index, term, at, keys, isSet: isWrite && key !== null, isRestore: what === 'bulkLoad' },
    });
    if (!this.#answersNameEntries) return;
    const lost = this.#nodes.checkAnswerAt({ index, term }, String(nodeId ?? node), at);
    if (lost !== null) this.#found(lost);
  }

  /** The judgement keeps only the first violation, because later ones may be its consequences. */
  #found(broken: NonNullable<Judgement['broken']>, operations?: Finding['operations']): void {
    if (this.#broken === null || this.#broken.isDismissed) this.#broken = broken;
    // One report of a node can break several rules.
    for (const { rule, message } of [...this.#nodes.findings, broken]) {
      const isKnown = this.#findings.some((known) => known.message === message);
      if (isKnown || this.#findings.length >= FINDINGS_MAX) continue;
      this.#findings.push({ rule, message, ...(operations && message === broken.message && { operations }) });
    }
    this.#tellSoon();
  }

  #tellSoon(): void {
    this.#timer ??= setTimeout(() => this.flush(), TELL_INTERVAL_MS);
  }
}
