// Connects the work on the open lesson to the window's storage and to links.
import { choiceText } from '../../analysis/model/choice.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { LessonView } from '../../analysis/model/lesson-view.ts';
import type { CallResult } from '../../shared/contract.ts';
import { placeWork, storeWork } from '../../shared/lessons/place-work.ts';
import { fillText } from '../../shared/lessons/texts.ts';
import { encodeWork, type LessonWork, type StoredWork } from '../../shared/link-format.ts';
import type { GoalChecker } from './goal-result.ts';
import { decodeRecords, type OpenedWork, type WorkOffer, type WorkOwner } from './open-work.ts';
import { answerResults, WorkRecord } from './work-record.ts';

export class ReaderWork {
  readonly record: WorkRecord;
  readonly #owner: WorkOwner;
  readonly #opened: OpenedWork;
  readonly #check: GoalChecker | undefined;
  #source: StoredWork['source'];
  #offers: readonly WorkOffer[];

  constructor(owner: WorkOwner, opened: OpenedWork, check: GoalChecker | undefined) {
    this.#owner = owner;
    this.#opened = opened;
    this.#check = check;
    this.#source = opened.source;
    this.#offers = opened.offers;
    const earlier = [opened.own, opened.linked].flatMap((work) => work ?? []);
    // With a new ID, a changed link cannot merge into its author's work.
    this.record = new WorkRecord(owner.lesson, earlier, opened.isFromLink ? undefined : earlier[0]?.id);
  }

  /** Replays the moves of outdated work against the current lesson. Call it before the lesson begins. */
  async checkOutdated(works = [this.#opened.own, this.#opened.linked]): Promise<void> {
    const { goals } = this.record.snapshot([]);
    if (this.#check && works.some((work) => work?.isOutdated) && Object.keys(goals).length > 0)
      this.record.confirmGoals(await this.#check(this.#owner.lesson, goals));
  }

  /** Returns the fields of the lesson's view that describe where the work comes from. */
  describe(): Pick<LessonView, 'isFromLink' | 'offers'> {
    const offers = this.#offers.map(({ origin, work }) => ({ origin, text: this.#summary(work) }));
    return {
      isFromLink: this.#opened.isFromLink || undefined,
      offers: offers.length > 0 ? offers : undefined,
    };
  }

  /** Continues the offered work at `index`, or declines all offers with null. */
  async adopt(index: number | null): Promise<void> {
    const offer = index === null ? null : this.#offers[index];
    if (offer === undefined) throw new Error('The lesson does not offer this work.');
    this.#offers = [];
    if (!this.#opened.isFromLink) this.#source = offer?.source ?? null;
    if (offer === null) return;
    this.record.absorb(offer.work);
    await this.checkOutdated([offer.work]);
  }

  /** Merges what other tabs have added to the reader's own work. Returns whether that changed anything. */
  absorb(kept: readonly string[]): boolean {
    const { isFromLink, key } = this.#opened;
    const stored = isFromLink ? undefined : decodeRecords(kept).find((record) => record.key === key);
    if (stored === undefined) return false;
    if (this.#source === undefined && stored.source !== undefined)
      [this.#source, this.#offers] = [stored.source, []];
    return this.record.absorb(placeWork(stored, this.#owner.lesson));
  }

  /** Returns the `work` of a link, if there is any. */
  link(current: LessonWork['current']): string | undefined {
    return this.record.save(current) === null ? undefined : encodeWork(this.#stored(current));
  }

  keep(current: LessonWork['current'], stop: number | undefined): NonNullable<CallResult<'lesson:work'>> {
    const { isFromLink, key } = this.#opened;
    const isWorthStoring = isFromLink
      ? this.#unchangedLink() === undefined
      : this.#source !== undefined || this.record.save(current, true) !== null;
    const work = encodeWork({ ...this.#stored(current), stop, key, source: this.#source });
    return { key: isWorthStoring ? key : null, work };
  }

  #stored(current: LessonWork['current']): StoredWork {
    const id = this.#unchangedLink()?.id ?? this.record.id;
    return storeWork({ ...this.record.snapshot(current), id }, this.#owner.name, this.#owner.lesson);
  }

  #unchangedLink(): LessonWork | undefined {
    const { isFromLink, linked } = this.#opened;
    return isFromLink && linked !== undefined && this.record.equals(linked) ? linked : undefined;
  }

  #summary(work: LessonWork): string {
    const answers = answerResults(this.#owner.lesson, work).flatMap(({ chosen, options }) =>
      chosen === null ? [] : `"${fillText(choiceText(chosen, options), null)}"`,
    );
    const goals = Object.values(work.goals).map(
      ({ moves }) => `a goal with ${counted(moves.length, 'move')}`,
    );
    return [...answers, ...goals].join(', ') || 'skipped questions';
  }
}
