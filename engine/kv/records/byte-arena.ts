// Memory for records: large pages of bytes, each divided into slots of one size. The garbage collector sees only the pages,
// so the number of records does not slow it down.

/**
 * A slot: its page's number times 2^16, plus its offset in the page in units of 16 bytes. A signed 32-bit number, so it
 * may be negative.
 */
export type Address = number;

export const NO_ADDRESS: Address = 0;

const UNIT_BITS = 4;
const PAGE_BITS = 16;
const UNIT_MASK = (1 << PAGE_BITS) - 1;
/** 1 MiB. */
const PAGE_UNITS_MAX = 1 << PAGE_BITS;
/** The first page for slots of one size is small. Each further one is as large as all before it together. */
const PAGE_UNITS_MIN = 64;
const PAGES_MAX = 1 << 16;
/** Up to 512 bytes there are slots for every number of units, above that for some. */
const EXACT_UNITS_MAX = 32;
/** A slot of more than 256 KiB has a page to itself. So 65,535 pages hold 16 GiB at the least. */
const SHARED_UNITS_MAX = 16_384;
const NONE = -1;

interface Page {
  slotUnits: number;
  units: number;
  /** Slots in use. */
  live: number;
  /** First unit of the slot that was freed last. A free slot holds the number of the one freed before it, plus one. */
  freeUnit: number;
  /** Units that have been in use so far. Behind them, everything is free. */
  usedUnits: number;
  /** Index in `SizeClass.partial`; NONE for a full page. */
  partialAt: number;
}

/** All pages with slots of one size. */
interface SizeClass {
  slotUnits: number;
  /** Numbers of the pages with free slots. */
  partial: number[];
  /** Of all pages together. */
  units: number;
  /** Of those, in use. */
  liveUnits: number;
  /** Units that `thinOut` may move now: as many as were freed, up to half a page. */
  movableUnits: number;
}

/** The size of the slot for `length` bytes: at most a quarter larger, and up to 512 bytes only rounded up to 16. */
function slotUnitsFor(length: number): number {
  const units = Math.max(1, (length + 15) >>> UNIT_BITS);
  if (units <= EXACT_UNITS_MAX || units > SHARED_UNITS_MAX) return units;
  const step = 1 << (29 - Math.clz32(units - 1));
  return (units + step - 1) & -step;
}

/** The index of a size in `#classes`: one for each number of units up to 32, then four for every doubling. */
function classOf(slotUnits: number): number {
  if (slotUnits <= EXACT_UNITS_MAX) return slotUnits;
  const log = 31 - Math.clz32(slotUnits - 1);
  return EXACT_UNITS_MAX + (log - 5) * 4 + (slotUnits >>> (log - 2));
}

export class ByteArena {
  /** By page number. Page 0 is never used, so that no slot has the address 0. */
  readonly #bytes: Uint8Array[] = [new Uint8Array(0)];
  readonly #pages: (Page | null)[] = [null];
  readonly #freeNumbers: number[] = [];
  /** See classOf. */
  readonly #classes: (SizeClass | undefined)[] = [];
  #reservedUnits = 0;

  /** Size of all pages. */
  get reservedBytes(): number {
    return this.#reservedUnits * (1 << UNIT_BITS);
  }

  /** How many pages can still be added. */
  get pagesLeft(): number {
    return PAGES_MAX - this.#pages.length + this.#freeNumbers.length;
  }

