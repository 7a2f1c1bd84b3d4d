// Checks the promises of Raft while the cluster runs: on the reports of its nodes, by the rules for tapes, and on the answers to
// the panel's own clients. It does not see other clients.

import { NodeJudges } from '../../../engine/analysis/checks/recording/check-recording.ts';
import type { ClusterItem, Judgement } from '../../../engine/analysis/model/cluster-view.ts';
import type { TapeLine } from '../../../engine/analysis/model/recording-line.ts';
import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client.ts';
import type { FailoverStopwatch } from '../../../engine/cluster/failover/failover-stopwatch.ts';
import { type ClusterEngine, PROFILES } from '../../../engine/protocol/control/engine-profile.ts';
import { type AnsweredOperation, ClientJudge } from './client-checker.ts';
import { observedClient } from './observed-client.ts';
import { SlowOperations } from './slow-operations.ts';

const TELL_INTERVAL_MS = 1000;

export class LiveJudge {
  readonly #tell: (item: ClusterItem) => void;
  readonly #stopwatch: Pick<FailoverStopwatch, 'unanswered'>;
  readonly #answersNameEntries: boolean;
  readonly #clients = new ClientJudge();
  readonly #operations = new SlowOperations();
  #nodes = new NodeJudges();
  #broken: Judgement['broken'] = null;
  #timer: NodeJS.Timeout | null = null;

  /** `tell`: the judgement and some of the operations, at most once a second, and never when nothing is new. */
  constructor(
    tell: (item: ClusterItem) => void,
    stopwatch: Pick<FailoverStopwatch, 'unanswered'>,
    engine: ClusterEngine,
  ) {
    this.#answersNameEntries = PROFILES[engine].replyIndex === 'index';
    this.#stopwatch = stopwatch;
    this.#tell = tell;
  }

  /** Returns a client whose answers are checked. */
  readonly observe = (client: Client): Client =>
    observedClient(client, {
      answered: (operation, receipt) => this.#answered(operation, receipt),
      ended: (operation) => {
        if (operation.outcome === 'unknown' || operation.outcome === 'failed')
          this.#stopwatch.unanswered(operation.from, operation.outcome);
        this.#operations.add(operation);
        this.#tellSoon();
      },
    });

  /** The first promise that was broken, in words, or null. */
  get violation(): string | null {
    return this.#broken?.message ?? null;
  }

  /** A line of the tape; `at`: milliseconds since 1970. */
  check(line: TapeLine, at: number): void {
    const broken = this.#nodes.checkAt(line, at);
    if (broken !== null) this.#found(broken);
  }

  /** To be called when a new cluster begins. */
  forget(): void {
    this.#clients.forget();
    this.#clients.operations = 0;
    this.#operations.take();
    this.#nodes = new NodeJudges();
    this.#broken = null;
  }

  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #answered(operation: AnsweredOperation, { nodeId, node, term }: Receipt): void {
    const found = this.#clients.judge(operation);
    if (found !== null) this.#found({ rule: 'linearizable', ...found });
    if (term === null || !this.#answersNameEntries) return;
    const lost = this.#nodes.checkAnswerAt(
      { index: operation.index, term },
      String(nodeId ?? node),
      operation.at,
    );
    if (lost !== null) this.#found(lost);
  }

  /** Keeps only the first violation, because later ones may be its consequences. */
  #found(broken: NonNullable<Judgement['broken']>): void {
    this.#broken ??= broken;
    this.#tellSoon();
  }

  #tellSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      const judgement = { operations: this.#clients.operations, broken: this.#broken };
      this.#tell({ type: 'judgement', judgement });
      const operations = this.#operations.take();
      if (operations.length > 0) this.#tell({ type: 'operations', operations });
    }, TELL_INTERVAL_MS);
  }
}
