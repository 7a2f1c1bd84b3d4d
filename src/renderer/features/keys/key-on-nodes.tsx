// Shows each node's copy of one key, side by side.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import { observedState } from '../../../analysis/model/process-state.ts';
import { MarkedText } from '../../components/marked-text.tsx';
import { NodeTag } from '../../components/node-tag.tsx';
import { useView } from '../../hooks/panel-context.tsx';
import { useKeyCopies } from '../../hooks/use-key-copies.ts';
import type { ComparedCopy } from '../../model/cluster/key-copies.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { copyNotation, copyText } from '../../model/text/keys.ts';

export function KeyOnNodes({ name }: { name: ByteString }) {
  const nodes = useView((view) => view.nodes);
  const copies = useKeyCopies(name)?.copies;
  return (
    <ul className="key-nodes" aria-label="Value on each node">
      {nodes.map(({ process }) => {
        const { nodeId } = process;
        const state = observedState({ process });
        const copy = copies?.find((each) => each.nodeId === nodeId);
        if (state === 'running' && copy !== undefined) return <OneNode key={nodeId} copy={copy} />;
        const absence = state !== 'running' ? state : copies === undefined ? '…' : 'no response';
        return (
          <li key={nodeId}>
            <NodeTag nodeId={nodeId} />
            <p className="truncate text-faint">{isDown({ process }) ? 'down' : absence}</p>
          </li>
        );
      })}
    </ul>
  );
}

function OneNode({ copy: { nodeId, record, isStale } }: { copy: ComparedCopy }) {
  return (
    <li data-behind={isStale}>
      <span className="flex items-center gap-2">
        <NodeTag nodeId={nodeId} />
        <span className={`truncate text-small ${isStale ? 'font-medium text-warn' : 'text-faint'}`}>
          {record === null ? '' : `rev ${count(record.revision)}`}
          {isStale ? `${record === null ? '' : ', '}stale` : ''}
        </span>
      </span>
      <p className="selectable truncate font-mono" data-testid={`key-on-${nodeName(nodeId)}`}>
        {record === null ? (
          'not found'
        ) : (
          <MarkedText text={copyText(record)} notation={copyNotation(record)} />
        )}
      </p>
    </li>
  );
}
