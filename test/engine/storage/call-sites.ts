// From which places of engine/storage the disk was changed: crash points say little about a place they never reach.

const OWN_FILE = /(?<!test\/)engine\/storage\/(?!files\/memory-file-system)/;

export class CallSites {
  readonly #seen = new Set<string>();

  /** To be called from `onStep`: the stack says where the change came from. */
  note(): void {
    // The test runner would look up every frame in its source map, which takes longer than the recoveries do.
    const { prepareStackTrace } = Error;
    Error.prepareStackTrace = (_error, frames) => frames;
    const frames = new Error().stack as unknown as NodeJS.CallSite[];
    Error.prepareStackTrace = prepareStackTrace;
    const site = frames.find((frame) => OWN_FILE.test(frame.getFileName() ?? ''));
    if (site !== undefined) this.#seen.add(String(site).replace(/\S*engine\/storage\/|\)$/g, ''));
  }

  /** As `function file.ts:line:column`, the place in the code as it runs, sorted. */
  get all(): string[] {
    return [...this.#seen].sort();
  }
}
