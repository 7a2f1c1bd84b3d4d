// A page that carries a recording opens with it.

import { toast } from 'sonner';
import type { Panel } from '../../actions/panel.ts';
import { clockOrigin } from '../../model/text/format.ts';
import type { PageTape } from '../../transport/page-tape.ts';

export async function playPageTape(pageTape: PageTape, { tape, actions }: Panel): Promise<void> {
  tape.store.setState({ hasLive: false });
  const failed = (failure: string) => tape.store.setState({ failure });
  try {
    await actions.openRecording(await pageTape.file());
    const { recording } = tape.store.getState();
    if (recording === null) return failed('The file may be damaged. Download it again.');
    document.title = `${recording.title} – Quorumlab`;
    const goToMoment = async (): Promise<void> => {
      const offsetMs = linkedOffsetMs();
      const at = offsetMs === null ? pageTape.opensAt : (clockOrigin() ?? recording.all.from) + offsetMs;
      if (at !== null) await tape.goTo(at);
    };
    window.addEventListener('hashchange', () => void goToMoment());
    await goToMoment();
  } catch (error) {
    failed(error instanceof Error ? error.message : String(error));
  }
}

/** Returns the time after the start of the recording that the address names as `#t=SECONDS`. */
function linkedOffsetMs(): number | null {
  const seconds = new URLSearchParams(location.hash.slice(1)).get('t');
  if (seconds === null) return null;
  if (/^\d+(\.\d+)?$/.test(seconds)) return Number(seconds) * 1000;
  toast.error(`Invalid time "${seconds}" in the address`, { description: 'Use seconds, as in #t=2.5.' });
  return null;
}
