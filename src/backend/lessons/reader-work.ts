// Connects the work on the open lesson to the window's storage and to links.
import { choiceText } from '../../analysis/model/choice.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { LessonView } from '../../analysis/model/lesson-view.ts';
import type { CallResult } from '../../shared/contract.ts';
import { describeLesson } from '../../shared/lessons/describe-lesson.ts';
import { placeWork } from '../../shared/lessons/place-work.ts';
import { fillText } from '../../shared/lessons/texts.ts';
import { encodeWork, hasWork, idsOf, type StoredWork } from '../../shared/lessons/work-format.ts';
import type { GoalChecker } from './goal-result.ts';
import { gradeAnswers } from './grade-answers.ts';
import { type OpenedWork, readRecords, recordsAt, type WorkOffer, type WorkOwner } from './open-work.ts';
import { WorkRecord } from './work-record.ts';

export class ReaderWork {
  readonly record: WorkRecord;
  readonly #owner: WorkOwner;
  readonly #opened: OpenedWork;
  readonly #check: GoalChecker | undefined;
  /** A changed link gets a new ID too, so that it cannot merge into its author's work. */
  #id: number;
  /** The IDs of all work that was merged into the record. */
  readonly #mergedIds = new Set<number>();
  #isStored: boolean;
  #source: StoredWork['source'];
  #offers: readonly WorkOffer[];

  constructor(owner: WorkOwner, opened: OpenedWork, check: GoalChecker | undefined) {
    const { stored, linked } = opened;
    this.#owner = owner;
    this.#opened = opened;
    this.#check = check;
    this.#id = stored[0]?.id ?? Math.floor(Math.random() * 2 ** 32);
    this.#isStored = stored.length > 0;
    this.#source = opened.source;
    this.#offers = opened.offers;
    this.record = new WorkRecord(owner.lesson);
    this.#merge(linked === undefined ? stored : [...stored, linked]);
  }

  /** Replays the moves from other versions of the lesson. Call it before the lesson begins. */
  async verify(): Promise<void> {
    if (this.#check) await this.record.verify(this.#check);
  }

  /** Returns the fields of the lesson's view that describe where the work comes from. */
  describe(): Pick<LessonView, 'isFromLink' | 'isLinkChanged' | 'offers'> {
    const { isFromLink } = this.#opened;
    const offers = this.#offers.map(({ origin, work }) => ({ origin, text: this.#summary(work) }));
    return {
      isFromLink: isFromLink || undefined,
      isLinkChanged: (isFromLink && this.#unchangedLink() === undefined) || undefined,
      offers: offers.length > 0 ? offers : undefined,
    };
  }

  /** Continues the offered work at `index`, or declines all offers with null. */
  async adopt(index: number | null): Promise<void> {
    const offer = index === null ? null : this.#offers[index];
    if (offer === undefined) throw new Error('The lesson does not offer this work.');
    this.#offers = [];
    if (!this.#opened.isFromLink) this.#source = offer?.source ?? null;
    if (offer !== null && this.#merge([offer.work])) await this.verify();
  }

  /** Merges what other tabs have stored. Resolves to whether that changed anything. */
  async absorb(kept: readonly string[]): Promise<boolean> {
    const stored = recordsAt(this.#opened.key, readRecords(kept, this.#owner.lesson));
    const [latest] = stored;
    if (latest === undefined) return false;
    this.#id = latest.id;
    this.#isStored = true;
    if (this.#source === undefined && latest.source !== undefined)
      [this.#source, this.#offers] = [latest.source, []];
    if (!this.#merge(stored)) return false;
    await this.verify();
    return true;
  }

  /** Returns the `work` of a link, if there is any. */
  link(current: StoredWork['current']): string | undefined {
    return hasWork(this.record.revisions) || current.length > 0
      ? encodeWork(this.#stored(current))
      : undefined;
  }

  keep(current: StoredWork['current'], stop: number | undefined): NonNullable<CallResult<'lesson:work'>> {
    const { isFromLink, key } = this.#opened;
    const isWorthStoring = isFromLink
      ? this.#unchangedLink() === undefined
      : this.#source !== undefined || this.record.revisions.length + current.length > 0;
    const work = encodeWork({ ...this.#stored(current), stop, key, source: this.#source });
    return { key: isWorthStoring ? key : null, work };
  }

  /** Returns whether the record has changed. */
  #merge(works: readonly StoredWork[]): boolean {
    // A teacher's link to a position has an ID but no work, and a whole class continues it.
    const started = works.filter(({ revisions }) => hasWork(revisions));
    for (const id of started.flatMap(idsOf)) this.#mergedIds.add(id);
    return this.record.absorb(works.flatMap(({ revisions }) => revisions));
  }

  #stored(current: StoredWork['current']): StoredWork {
    const id = this.#unchangedLink()?.id ?? this.#id;
    const continues = [...this.#mergedIds].filter((each) => each !== id);
    return {
      version: describeLesson(this.#owner.lesson).version,
      lesson: this.#owner.name,
      id,
      continues: continues.length > 0 ? continues : undefined,
      current,
      revisions: [...this.record.revisions],
    };
  }

  #unchangedLink(): StoredWork | undefined {
    const { isFromLink, linked } = this.#opened;
    return isFromLink && !this.#isStored && !this.record.isModified ? linked : undefined;
  }

  #summary({ revisions }: StoredWork): string {
    const { lesson } = this.#owner;
    const work = placeWork(revisions, lesson);
    const answers = gradeAnswers(lesson, work).flatMap(({ chosen, options }) =>
      chosen === null ? [] : `"${fillText(choiceText(chosen, options), null)}"`,
    );
    const goals = Object.values(work.goals).map(
      ({ attempts }) => `a goal with ${counted(attempts[0]?.moves.length ?? 0, 'move')}`,
    );
    return [...answers, ...goals].join(', ') || 'skipped questions';
  }
}
