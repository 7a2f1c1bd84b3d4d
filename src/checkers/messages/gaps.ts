// Collects what the rules per message could not understand. With any such gap, a recording does not pass.
import type { TapeLine } from '../../analysis/model/recording-line.ts';

const TYPES_MAX = 4;
const TYPE_LENGTH_MAX = 60;

export class Gaps {
  hasGrants = false;
  hasSaves = false;
  hasSavedVotes = false;
  /** Whether a RequestVote has shown a log with entries, which proves that the program fills in those fields. */
  describesLogs = false;
  /** Whether a candidate showed an empty log after it had acknowledged entries, before any such proof. */
  hasUndescribedLog = false;
  /** The first type of request that had entries which were not read. */
  partlyReadType: string | undefined;
  readonly #unreadTypes = new Set<string>();

  /** Takes a message of an unknown type, or a request without a term. */
  addUnread({ type = '' }: TapeLine): void {
    if (this.#unreadTypes.size < TYPES_MAX) this.#unreadTypes.add(type.slice(0, TYPE_LENGTH_MAX));
  }

  get hasUnreadMessages(): boolean {
    return this.#unreadTypes.size > 0;
  }

  /** Complete sentences. */
  get problems(): string[] {
    const problems: string[] = [];
    if (this.hasUnreadMessages)
      problems.push(
        `Messages of type ${[...this.#unreadTypes].map((type) => JSON.stringify(type)).join(', ')} were not understood, so the rules that need every vote and acknowledgment were not checked.`,
      );
    if (this.partlyReadType !== undefined)
      problems.push(
        `${this.partlyReadType} carried entries or other data that were not read, so the logs of its receivers and the later commits were not checked. Only one list of entries in AppendEntries and one snapshot in InstallSnapshot can be read.`,
      );
    if (this.hasGrants && this.hasSaves && !this.hasSavedVotes)
      problems.push('No vote was identified in the saved state, so saved votes were not checked.');
    if (this.hasUndescribedLog)
      problems.push(
        'A candidate sent RequestVote with last log index 0 after it had acknowledged entries, and no earlier request had another index. Either the requests do not describe the log (§5.4.1) or the candidate lost its log. The recording does not show which.',
      );
    return problems;
  }
}
