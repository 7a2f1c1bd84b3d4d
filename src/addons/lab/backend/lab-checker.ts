// Applies the rules for recordings to a user's programs while they run.

import type { ClusterItem, Judgement } from '../../../analysis/model/cluster-view.ts';
import type { FindingView } from '../../../analysis/model/finding-view.ts';
import type { TapeHeader, TapeLine } from '../../../analysis/model/recording-line.ts';
import type { TapeReader } from '../../../analysis/recording/reader.ts';
import { sameJson } from '../../../analysis/reducer/reduce.ts';
import { NodeJudges } from '../../../checkers/recording/node-judges.ts';
import type { Finding } from '../../../checkers/recording/rules.ts';
import { FindingLog } from '../../../playback/finding-log.ts';
import { ClientHistories } from './client-histories.ts';

const AFTER_DISK_LOSS =
  'A node had lost its disk in an earlier restart. Raft does not tolerate that, so this may not be a bug.';

export class LabChecker {
  readonly #publish: (judgement: Judgement) => void;
  readonly #nodes: NodeJudges;
  readonly #clients: ClientHistories;
  readonly #log: FindingLog;
  #clientFinding: Finding | null = null;
  #lineNumber = 0;
  /** The `t` of the first restart. */
  #diskLostAt = Number.POSITIVE_INFINITY;
  #published: Judgement = { operations: 0, broken: null, findings: [] };

  constructor(header: TapeHeader, reader: TapeReader, publish: (judgement: Judgement) => void) {
    this.#publish = publish;
    this.#nodes = new NodeJudges(header);
    this.#clients = new ClientHistories(header);
    this.#log = new FindingLog(reader);
  }

  /** `items`: what the reader derived from the line. A new violation is published immediately. */
  add(line: TapeLine, items: readonly ClusterItem[]): void {
    const numbered = { number: ++this.#lineNumber, line };
    if (line.process !== undefined) {
      if (this.#clientFinding === null) this.#clients.add(numbered);
      return;
    }
    if (line.life === 'wiped') this.#diskLostAt = Math.min(this.#diskLostAt, line.t);
    this.#log.add(numbered, items);
    if (this.#nodes.check(numbered) !== null) this.#publishChanges();
  }

  /** Checks the client history, and publishes the counts and hints that have changed. */
  update(): void {
    this.#clientFinding ??= this.#clients.check();
    this.#publishChanges();
  }

  #qualify(finding: Finding): Finding {
    const { at = 0, details = [] } = finding;
    return at < this.#diskLostAt ? finding : { ...finding, details: [...details, AFTER_DISK_LOSS] };
  }

  #publishChanges(): void {
    const { findings, hints } = this.#nodes;
    const all = this.#clientFinding === null ? findings : [...findings, this.#clientFinding];
    const views = this.#log.views({ findings: all.map((finding) => this.#qualify(finding)), hints });
    const first = views.find(({ isHint }) => !isHint);
    const broken = this.#published.broken ?? (first === undefined ? null : brokenOf(first));
    const judgement = { operations: this.#clients.verified, broken, findings: views };
    if (sameJson(judgement, this.#published)) return;
    this.#published = judgement;
    this.#publish(judgement);
  }
}

function brokenOf({ rule, sentences: [sentence = ''], witnesses, at }: FindingView): Judgement['broken'] {
  return { rule, message: sentence.replace(/\.$/, ''), from: witnesses[0]?.at ?? at, to: at };
}
