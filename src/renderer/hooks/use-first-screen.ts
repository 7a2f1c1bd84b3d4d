// The first screen: the window introduces itself, and omits the controls that examine a failover.
import { createContext, useContext, useState } from 'react';
import { hasBeenUsed } from '../model/cluster/first-use.ts';
import { useInterface, useMode, useView } from './panel-context.tsx';

/** The workspace provides the result of `useIsUntouched`. */
export const FirstScreenContext = createContext(false);

export function useIsFirstScreen(): boolean {
  return useContext(FirstScreenContext);
}

/** Returns true until the first action or change of mode, and never again, so that no control disappears in use. */
export function useIsUntouched(): boolean {
  const { cluster, time, isAutoplay } = useMode();
  const isUsed = useView(hasBeenUsed);
  const hasOtherView = useInterface(({ isPresenting, isComparing }) => isPresenting || isComparing);
  const isTouched = cluster !== 'own' || time !== 'running' || isAutoplay === true || isUsed || hasOtherView;
  const [wasTouched, setTouched] = useState(isTouched);
  if (isTouched && !wasTouched) setTouched(true);
  return !wasTouched;
}
