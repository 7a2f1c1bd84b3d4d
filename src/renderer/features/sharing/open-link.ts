// Opens the lesson or the sandbox that the fragment of the page's address names.
import { SANDBOX_NODES } from '../../../shared/console/sandbox-limits.ts';
import {
  decodeSandbox,
  decodeSummary,
  encodeSandbox,
  type LinkTarget,
  parseFragment,
} from '../../../shared/link-format.ts';
import type { Panel } from '../../actions/panel.ts';
import { closeLinkDialog, showLinkDialog } from '../../components/link-dialog.tsx';
import { tabState } from '../../store/tab-state.ts';
import { useWhatIf } from '../../store/what-if-store.ts';
import { linkedReport } from './linked-report.ts';

const NAME_CHARS_MAX = 60;

/** Never rejects. It stays pending if the window switches clusters, which replaces `panel`. */
export async function openLink(panel: Panel, fragment: string, isReload = false): Promise<void> {
  try {
    const tab = isReload ? tabState() : {};
    if (tab.saved !== undefined) useWhatIf.setState({ saved: tab.saved });
    const target = parseFragment(tab.fragment ?? fragment);
    if (target === null) return;
    closeLinkDialog();
    panel.tape.live();
    await panel.actions.cancelLoad();
    await open(panel, target, isReload, tab.position);
  } catch (error) {
    showLinkDialog({ title: 'The link cannot be opened', text: (error as Error).message });
    const empty = encodeSandbox({ kind: 'paper', nodes: SANDBOX_NODES.usual, moves: [] });
    await panel.actions
      .loadSandbox(empty)
      .catch(({ message }: Error) => panel.actions.notify('Could not open an empty sandbox', message));
  }
}

async function open(
  { actions }: Panel,
  target: LinkTarget,
  isReload: boolean,
  position: number | undefined,
): Promise<void> {
  if (target.kind === 'sandbox') {
    // The backend checks the link too, but would reject an oversized one as an invalid call.
    const sandbox = decodeSandbox(target.link);
    if (target.summary === undefined) return actions.loadSandbox(target.link, position);
    const summary = decodeSummary(target.summary);
    useWhatIf.setState({ afterSwitch: linkedReport(target.link, sandbox, summary) });
    return actions
      .loadSandbox(target.link, summary.setupMoves)
      .finally(() => useWhatIf.setState({ afterSwitch: null }));
  }
  const { name, step, work } = target;
  if (!(await actions.lessons()).some((lesson) => lesson.name === name))
    throw new Error(
      `This page has no lesson "${name.slice(0, NAME_CHARS_MAX)}". Check the link, or choose a lesson from the list.`,
    );
  return actions.loadLesson(name, step, work, isReload);
}
