// Dark and light: follows the system until a person chooses.
import { useEffect } from 'react';
import { useInterface } from '../store/panel-context.tsx';
import { usePrefersLight } from './media-queries.ts';

/** The theme in force; also writes it on the document, where tokens.css reads it. */
export function useTheme(): 'dark' | 'light' {
  const chosen = useInterface((state) => state.theme);
  const systemIsLight = usePrefersLight();
  const theme = chosen === 'system' ? (systemIsLight ? 'light' : 'dark') : chosen;
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
  }, [theme]);
  return theme;
}
