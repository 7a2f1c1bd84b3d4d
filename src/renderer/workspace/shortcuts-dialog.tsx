// The list of keyboard shortcuts.
import { Dialog } from 'radix-ui';
import { Button } from '../components/button.tsx';
import { Modal } from '../components/modal.tsx';
import { useCluster, useInterface, usePanel, useTape } from '../hooks/panel-context.tsx';
import { SHORTCUTS } from './shortcuts.ts';

export function ShortcutsDialog() {
  const { ui } = usePanel();
  const open = useInterface((state) => state.overlay === 'shortcuts');
  const hasLive = useTape((state) => state.hasLive);
  if (!open) return null;
  return (
    <Modal onClose={() => ui.setState({ overlay: null })} aria-describedby={undefined}>
      <Dialog.Title className="mb-3 text-figure font-semibold">Keyboard shortcuts</Dialog.Title>
      <dl className="grid gap-1.5">
        {SHORTCUTS.filter(({ live }) => hasLive || !live).map(({ keys, does }) => (
          <div key={does} className="flex items-center justify-between gap-4">
            <dt className="text-dim">{does}</dt>
            <dd className="flex gap-1">
              {keys.map((key) => (
                <kbd key={key} className="kbd">
                  {key}
                </kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
      <About />
      <div className="mt-5 flex justify-end">
        <Dialog.Close asChild>
          <Button>Close</Button>
        </Dialog.Close>
      </div>
    </Modal>
  );
}

function About() {
  const info = useCluster(({ info }) => info);
  const isInMemory = info?.isSandbox === true || info?.isInMemory === true;
  // A page with a recording runs nowhere.
  if (info === null || info.version === '') return null;
  return (
    <p className="selectable mt-4 text-small break-all text-dim">
      {info.name} {info.version}, {info.runtime}.{' '}
      {isInMemory
        ? `The ${info.isSandbox ? 'sandbox' : 'cluster'} runs in memory and has no data directory.`
        : `${info.ephemeral ? 'Temporary data' : 'Data'} directory: ${info.dataDir}`}
    </p>
  );
}
