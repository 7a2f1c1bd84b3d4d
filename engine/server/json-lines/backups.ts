// Backups in progress: each reads a view of all keys as of one entry, page by page as its client asks for them, while
// writes go on. A view costs a copy of every record that changes before it is read, so their number and the time
// between two pages are bounded. [K6, K11]

import type { Keyspace } from '../../kv/keyspace.ts';
import type { RecordsView } from '../../kv/records/records-view.ts';
import type { Clock } from '../../platform/clock.ts';
import type { BackupRequest, PageForm, RequestId } from '../../protocol/json-lines/line.ts';
import { PageEncoder } from '../../protocol/json-lines/page-encoder.ts';
import { backupReply } from '../../protocol/json-lines/page-reply.ts';
import { errorReply } from '../../protocol/json-lines/reply.ts';
import type { ReadServer } from '../requests/read-server.ts';

/** The time that reads may take in one event-loop iteration. */
type ReadBudget = Pick<ReadServer, 'isTurnOver' | 'spent'>;

interface BackupClient {
  readonly closed: boolean;
}

interface Backup {
  /** Who asked for the last page. */
  client: BackupClient;
  records: RecordsView;
  form: PageForm;
  revision: number;
  /** The cluster's time when the backup began: keys that had expired by then are left out. */
  time: number;
  /** `ClusterTime.datesAhead` when the backup began. All pages use the same, so that their `expires_at` agree. */
  datesAhead: number;
  /** Keys when it began. */
  count: number;
  /** Number of the next page. A page can be read only once, even if its reply was lost. */
  page: number;
  /** Milliseconds of the node's monotonic clock. */
  usedAt: number;
  /** The next page, if it was read ahead. */
  ahead: Page | null;
}

interface Page {
  items: PageEncoder;
  isLast: boolean;
}

const BACKUPS_MAX = 4;
const IDLE_MS_MAX = 30_000;
/** A connected client may pause for longer, as at a passphrase prompt, while its view holds few copies. */
const PAUSE_MS_MAX = 30 * 60_000;
const PAUSED_BYTES_MAX = 64 * 1024 * 1024;
const IDLE_MS_WHEN_FULL = 3000;
const PAGE_BYTES = 256 * 1024;
const PAGE_EXPIRED_MAX = 4096;
const NOT_UNDER_WAY =
  'the backup cursor is not valid on this node: it has expired or was already used, or the node has restarted; start a new backup';

export class Backups {
  readonly #keyspace: Keyspace;
  readonly #clock: Pick<Clock, 'now' | 'nextTurn'>;
  readonly #budget: ReadBudget;
  readonly #backups = new Map<number, Backup>();
  /** Starts at a random number, so that a cursor from before a restart or of another node matches no backup here. */
  #lastId: number;

  constructor(keyspace: Keyspace, clock: Pick<Clock, 'random' | 'now' | 'nextTurn'>, budget: ReadBudget) {
    this.#keyspace = keyspace;
    this.#clock = clock;
    this.#budget = budget;
    this.#lastId = Math.floor(clock.random() * 2 ** 47);
  }

  /** Returns the reply with the first page. The backup shows the state as it is applied now. */
  begin(
    { id, form }: Pick<BackupRequest, 'id' | 'form'>,
    client: BackupClient,
    now: number,
    datesAhead = 0,
  ): string | Uint8Array {
    if (this.#backups.size >= BACKUPS_MAX) {
      const idle = [...this.#backups].filter(([, { usedAt }]) => now - usedAt > IDLE_MS_WHEN_FULL);
      // Whoever has lost its connection may go on with another one, but is more likely gone.
      const makesWay = idle.find(([, { client }]) => client.closed) ?? idle[0];
      if (makesWay !== undefined) this.#end(...makesWay);
    }
    if (this.#backups.size >= BACKUPS_MAX) {
      return errorReply(
        id,
        'UNAVAILABLE',
        `this node is already serving ${BACKUPS_MAX} backups; try again later`,
      );
    }
    const { records, revision, time } = this.#keyspace.view();
    const { keys: count } = this.#keyspace.status();
    const begun = {
      client,
      records,
      form,
      revision,
      time,
      datesAhead,
      count,
      page: 0,
      usedAt: now,
      ahead: null,
    };
    this.#backups.set(++this.#lastId, begun);
    return this.continue(id, client, `${this.#lastId}.0`, now);
  }

  /** Returns the reply with the page that the cursor names, or an error. */
  continue(id: RequestId, client: BackupClient, cursor: string, now: number): string | Uint8Array {
    const [number = '', page = ''] = cursor.split('.');
    const backup = this.#backups.get(Number(number));
    if (backup === undefined || page !== String(backup.page)) return errorReply(id, 'REFUSED', NOT_UNDER_WAY);
    const { items, isLast } = backup.ahead ?? readPage(backup);
    backup.ahead = null;
    backup.client = client;
    backup.page++;
    backup.usedAt = now;
    if (isLast) this.#end(Number(number), backup);
    else this.#readAhead(Number(number));
    const { revision, count } = backup;
    return backupReply(id, items, { cursor: isLast ? null : `${number}.${backup.page}`, revision, count });
  }

  /**
   * Reads the next page while the client processes this one, unless other reads have used up the budget. The first
   * event-loop iteration sends the reply.
   */
  #readAhead(number: number): void {
    this.#clock.nextTurn(() =>
      this.#clock.nextTurn(() => {
        const backup = this.#backups.get(number);
        if (backup?.ahead !== null || this.#budget.isTurnOver) return;
        const startedAt = this.#clock.now();
        backup.ahead = readPage(backup);
        this.#budget.spent(this.#clock.now() - startedAt);
      }),
    );
  }

  /** Ends the backups that are idle for too long. `now`: milliseconds of the node's monotonic clock. */
  expire(now: number): void {
    for (const [id, backup] of this.#backups) {
      const mayPause = !backup.client.closed && backup.records.keptBytes <= PAUSED_BYTES_MAX;
      if (now - backup.usedAt > (mayPause ? PAUSE_MS_MAX : IDLE_MS_MAX)) this.#end(id, backup);
    }
  }

  #end(id: number, { records }: Backup): void {
    records.release();
    this.#backups.delete(id);
  }
}

function readPage({ records, form, time, datesAhead }: Backup): Page {
  const items = new PageEncoder({ form, datesAhead, bytesExpected: PAGE_BYTES * 1.25 });
  let expired = 0;
  const hasMore = records.read((fields) => {
    if (fields.expiresAt !== 0 && fields.expiresAt <= time) return ++expired < PAGE_EXPIRED_MAX;
    items.add(fields);
    return items.length < PAGE_BYTES;
  });
  return { items, isLast: !hasMore };
}
