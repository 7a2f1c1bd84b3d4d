// A small state that the backend keeps between launches.

/** Stores the state between launches. Null means that nothing is stored. Neither method throws. */
export interface StateMarker {
  read(): string | null;
  write(text: string | null): void;
}
