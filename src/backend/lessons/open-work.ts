// Selects the work with which a lesson opens, from the window's stored records and a link.
import type { CallArgument } from '../../shared/contract.ts';
import { isWorkV1, type RecordV1, readRecordV1 } from '../../shared/legacy/work-v1.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { lessonNameOf } from '../../shared/lessons/lesson-name.ts';
import { placeWork } from '../../shared/lessons/place-work.ts';
import { isOutdated, readRecord, readWork } from '../../shared/lessons/read-work.ts';
import { countStops, scriptOf } from '../../shared/lessons/script.ts';
import type { StoredWork } from '../../shared/lessons/work-format.ts';

export interface WorkOwner {
  lesson: Lesson;
  name: string;
  /** The key of the reader's own work, which names the page and the lesson. */
  key: string;
}

/** Stored work that may belong to the lesson. Only the reader can tell. */
export interface WorkOffer {
  origin: 'release' | 'page' | 'link';
  source: string;
  work: StoredWork;
}

export interface OpenedWork {
  /** The records that the lesson continues, newest first. */
  stored: readonly StoredWork[];
  linked: StoredWork | undefined;
  /** Set if `linked` is not the reader's own work. `stored` then holds the reader's changes to it. */
  isFromLink: boolean;
  /** The key under which the work is stored from now on. */
  key: string;
  source: StoredWork['source'];
  offers: readonly WorkOffer[];
}

type Request = CallArgument<'lesson:start'>;

const LINK_KEY = / link -?\d+$/;

export function workOwner(request: Request, lesson: Lesson): WorkOwner {
  const { page = '' } = request;
  if ('name' in request) return { lesson, name: request.name, key: `${page}#${request.name}` };
  // A file can have the name of one of the page's lessons.
  const name = lessonNameOf(request.fileName ?? lesson.title);
  return { lesson, name, key: `${page}#file/${name}` };
}

/**
 * Returns the stop at which the lesson opens, and the moves to restore there. `current` is absent unless the way to the
 * stop restores work. Throws if there is no such stop.
 */
export function startingPoint(
  request: Request,
  lesson: Lesson,
  { stored, linked }: OpenedWork,
): { step: number; current: StoredWork['current'] | undefined } {
  const stops = countStops(scriptOf(lesson));
  const { isReload } = request;
  const canResume =
    (isReload || (request.step ?? linked) === undefined) && lesson.sandbox && 'name' in request;
  const latest = stored[0] ?? linked;
  // A finished lesson starts again, except that a reload returns to its summary.
  const lastStop = isReload ? stops : stops - 1;
  if (canResume && latest?.stop !== undefined && latest.stop <= lastStop && !isOutdated(latest, lesson))
    return { step: latest.stop, current: latest.current };
  if (linked !== undefined && isOutdated(linked, lesson)) return { step: 1, current: [] };
  const step = request.step ?? 1;
  if (step > stops) throw new Error(`"${lesson.title}" has no step ${step}. Choose one from 1 to ${stops}.`);
  return { step, current: linked?.current };
}

/** Throws if the link cannot be read. `otherLessons` returns the page's lessons without this one. */
export async function openWork(
  owner: WorkOwner,
  { work: link, kept = [] }: Pick<Request, 'work' | 'kept'>,
  otherLessons: () => Promise<Lesson[]>,
): Promise<OpenedWork> {
  const { lesson, name, key } = owner;
  const linked = link === undefined ? undefined : readWork(link, name, lesson);
  const records = readRecords(kept, lesson);
  const own = records.filter((record) => record.key === key);
  const knownSource = own.find((record) => record.source !== undefined)?.source;
  const old = knownSource === undefined ? await unclaimedRecords(lesson, kept, records, otherLessons) : [];
  const exact = old.filter(({ isExact }) => isExact);
  const adopted = own.length === 0 && exact.length === 1 ? exact[0] : undefined;
  const stored = adopted ? [adopted.work] : own;
  const source = adopted ? adopted.source : knownSource;
  const isOwn = ({ id }: StoredWork): boolean => stored.some((record) => record.id === id);
  if (linked !== undefined && !isOwn(linked)) {
    const opened = openLinkedWork(owner, linked, records);
    // A reader who has chosen that work as their own continues it.
    if (opened.key !== source) return opened;
  }
  const elsewhere = records
    .filter((record) => record.lesson === name && record.key !== key && !isOwn(record))
    .map((work): WorkOffer => {
      const { key: itsKey = '' } = work;
      return { origin: LINK_KEY.test(itsKey) ? 'link' : 'page', source: itsKey, work };
    })
    .filter(({ origin }) => origin !== 'link' || stored.every((work) => isEmpty(work, lesson)));
  const earlier = old.map(
    (record): WorkOffer => ({ origin: 'release', source: record.source, work: record.work }),
  );
  const offers = source === undefined ? [...earlier, ...elsewhere] : [];
  return {
    stored,
    linked,
    isFromLink: false,
    key,
    source,
    offers: offers.filter(({ work }) => !isEmpty(work, lesson)),
  };
}

/** Changes to a link are stored beside the reader's own work, and continue whenever the link or a copy of it is opened. */
function openLinkedWork(owner: WorkOwner, linked: StoredWork, records: readonly StoredWork[]): OpenedWork {
  const prefix = `${owner.key} link `;
  // A changed link has an ID of its own, and its record names the link that it continues.
  const changed = records.find(({ key, id }) => key?.startsWith(prefix) && id === linked.id);
  const source = changed?.source ?? String(linked.id);
  const key = prefix + source;
  return { stored: recordsAt(key, records), linked, isFromLink: true, key, source, offers: [] };
}

/** Returns the records with this key. After a reload, the tab's record of a link that the reader has not changed is not one. */
export function recordsAt(key: string, records: readonly StoredWork[]): StoredWork[] {
  return records.filter((record) => record.key === key && !key.endsWith(` link ${record.id}`));
}

function isEmpty({ revisions }: StoredWork, lesson: Lesson): boolean {
  const { answers, goals } = placeWork(revisions, lesson);
  return Object.keys({ ...answers, ...goals }).length === 0;
}

/** Returns the old records that no lesson has adopted, except those that match only another lesson exactly. */
async function unclaimedRecords(
  lesson: Lesson,
  kept: readonly string[],
  records: readonly StoredWork[],
  otherLessons: () => Promise<Lesson[]>,
): Promise<(RecordV1 & { isExact: boolean })[]> {
  const unclaimed = readEach(kept.filter(isWorkV1), (text) => readRecordV1(text, lesson)).filter(
    ({ source }) => !records.some((record) => record.source === source),
  );
  const others = unclaimed.length > 0 ? await otherLessons() : [];
  return unclaimed.flatMap((record) => {
    const isOwn = record.matches(lesson);
    const isOthers = others.some(record.matches);
    return isOwn || !isOthers ? { ...record, isExact: isOwn && !isOthers } : [];
  });
}

/** Returns the records that name their lesson. */
export function readRecords(kept: readonly string[], lesson: Lesson): StoredWork[] {
  return readEach(kept, (text) => readRecord(text, lesson));
}

/** Omits the texts that `read` rejects. They stay in the window's storage. */
function readEach<Result>(texts: readonly string[], read: (text: string) => Result | null): Result[] {
  return texts.flatMap((text) => {
    try {
      return read(text) ?? [];
    } catch {
      return [];
    }
  });
}
