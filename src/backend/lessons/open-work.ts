// Selects the work with which a lesson opens, from the window's stored records and a link.
import type { CallArgument } from '../../shared/contract.ts';
import { isWorkV1, type RecordV1, readRecordV1 } from '../../shared/legacy/work-v1.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { lessonNameOf } from '../../shared/lessons/lesson-name.ts';
import { placeWork } from '../../shared/lessons/place-work.ts';
import { readWork } from '../../shared/lessons/read-work.ts';
import { countStops, scriptOf } from '../../shared/lessons/script.ts';
import { decodeWork, type LessonWork, type StoredWork } from '../../shared/link-format.ts';

export interface WorkOwner {
  lesson: Lesson;
  name: string;
  /** The storage key of the reader's own work, which names the page and the lesson. */
  key: string;
}

/** Stored work that may belong to the lesson. Only the reader can tell. */
export interface WorkOffer {
  origin: 'release' | 'page' | 'link';
  source: string;
  work: LessonWork;
}

export interface OpenedWork {
  /** The reader's own work. Absent if there is none, or if `linked` is another reader's. */
  own: LessonWork | undefined;
  linked: LessonWork | undefined;
  /** Set if `linked` is not the reader's own work. */
  isFromLink: boolean;
  /** The key under which the work is stored from now on. */
  key: string;
  source: StoredWork['source'];
  offers: readonly WorkOffer[];
}

type Request = CallArgument<'lesson:start'>;

export function workOwner(request: Request, lesson: Lesson): WorkOwner {
  const { page = '' } = request;
  if ('name' in request) return { lesson, name: request.name, key: `${page}#${request.name}` };
  // A file can have the name of one of the page's lessons.
  const name = lessonNameOf(request.fileName ?? lesson.title);
  return { lesson, name, key: `${page}#file/${name}` };
}

/** Returns the stop at which the lesson opens, and the work to restore on the way. Throws if there is no such stop. */
export function startingPoint(
  request: Request,
  lesson: Lesson,
  { own, linked }: OpenedWork,
): { step: number; saved: LessonWork | undefined } {
  const stops = countStops(scriptOf(lesson));
  const { isReload } = request;
  const canResume =
    (isReload || (request.step ?? linked) === undefined) && lesson.sandbox && 'name' in request;
  const latest = own ?? linked;
  // A finished lesson starts again, except that a reload returns to its summary.
  if (canResume && latest?.stop !== undefined && latest.stop <= (isReload ? stops : stops - 1))
    return { step: latest.stop, saved: latest };
  const step = linked?.isOutdated ? 1 : (request.step ?? 1);
  if (step > stops) throw new Error(`"${lesson.title}" has no step ${step}. Choose one from 1 to ${stops}.`);
  return { step, saved: linked };
}

/** Throws if the link cannot be read. `otherLessons` returns the page's lessons without this one. */
export async function openWork(
  owner: WorkOwner,
  { work: link, kept = [] }: Pick<Request, 'work' | 'kept'>,
  otherLessons: () => Promise<Lesson[]>,
): Promise<OpenedWork> {
  const { lesson, name, key } = owner;
  const linked = link === undefined ? undefined : readWork(link, name, lesson);
  const records = decodeRecords(kept);
  const stored = records.find((record) => record.key === key);
  const old = stored?.source === undefined ? await unclaimedRecords(lesson, kept, records, otherLessons) : [];
  const exact = old.filter(({ isExact }) => isExact);
  const adopted = stored === undefined && exact.length === 1 ? exact[0] : undefined;
  const own = stored ? placeWork(stored, lesson) : adopted?.work;
  if (link !== undefined && linked !== undefined && linked.id !== own?.id)
    return openLinkedWork(owner, link, linked, records);
  const source = adopted ? adopted.source : stored?.source;
  const elsewhere = records
    .filter((record) => record.lesson === name && record.key !== key && record.id !== own?.id)
    .map((record) => offerOf(record, owner))
    .filter(({ origin }) => origin !== 'link' || own === undefined || isEmpty(own));
  const earlier = old.map(({ source, work }): WorkOffer => ({ origin: 'release', source, work }));
  const offers = source === undefined ? [...earlier, ...elsewhere].filter(({ work }) => !isEmpty(work)) : [];
  return { own, linked, isFromLink: false, key, source, offers };
}

/** A link opens as it was sent. Changes to it are stored beside the reader's own work, and offered when it opens again. */
function openLinkedWork(
  owner: WorkOwner,
  link: string,
  linked: LessonWork,
  records: readonly StoredWork[],
): OpenedWork {
  // After a reload, `link` is the tab's record, which names the link that it continues.
  const continued = decodeRecords([link])[0]?.source;
  const source = continued ?? String(linked.id);
  const key = `${owner.key} link ${source}`;
  const changed = continued ? [] : records.filter((record) => record.key === key);
  const offers = changed.map((record) => offerOf(record, owner));
  return { own: undefined, linked, isFromLink: true, key, source, offers };
}

function offerOf(record: StoredWork, owner: WorkOwner): WorkOffer {
  const { key = '' } = record;
  const origin = / link -?\d+$/.test(key) ? 'link' : 'page';
  return { origin, source: key, work: placeWork(record, owner.lesson) };
}

function isEmpty({ answers, goals }: LessonWork): boolean {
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

/** Returns the records in the current version. */
export function decodeRecords(kept: readonly string[]): StoredWork[] {
  return readEach(kept, decodeWork);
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
