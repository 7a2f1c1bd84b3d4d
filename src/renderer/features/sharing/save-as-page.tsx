// Saves the playground as a file that starts with the current sandbox.
import { FileDown } from 'lucide-react';
import { useState } from 'react';
import { playgroundPage } from '../../../shared/playground-page.ts';
import { readBuiltFile, saveFile, timedName } from '../../actions/files.ts';
import { Button, type ButtonProps } from '../../components/button.tsx';
import { useActions, useMode } from '../../hooks/panel-context.tsx';

/** Renders nothing outside a sandbox, or in the playground, which cannot read the files of the build. */
export function SaveAsPage(props: ButtonProps) {
  const actions = useActions();
  const { cluster, host } = useMode();
  const [isSaving, setSaving] = useState(false);
  if (cluster !== 'sandbox' || host === 'page') return null;
  const save = async (): Promise<void> => {
    setSaving(true);
    try {
      const [start, texts] = await Promise.all([actions.createLink(), actions.lessonTexts()]);
      const lessons = Object.entries(texts).map(([name, text]) => ({ name, text }));
      const page = await playgroundPage(readBuiltFile, { lessons, start });
      saveFile(`${timedName('quorumlab-sandbox')}.html`, page);
    } catch (error) {
      actions.notify('Could not save the page', (error as Error).message);
    } finally {
      setSaving(false);
    }
  };
  return (
    <Button
      aria-label="Save as page"
      title="Save this sandbox as one HTML file that runs in a browser"
      disabled={isSaving}
      onClick={() => void save()}
      {...props}
    >
      <FileDown size={14} /> <span className="move-label narrow:hidden">Save as page</span>
    </Button>
  );
}
