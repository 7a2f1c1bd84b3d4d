// What the window remembers between two starts, in localStorage. A full or forbidden storage costs the memory,
// never the window; what is read back is checked before use.

const PREFIX = 'quorumlab:';

/** `sessionStorage` belongs to one tab, and outlasts only its reloads. */
type Area = 'localStorage' | 'sessionStorage';

let isDisabled = false;

/** From now on, the user's stored values can be neither read nor replaced. */
export function disableStorage(): void {
  isDisabled = true;
}

export function recall<T>(
  name: string,
  parse: (value: unknown) => T | null,
  otherwise: T,
  area: Area = 'localStorage',
): T {
  if (isDisabled) return otherwise;
  try {
    const text = globalThis[area].getItem(PREFIX + name);
    return text === null ? otherwise : (parse(JSON.parse(text)) ?? otherwise);
  } catch {
    return otherwise;
  }
}

/** Returns false if the storage has failed. */
export function remember(name: string, value: unknown, area: Area = 'localStorage'): boolean {
  if (isDisabled) return true;
  try {
    globalThis[area].setItem(PREFIX + name, JSON.stringify(value));
    return true;
  } catch {
    // Private windows and full disks: this session works, the next one starts with the defaults.
    return false;
  }
}
