// Dark and light: follows the system until a person chooses.
import { useEffect } from 'react';
import { useForcedColors, usePrefersLight } from './media-queries.ts';
import { useInterface } from './panel-context.tsx';

/** The theme in force; also writes it on the document, where tokens.css reads it. */
export function useTheme(): 'dark' | 'light' {
  const chosen = useInterface((state) => state.theme);
  const systemIsLight = usePrefersLight();
  // A contrast theme sets the background, and the hues must suit it.
  const isForced = useForcedColors();
  const theme = chosen === 'system' || isForced ? (systemIsLight ? 'light' : 'dark') : chosen;
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
  }, [theme]);
  return theme;
}
