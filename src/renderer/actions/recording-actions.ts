// Recordings that people open and save: files of the public format (docs/reference/recording-format.md).
import { brokenLinkOf } from '../../analysis/model/finding-view.ts';
import { requestLines } from '../../analysis/recording/request-lines.ts';
import { excerptOf, excerptParts } from '../../playback/trim-recording.ts';
import type { Bridge } from '../../shared/contract.ts';
import { RequestMirror } from '../../shared/requests/request-mirror.ts';
import { PAGE_TAPE_BYTES_MAX, tapePage } from '../../shared/tape-page.ts';
import type { Edges } from '../model/playback/time-range.ts';
import { clockTime } from '../model/text/format.ts';
import { CONSOLE_STATE } from '../store/console-state.ts';
import { INTERFACE_STATE, openTab } from '../store/interface-store.ts';
import type { Recording } from '../store/recording.ts';
import type { Stores } from '../store/stores.ts';
import { showsOwnCluster, type TapeCursor } from '../store/tape-cursor.ts';
import { fetchShipped, isShippedName, type Shipped } from '../transport/shipped-recordings.ts';
import { dataUrl, readBuiltFile, saveFile, timedName } from './files.ts';
import type { Notify } from './notify.ts';

/** Of a broken promise, so much is shown before and after its witnesses. The host keeps a little more. */
const EVIDENCE_MS = 5000;

/** Less than this is the start of the panel. */
const FORGOTTEN_MS_MIN = 1000;

/** A longer recording is saved compressed, to a tenth or less. */
const PLAIN_BYTES_MAX = 32 * 1024 * 1024;

/** The reader and its checkers are not part of the window's first chunk. */
const loadReader = () => import('../store/recording.ts');

export interface RecordingActionsOptions {
  bridge: Bridge;
  stores: Stores;
  tape: TapeCursor;
  notify: Notify;
}

export function recordingActions({ bridge, stores, tape, notify }: RecordingActionsOptions) {
  const ui = stores.of(INTERFACE_STATE);
  let worksBegun = 0;
  /** Shows how far it is while it lasts. `goOn` hears that, from 0 to 1, and says whether the rest is wanted. */
  const shown = async (
    words: string,
    failure: string,
    work: (goOn: (share: number) => boolean) => Promise<void>,
  ): Promise<void> => {
    const number = ++worksBegun;
    const former = ui.getState().fileWork?.words;
    if (former !== undefined)
      notify(`${former} was canceled`, 'Only one file can be read or saved at a time.');
    ui.setState({ fileWork: { words, share: 0 } });
    const isWanted = () => number === worksBegun && ui.getState().fileWork !== null;
    try {
      await work((share) => {
        if (isWanted()) ui.setState({ fileWork: { words, share } });
        return isWanted();
      });
    } catch (error) {
      if (isWanted()) notify(failure, error instanceof Error ? error.message : String(error));
    } finally {
      if (isWanted()) ui.setState({ fileWork: null });
    }
  };
  const open = (name: string, load: () => Promise<Blob>): Promise<void> =>
    shown(`Reading ${name}`, `${name} cannot be played`, async (goOn) => {
      const { openRecording, outOfPage } = await loadReader();
      const recording = await openRecording(await outOfPage(await load()), name, goOn);
      if (recording === null) return;
      const opening = tape.open(recording, { hasLeadIn: isShippedName(name) });
      // The change of source has reset the selections, and the first frame must show the new ones.
      arrangeFor(stores, recording);
      await opening;
      notifyOfRemarks(recording, name, notify);
    });
  return {
    /** Returns a reader of the live cluster's requests. */
    mirrorRequests: () => new RequestMirror(bridge),
    /** Shows what is in the file in place of the live cluster, or says why it cannot be shown. */
    openRecording: (file: File) => open(file.name, async () => (await loadReader()).copyOf(file)),
    /** Opens a built-in recording just before its failover, ready to be played. */
    openShipped: (shipped: Shipped) => open(shipped.title, () => fetchShipped(shipped)),
    /** Shows how a promise was broken as a recording, if the tape does not reach back to it any more. */
    openEvidence: async ({ from, to }: Edges): Promise<void> => {
      await tape.loadOutline();
      if (!showsOwnCluster(tape.store.getState()) || from >= tape.edges().from) return;
      const around = (first: number, last: number) =>
        excerptOf((at) => bridge.call('tape:chunk', { at }), {
          from: first - EVIDENCE_MS,
          to: last + EVIDENCE_MS,
        });
      // What was broken may be much older than what broke it.
      const isLong = to - from > 2 * EVIDENCE_MS;
      await open('Safety violation', async () => {
        const texts = isLong ? [await around(from, from), await around(to, to)] : [await around(from, to)];
        return new Blob(texts.flat());
      });
    },
    /** Saves a range as a recording, or as a page that plays in any browser and opens at the moment that the window shows. */
    saveRecording: (
      { from, to }: Edges,
      as: 'recording' | 'page' = 'recording',
      { withRequests = false } = {},
    ): Promise<void> =>
      shown('Saving the recording', 'Could not save the recording', async (goOn) => {
        const shownAt = tape.store.getState().at;
        const opensAt = shownAt !== null && shownAt >= from && shownAt <= to ? shownAt : undefined;
        let begin: number | null = null;
        // Piece by piece: the window goes on meanwhile, however much it is.
        const read = async (at: number) => {
          const chunk = await bridge.call('tape:chunk', { at });
          begin ??= Math.max(from, chunk.from);
          const share = Math.min(1, ((chunk.to ?? to) - begin) / Math.max(1, to - begin));
          if (!goOn(share)) throw new Error('Saving was canceled.');
          return chunk;
        };
        const range = { from: Math.max(0, from), to };
        const parts = excerptParts(read, range, { withClientNames: withRequests });
        const { packed, plainBytes } = await packedOf(
          withRequests ? addRequests(parts, range, bridge) : parts,
        );
        // The window may still show what the host has forgotten since.
        if ((begin ?? from) > Math.max(from, tape.edges().from) + FORGOTTEN_MS_MIN) {
          notify(
            'Only part of the range was saved',
            `History before ${clockTime(begin ?? from)} is no longer recorded.`,
          );
        }
        const name = timedName('quorumlab');
        const [suffix, content] =
          as === 'page' ? ['html', await pageOf(name, packed, opensAt)] : await fileOf(packed, plainBytes);
        if (goOn(1)) saveFile(`${name}.${suffix}`, content);
      }),
  };
}

