// The sides of a partition and the walls between them.
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { Sides } from '../../../analysis/model/partition.ts';
import { quorumOf } from '../../model/cluster/partition-sides.ts';
import type { TopologyLayout } from '../../model/cluster/topology-layout.ts';

export function PartitionWalls({
  view,
  sides,
  isolated,
  layout,
}: {
  view: ClusterView;
  sides: Sides;
  /** The nodes that reach no other node. Several of them may share a side. */
  isolated: readonly number[];
  layout: TopologyLayout;
}) {
  return layout.columns.map((column, position) => {
    const side = sides[position] ?? [];
    const { name, up, voters, hasQuorum } = quorumOf(view, side);
    const isApart = side.length > 1 && side.every((id) => isolated.includes(id));
    const next = layout.columns[position + 1];
    return (
      <div key={side.join()}>
        <div
          className="partition-side"
          data-testid="partition-side"
          data-quorum={hasQuorum && !isApart}
          style={column}
        >
          {isApart ? (
            <p>Each node isolated</p>
          ) : (
            <p>
              <span className="partition-name">{name} · </span>
              {up} of {voters} · {hasQuorum ? 'has a quorum' : 'no quorum'}
            </p>
          )}
        </div>
        {next === undefined ? null : (
          <div
            className="partition-wall"
            data-testid="partition-wall"
            style={{ left: (column.left + column.width + next.left) / 2 }}
          />
        )}
      </div>
    );
  });
}
