// The form of the `logs` command.
import { type FormEvent, useState } from 'react';
import { SANDBOX_NODES } from '../../../shared/console/sandbox-limits.ts';
import { Button } from '../../components/button.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import type { LargeRow } from './large-log-rows.ts';

const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  'Figure 7': [
    '1 1 1 4 4 5 5 6 6 6',
    '1 1 1 4 4 5 5 6 6',
    '1 1 1 4',
    '1 1 1 4 4 5 5 6 6 6 6',
    '1 1 1 4 4 5 5 6 6 6 7 7',
    '1 1 1 4 4 4 4',
    '1 1 1 2 2 2 3 3 3 3 3',
  ],
  'Figure 8 (c)': ['1 2 4', '1 2', '1 2', '1', '1 3'],
};

export function LogsDialog({ rows, onClose }: { rows: readonly LargeRow[]; onClose: () => void }) {
  const { execute } = useActions();
  const [logs, setLogs] = useState<readonly string[]>(() =>
    rows.map(({ cells }) => cells.map(({ term }) => term).join(' ')),
  );
  const [lastTerm, setLastTerm] = useState('');
  const [failure, setFailure] = useState<{ line: string; text: string } | null>(null);
  const [isBuilding, setBuilding] = useState(false);
  const line = `logs ${logs.map((log) => log.trim() || '-').join(' | ')}${lastTerm && ` --last-term ${lastTerm}`}`;
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (isBuilding) return;
    if (logs.some((log) => log.includes('|')))
      return setFailure({ line, text: 'Enter one log in each field, without "|".' });
    setBuilding(true);
    const { ok, lines } = await execute(logs.length === rows.length ? line : `${line} --discard`);
    setBuilding(false);
    if (ok) onClose();
    else setFailure({ line, text: lines.map(({ text }) => text.split(' Usage:')[0]).join(' ') });
  };
  return (
    <Modal onClose={onClose}>
      <ModalHeading title="Start from given logs">
        Enter the term of each entry, such as 1 1 2. The sandbox starts again and runs elections that produce
        these logs.
      </ModalHeading>
      <form className="logs-form" onSubmit={submit}>
        {logs.map((log, node) => (
          <label key={nodeName(node + 1)}>
            <b>{nodeName(node + 1)}</b>
            <input
              className="field min-w-0 flex-1 font-mono"
              placeholder="empty"
              autoComplete="off"
              value={log}
              onChange={({ target }) => setLogs(logs.with(node, target.value))}
            />
          </label>
        ))}
        <div>
          <Button
            size="small"
            disabled={logs.length >= SANDBOX_NODES.max}
            onClick={() => setLogs([...logs, ''])}
          >
            Add node
          </Button>
          <Button
            size="small"
            className="mr-auto"
            disabled={logs.length <= SANDBOX_NODES.min}
            onClick={() => setLogs(logs.slice(0, -1))}
          >
            Remove node
          </Button>
          {Object.entries(EXAMPLES).map(([name, example]) => (
            <Button key={name} size="small" onClick={() => setLogs(example)}>
              {name}
            </Button>
          ))}
        </div>
        <label className="justify-between text-dim">
          Last term with a leader (--last-term)
          <input
            className="field w-24 font-mono"
            placeholder="earliest"
            inputMode="numeric"
            value={lastTerm}
            onChange={({ target }) => setLastTerm(target.value.trim())}
          />
        </label>
        {logs.length === rows.length ? null : (
          <p>This opens a new sandbox of {logs.length} nodes and discards your moves.</p>
        )}
        {failure?.line === line ? (
          <p role="alert" className="text-bad">
            {failure.text}
          </p>
        ) : null}
        <div className="mt-2 justify-end">
          <Button onClick={onClose}>{isBuilding ? 'Close' : 'Cancel'}</Button>
          <Button kind="primary" type="submit" aria-disabled={isBuilding}>
            {isBuilding ? 'Building…' : 'Build logs'}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