  /** A slot for `length` bytes, with arbitrary content. Throws RangeError when there are too many pages. */
  allocate(length: number): Address {
    const slotUnits = slotUnitsFor(length);
    if (slotUnits > SHARED_UNITS_MAX) return this.#addPage(slotUnits, slotUnits) << PAGE_BITS;
    const size = this.#classFor(slotUnits);
    if (size.partial.length === 0) this.#extend(size);
    const number = size.partial[size.partial.length - 1] as number;
    const page = this.#pages[number] as Page;
    let unit = page.freeUnit;
    if (unit === NONE) {
      unit = page.usedUnits;
      page.usedUnits += slotUnits;
    } else {
      page.freeUnit = readLink(this.#bytes[number] as Uint8Array, unit);
    }
    page.live++;
    size.liveUnits += slotUnits;
    if (page.freeUnit === NONE && page.usedUnits + slotUnits > page.units) {
      size.partial.pop();
      page.partialAt = NONE;
    }
    return (number << PAGE_BITS) | unit;
  }

  /** Whether `length` bytes would get a slot of the same size. */
  fits(address: Address, length: number): boolean {
    return (this.#pages[address >>> PAGE_BITS] as Page).slotUnits === slotUnitsFor(length);
  }

  free(address: Address): void {
    const number = address >>> PAGE_BITS;
    const page = this.#pages[number] as Page;
    page.live--;
    const size = page.slotUnits > SHARED_UNITS_MAX ? undefined : this.#classFor(page.slotUnits);
    if (size !== undefined) {
      size.liveUnits -= page.slotUnits;
      size.movableUnits = Math.min(size.movableUnits + page.slotUnits, PAGE_UNITS_MAX / 2);
    }
    // An empty page is given back, unless it is the only one with free slots of this size.
    if (size === undefined || (page.live === 0 && size.partial.length > (page.partialAt === NONE ? 0 : 1))) {
      this.#dropPage(number, page, size);
      return;
    }
    const unit = address & UNIT_MASK;
    writeLink(this.#bytes[number] as Uint8Array, unit, page.freeUnit);
    page.freeUnit = unit;
    if (page.partialAt === NONE) {
      page.partialAt = size.partial.length;
      size.partial.push(number);
    }
  }

  /**
   * Gives back the page of a slot that was just freed, if it is half empty and the others have plenty of room for the rest.
   * Else a few records would keep many pages that records of other sizes cannot use. `moved` is called for each slot that
   * was copied, while both addresses can be read. No more is moved than was freed: random deletions make all pages half
   * empty at the same time.
   */
  thinOut(freed: Address, moved: (from: Address, to: Address) => void): void {
    const number = freed >>> PAGE_BITS;
    const page = this.#pages[number];
    if (page == null || page.live * page.slotUnits * 2 > page.units) return;
    const { slotUnits } = page;
    const size = this.#classFor(slotUnits);
    const liveUnits = page.live * slotUnits;
    if (size.units - size.liveUnits < 2 * PAGE_UNITS_MAX || liveUnits > size.movableUnits) return;
    size.movableUnits -= liveUnits;
    const bytes = this.#bytes[number] as Uint8Array;
    const isFree = new Uint8Array(page.usedUnits / slotUnits);
    for (let unit = page.freeUnit; unit !== NONE; unit = readLink(bytes, unit)) isFree[unit / slotUnits] = 1;
    this.#takeFromPartial(page, size);
    for (let unit = 0; unit < page.usedUnits; unit += slotUnits) {
      if (isFree[unit / slotUnits] === 1) continue;
      const to = this.allocate(slotUnits << UNIT_BITS);
      this.bytesOf(to).set(
        bytes.subarray(unit << UNIT_BITS, (unit + slotUnits) << UNIT_BITS),
        this.offsetOf(to),
      );
      moved((number << PAGE_BITS) | unit, to);
    }
    size.liveUnits -= liveUnits;
    this.#dropPage(number, page, size);
  }

  /** The page that the slot lies in. */
  bytesOf(address: Address): Uint8Array {
    return this.#bytes[address >>> PAGE_BITS] as Uint8Array;
  }

  /** Where the slot begins in its page. */
  offsetOf(address: Address): number {
    return (address & UNIT_MASK) << UNIT_BITS;
  }

  #classFor(slotUnits: number): SizeClass {
    const at = classOf(slotUnits);
    let size = this.#classes[at];
    if (size === undefined) {
      while (this.#classes.length < at) this.#classes.push(undefined);
      size = { slotUnits, partial: [], units: 0, liveUnits: 0, movableUnits: 0 };
      this.#classes[at] = size;
    }
    return size;
  }

  #extend(size: SizeClass): void {
    const { slotUnits } = size;
    const units = Math.min(PAGE_UNITS_MAX, Math.max(PAGE_UNITS_MIN, size.units));
    const slots = Math.max(1, Math.floor(units / slotUnits));
    const number = this.#addPage(slotUnits, slots * slotUnits);
    const page = this.#pages[number] as Page;
    page.live = 0;
    page.usedUnits = 0;
    page.partialAt = 0;
    size.partial.push(number);
    size.units += page.units;
  }

  /** Returns the number of a new page whose units all count as used. */
  #addPage(slotUnits: number, units: number): number {
    const bytes = new Uint8Array(units << UNIT_BITS);
    const number = this.#freeNumbers.pop() ?? this.#pages.length;
    if (number >= PAGES_MAX) {
      throw new RangeError(
        `the keyspace needs more than ${PAGES_MAX - 1} memory pages, which is the maximum`,
      );
    }
    this.#bytes[number] = bytes;
    this.#pages[number] = {
      slotUnits,
      units,
      live: 1,
      freeUnit: NONE,
      usedUnits: units,
      partialAt: NONE,
    };
    this.#reservedUnits += units;
    return number;
  }

  #takeFromPartial(page: Page, { partial }: SizeClass): void {
    if (page.partialAt === NONE) return;
    const last = partial.pop() as number;
    if (page.partialAt < partial.length) {
      partial[page.partialAt] = last;
      (this.#pages[last] as Page).partialAt = page.partialAt;
    }
    page.partialAt = NONE;
  }

  #dropPage(number: number, page: Page, size: SizeClass | undefined): void {
    if (size !== undefined) {
      size.units -= page.units;
      this.#takeFromPartial(page, size);
    }
    this.#reservedUnits -= page.units;
    this.#bytes[number] = this.#bytes[0] as Uint8Array;
    this.#pages[number] = null;
    this.#freeNumbers.push(number);
  }
}

function readLink(bytes: Uint8Array, unit: number): number {
  const at = unit << UNIT_BITS;
  const plusOne =
    (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16);
  return plusOne - 1;
}

function writeLink(bytes: Uint8Array, unit: number, next: number): void {
  const at = unit << UNIT_BITS;
  const plusOne = next + 1;
  bytes[at] = plusOne & 0xff;
  bytes[at + 1] = (plusOne >>> 8) & 0xff;
  bytes[at + 2] = plusOne >>> 16;
}
