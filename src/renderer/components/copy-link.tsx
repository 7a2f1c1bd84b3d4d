// Copies a link to the open lesson and its step with the reader's work, or to the moves of the sandbox.
import { Link } from 'lucide-react';
import { toast } from 'sonner';
import { counterexampleFragment, formatFragment, parseFragment } from '../../shared/link-format.ts';
import { useActions, useCluster, useMode } from '../hooks/panel-context.tsx';
import { useWhatIf } from '../store/what-if-store.ts';
import { Button, type ButtonProps } from './button.tsx';
import { showLinkDialog } from './link-dialog.tsx';

/** Renders nothing outside the playground, or if there is nothing to link to. */
export function CopyLink({ label, ...props }: ButtonProps & { label?: string }) {
  const actions = useActions();
  const { cluster, host } = useMode();
  const hasLesson = useCluster(({ view }) => view?.lesson?.name !== undefined);
  if (host !== 'page' || !(cluster === 'sandbox' || (cluster === 'own' && hasLesson))) return null;
  const createLink = async (): Promise<string> => {
    // Another tab may have newer answers.
    if (hasLesson) await actions.keepWork();
    const { report, loaded } = useWhatIf.getState();
    const isShown = report !== null && report.verdict !== 'nothingFound' && loaded?.link === report.link;
    return isShown ? counterexampleFragment(report) : actions.createLink();
  };
  const copy = (): Promise<void> =>
    createLink().then(offerLink, ({ message }: Error) => actions.notify('Could not create a link', message));
  return (
    <Button aria-label={label ?? 'Copy link'} title="Copy link" onClick={() => void copy()} {...props}>
      <Link size={14} /> {label ?? <span className="move-label">Copy link</span>}
    </Button>
  );
}

async function offerLink(fragment: string): Promise<void> {
  const [page] = location.href.split('#');
  const link = `${page}#${fragment}`;
  const target = parseFragment(fragment);
  const plainLink = target?.work && `${page}#${formatFragment({ ...target, work: undefined })}`;
  try {
    await navigator.clipboard.writeText(link);
  } catch {
    const text = 'This page cannot use the clipboard. Copy the link from the field.';
    return showLinkDialog({ title: 'Copy link', text, link, plainLink });
  }
  const description =
    location.protocol === 'file:'
      ? 'It names a file on this computer. On another computer, append the part from "#" to the address of the playground.'
      : undefined;
  if (plainLink) {
    const text = `The link contains your answers, your moves, and your use of hints and Show me. ${description ?? ''}`;
    return showLinkDialog({ title: 'Link copied', text, link, plainLink });
  }
  toast.success('Link copied', { id: 'link-copied', description });
}
