// A page that carries a recording opens with it.

import type { Panel } from '../../store/panel-context.tsx';
import type { PageTape } from '../../transport/page-tape.ts';

export async function playPageTape(pageTape: PageTape, { tape, actions }: Panel): Promise<void> {
  tape.store.setState({ hasLive: false });
  const failed = (failure: string) => tape.store.setState({ failure });
  try {
    await actions.openRecording(await pageTape.file());
    const { recording } = tape.store.getState();
    if (recording === null) return failed('The file may be damaged. Download it again.');
    document.title = `${recording.title} – Quorumlab`;
    if (pageTape.opensAt !== null) await tape.goTo(pageTape.opensAt);
  } catch (error) {
    failed(error instanceof Error ? error.message : String(error));
  }
}
