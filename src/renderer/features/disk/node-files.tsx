// The recovery and the files of the node that is selected in the Disk tab.
import { useCallback } from 'react';
import type { DiskAnchor, DiskFile } from '../../../../engine/protocol/control/disk-page.ts';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { copyText } from '../../browser/clipboard.ts';
import { Button } from '../../components/button.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { useHasOpenQuestion } from '../../hooks/use-open-lesson.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { describeFile } from './disk-text.ts';
import type { NodeDisk } from './read-disks.ts';
import { RecoverySteps } from './recovery-steps.tsx';
import { usePolled } from './use-polled.ts';

interface NodeFilesProps {
  disk: NodeDisk;
  onlySnapshots: boolean;
  onNavigate: (anchor: DiskAnchor) => void;
}

export function NodeFiles({ disk: { process, view }, onlySnapshots, onNavigate }: NodeFilesProps) {
  const files = view?.page.files.filter(({ kind }) =>
    onlySnapshots ? kind === 'snapshot' || kind === 'partialSnapshot' : kind !== 'other',
  );
  const isSegment = ({ kind }: DiskFile): number => Number(kind === 'segment');
  return (
    <div className="flex min-w-0 flex-col gap-3" data-testid="node-files">
      {!onlySnapshots && <Recovery key={`${process.nodeId} ${process.at}`} process={process} />}
      {files && (
        <div>
          <div className="flex items-center justify-between">
            <h3 className="text-body font-semibold">
              {onlySnapshots ? 'Snapshots' : 'Files'} of {nodeName(process.nodeId)}
            </h3>
            {process.isSimulated ? null : (
              <Button
                kind="quiet"
                size="small"
                title={process.dataDir}
                onClick={() => void copyText(process.dataDir)}
              >
                Copy the path
              </Button>
            )}
          </div>
          {files.length === 0 ? (
            <p className="text-dim">No {onlySnapshots ? '' : 'segments or '}snapshots.</p>
          ) : null}
          <ul>
            {files
              .toSorted((a, b) => isSegment(a) - isSegment(b))
              .map((file) => (
                <FileItem key={file.name} file={file} onNavigate={onNavigate} />
              ))}
          </ul>
        </div>
      )}
    </div>
  );
}

function FileItem({ file, onNavigate }: { file: DiskFile } & Pick<NodeFilesProps, 'onNavigate'>) {
  const { label, size } = describeFile(file);
  return (
    <li className="flex justify-between gap-3 leading-6" title={file.name}>
      {file.kind === 'segment' && file.state === 'log' ? (
        <button
          type="button"
          className="disk-link truncate"
          onClick={() => onNavigate({ kind: 'from', place: { file: file.name, offsetBytes: 0 } })}
        >
          {label}
        </button>
      ) : (
        <span className="truncate">{label}</span>
      )}
      <span className="flex-none text-dim">{size}</span>
    </li>
  );
}

function Recovery({ process }: { process: ProcessView }) {
  const { nodeId } = process;
  const { predictRecovery } = useActions();
  const predict = useCallback(() => predictRecovery(nodeId), [predictRecovery, nodeId]);
  const { value, error } = usePolled(isDown({ process }) ? predict : null);
  if (useHasOpenQuestion() && isDown({ process }))
    return (
      <p className="text-dim">Answer the question to see what {nodeName(nodeId)} will do when it starts.</p>
    );
  if (error !== null) return <p className="text-bad">Could not predict the recovery: {error}</p>;
  return <RecoverySteps nodeId={nodeId} isDown={isDown({ process })} prediction={value} />;
}
