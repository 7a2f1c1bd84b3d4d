// Loads the parts of an add-on when the window first shows its kind of cluster.
import { useEffect } from 'react';
import { create } from 'zustand';
import type { EngineProfile } from '../../../engine/protocol/control/engine-profile.ts';
import { ADDONS, type AddonParts } from '../addons.ts';

const NO_PARTS: AddonParts = {};

const useLoaded = create<Partial<Record<string, AddonParts>>>(() => ({}));

/** Returns null while the parts load. If they cannot be loaded, main.tsx reports it and the window does without. */
export function useAddonParts(profile: EngineProfile | undefined): AddonParts | null {
  const name = profile?.addon ?? '';
  const load = ADDONS[name];
  const parts = useLoaded((loaded) => (load === undefined ? NO_PARTS : loaded[name]));
  useEffect(() => {
    if (parts !== undefined) return;
    load?.().then(
      ({ PARTS }) => useLoaded.setState({ [name]: PARTS }),
      () => useLoaded.setState({ [name]: NO_PARTS }),
    );
  }, [name, load, parts]);
  return parts ?? null;
}
