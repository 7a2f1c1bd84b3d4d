// Enters full screen with Present, and leaves it with Present.
import { useEffect } from 'react';
import { enterFullScreen } from '../browser/full-screen.ts';
import { usePanel } from '../hooks/panel-context.tsx';

export function useFullScreen(): void {
  const { ui } = usePanel();
  useEffect(
    () =>
      // A subscription runs within the user's gesture, which a browser requires.
      ui.subscribe(({ isPresenting }, before) => {
        if (isPresenting === before.isPresenting) return;
        if (isPresenting) void enterFullScreen();
        else if (document.fullscreenElement) void document.exitFullscreen();
      }),
    [ui],
  );
}
