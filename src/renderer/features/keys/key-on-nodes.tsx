// The same key on each node, side by side: what a node has applied, which is old on one that is cut off.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { KeyRecord } from '../../../shared/key-view.ts';
import { NodeTag } from '../../components/node-tag.tsx';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { valueText } from '../../model/text/keys.ts';
import { useActions, useView } from '../../store/panel-context.tsx';
import { type Answer, useAnswer } from './use-changes.ts';

export interface KeyOnNodesProps {
  name: ByteString;
  /** What the cluster answers as a whole. */
  agreed: Answer<KeyRecord | null>;
  changes: string;
}

export function KeyOnNodes({ name, agreed, changes }: KeyOnNodesProps) {
  const nodes = useView((view) => view.nodes);
  return (
    <ul className="key-nodes" aria-label="Value on each node">
      {nodes.map(({ process }) =>
        process.state === 'running' ? (
          <OneNode key={process.nodeId} nodeId={process.nodeId} {...{ name, agreed, changes }} />
        ) : (
          <li key={process.nodeId}>
            <NodeTag nodeId={process.nodeId} />
            <p className="truncate text-faint">{isDown({ process }) ? 'down' : process.state}</p>
          </li>
        ),
      )}
    </ul>
  );
}

function OneNode({ nodeId, name, agreed, changes }: KeyOnNodesProps & { nodeId: NodeId }) {
  const actions = useActions();
  const answer = useAnswer(() => actions.readKey({ key: name, nodeId }), changes);
  const record = answer.state === 'here' ? answer.value : null;
  const isBehind = answer.state === 'here' && agreed.state === 'here' && isOlder(record, agreed.value);
  return (
    <li data-behind={isBehind} title={answer.state === 'failed' ? answer.why : undefined}>
      <span className="flex items-center gap-2">
        <NodeTag nodeId={nodeId} />
        <span className={`truncate text-small ${isBehind ? 'font-medium text-warn' : 'text-faint'}`}>
          {record === null ? '' : `rev ${count(record.revision)}`}
          {isBehind ? `${record === null ? '' : ', '}stale` : ''}
        </span>
      </span>
      <p className="selectable truncate font-mono" data-testid={`key-on-${nodeName(nodeId)}`}>
        {answer.state === 'asked'
          ? '…'
          : answer.state === 'failed'
            ? 'no response'
            : record === null
              ? 'not found'
              : previewOf(record)}
      </p>
    </li>
  );
}

/** A node may also be ahead of the answer that the cluster gave a moment ago. */
function isOlder(record: KeyRecord | null, agreed: KeyRecord | null): boolean {
  return agreed === null ? record !== null : (record?.revision ?? 0) < agreed.revision;
}

function previewOf(record: KeyRecord): string {
  return valueText(record, 'text') ?? valueText(record, 'hex') ?? '';
}