function notifyOfRemarks(recording: Recording, name: string, notify: Notify): void {
  const { doubt = null, notices = [] } = recording;
  const title = doubt === null ? `Notes on ${name}` : `${name} could not be checked completely`;
  const remarks = doubt === null ? notices : [doubt, ...notices];
  const sentences = remarks.map((text) => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`);
  if (sentences.length > 0) notify(title, sentences.join(' '));
}

/** Selects the broken link or else the first violation, and its node, and opens the tab that shows it. */
function arrangeFor(stores: Stores, recording: Recording): void {
  const ui = stores.of(INTERFACE_STATE);
  const violation = brokenLinkOf(recording.diagnosis) ?? recording.findings?.find(({ isHint }) => !isHint);
  const isOfNodes = violation !== undefined && violation.rule !== 'linearizable';
  if (recording.verdict !== null && !isOfNodes) openTab(ui, 'messages');
  else if (recording.requests?.requests.some(({ isFromConsole }) => !isFromConsole)) openTab(ui, 'requests');
  else if (recording.isTest) ui.setState({ tab: 'overview' });
  ui.setState({ selectedNode: violation?.nodeId ?? null });
  // The prompt's last reply belongs to the live cluster. It remains in the Console tab.
  stores.of(CONSOLE_STATE).setState(({ consoleEntries }) => ({
    consoleEntries: consoleEntries.map((entry) => ({ ...entry, isQuiet: true })),
  }));
}

/** Appends the live cluster's requests, with their values, to the parts of a recording. */
async function* addRequests(
  parts: AsyncIterable<string>,
  range: Edges,
  bridge: Bridge,
): AsyncGenerator<string> {
  const requests = await new RequestMirror(bridge).read();
  let first: string | undefined;
  for await (const part of parts) {
    first ??= part;
    yield part;
  }
  if (first !== undefined) yield* requestLines(requests, range, first);
}

/** Compresses each text as it comes, and keeps none of them. */
async function packedOf(texts: AsyncIterable<string>): Promise<{ packed: Blob; plainBytes: number }> {
  const { readable, writable } = new CompressionStream('gzip');
  const packing = new Response(readable).blob();
  const writer = writable.getWriter();
  let plainBytes = 0;
  try {
    for await (const text of texts) {
      const bytes = new TextEncoder().encode(text);
      plainBytes += bytes.length;
      await writer.write(bytes);
    }
  } finally {
    await writer.close();
  }
  return { packed: await packing, plainBytes };
}

async function fileOf(packed: Blob, plainBytes: number): Promise<[suffix: string, content: Blob]> {
  if (plainBytes > PLAIN_BYTES_MAX) return ['tape.jsonl.gz', packed];
  const { unpacked } = await loadReader();
  return ['tape.jsonl', await unpacked(packed)];
}

async function pageOf(title: string, packed: Blob, opensAt: number | undefined): Promise<string> {
  if (packed.size > PAGE_TAPE_BYTES_MAX)
    throw new Error(
      'The range is too long for a web page. Select a shorter range, or save it as a recording.',
    );
  return tapePage(readBuiltFile, { title: `${title}.tape.jsonl`, href: await dataUrl(packed), opensAt });
}
