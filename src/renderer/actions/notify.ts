/** Tells a person what could not be done, and why. `way`: a button that helps. */
export type Notify = (title: string, description: string, way?: { label: string; go: () => void }) => void;
