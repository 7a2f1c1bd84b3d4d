// Files in and out of the window, as the browser offers them.
import { toast } from 'sonner';
import { NOT_IN_AUTOPLAY } from '../../shared/autoplay.ts';
import type { Bridge, SavedFile } from '../../shared/contract.ts';
import { isInAutoplay } from '../store/autoplay.ts';
import type { Notify } from './notify.ts';

/** A browser reports no result, so only the latest request is kept. */
let awaitedSave: { name: string; onResult: (saved: SavedFile) => void } | null = null;

/** The desktop app may read a file again after its save dialog. A browser does not report when it has finished. */
const URL_LIFETIME_MS = 15 * 60_000;
/** The URLs of the files that are being saved, by name. */
const savedUrls = new Map<string, string>();

/** Shows a notice and returns false during autoplay, whose visitors must not reach the user's files. */
function mayUseFiles(): boolean {
  if (isInAutoplay()) toast.error(NOT_IN_AUTOPLAY);
  return !isInAutoplay();
}

/** Lets the user choose a file. `accept`: suffixes such as `.yaml,.yml`. Does not call `take` when none is chosen. */
export function pickFile(take: (file: File) => void, accept = ''): void {
  if (!mayUseFiles()) return;
  const input = document.createElement('input');
  input.type = 'file';
  input.accept = accept;
  input.addEventListener('change', () => {
    const file = input.files?.[0];
    if (file !== undefined) take(file);
  });
  input.click();
}

/**
 * Appends the local time to the stem of a file name, so that it differs from the names of earlier saves.
 * The time has only digits and hyphens, which are valid in a lesson's name.
 */
export function timedName(stem: string): string {
  const now = new Date();
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString();
  return `${stem}-${local.slice(0, 19).replace(/[T:]/g, '-')}`;
}

/** Hands a text, or its parts, to the person as a file. */
export function saveFile(name: string, ...parts: readonly BlobPart[]): void {
  if (!mayUseFiles()) return;
  const url = URL.createObjectURL(new Blob([...parts], { type: 'application/octet-stream' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  savedUrls.set(name, url);
  setTimeout(() => release(name, url), URL_LIFETIME_MS);
}

function release(name: string, url = savedUrls.get(name)): void {
  if (savedUrls.get(name) === url) savedUrls.delete(name);
  if (url !== undefined) URL.revokeObjectURL(url);
}

/** Calls `onResult` when the desktop app has saved the file, or the save has failed or was canceled. */
export function whenSaved(name: string, onResult: (saved: SavedFile) => void): void {
  awaitedSave = { name, onResult };
}

/** Reports every failed save of the desktop app. A browser reports its own downloads. */
export function watchSaves(bridge: Bridge, notify: Notify): void {
  bridge.on('file:saved', (saved) => {
    release(saved.name);
    if (saved.error) notify('The file was not saved', `${saved.error} Choose another location.`);
    if (saved.name === awaitedSave?.name) awaitedSave.onResult(saved);
  });
}

/** The whole content as an address that needs no server. */
export function dataUrl(content: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(content);
  });
}

/** Reads a file of the built window, which an exported page embeds. */
export async function readBuiltFile(name: string): Promise<string> {
  const response = await fetch(`./${name}`);
  if (!response.ok)
    throw new Error(`Could not load ${name} (HTTP ${response.status}). Rebuild or reinstall Quorumlab.`);
  return response.text();
}
