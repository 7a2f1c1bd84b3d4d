// The app's clients and the user's own on the stage, each with an arrow to its node.
import { memo } from 'react';
import type { ClientRoute } from '../../../analysis/model/cluster-view.ts';
import type { ClientsPlace } from '../../model/cluster/clients-place.ts';
import type { OutsideClients } from '../../model/cluster/outside-clients.ts';
import type { LinkPath } from '../../model/cluster/topology-layout.ts';
import { nodeName } from '../../model/text/appearance.ts';

export function ClientArrow({ start, end }: LinkPath) {
  return (
    <div
      className="clients-arrow"
      style={{
        left: start.x,
        top: start.y,
        width: Math.hypot(end.x - start.x, end.y - start.y) - 3,
        rotate: `${Math.atan2(end.y - start.y, end.x - start.x)}rad`,
      }}
    />
  );
}

export const Clients = memo(function Clients({ route, place }: { route: ClientRoute; place: ClientsPlace }) {
  const { nodeId, isWaiting } = route;
  const { box, start, end } = place;
  const description = isWaiting
    ? `The app's clients are waiting. Their last acknowledgement came from ${nodeName(nodeId)}.`
    : `The app's clients use ${nodeName(nodeId)}.`;
  return (
    <>
      {/* Waiting clients may be trying any node, so they have no arrow. */}
      {isWaiting ? null : <ClientArrow start={start} end={end} />}
      <div
        role="img"
        className="clients"
        aria-label={description}
        title={description}
        data-testid="clients"
        data-node={nodeId}
        data-waiting={isWaiting}
        style={{ left: Math.round(box.x), top: Math.round(box.y), width: box.width, height: box.height }}
      >
        Clients {isWaiting ? <small>waiting</small> : null}
      </div>
    </>
  );
});

/** Without a place, it is a line of text for the foot of the stage. */
export function OutsideClientsBox({
  clients,
  place,
}: {
  clients: OutsideClients;
  place: ClientsPlace | null;
}) {
  const { nodeId, label, detail, description } = clients;
  const common = { title: description, 'data-testid': 'outside-clients', 'data-node': nodeId };
  if (place === null) {
    return (
      <p className="min-w-0 truncate" translate="no" {...common}>
        <b>{label}</b> → {nodeName(nodeId)}
      </p>
    );
  }
  const { box, start, end } = place;
  return (
    <>
      <ClientArrow start={start} end={end} />
      <div
        role="img"
        className="clients outside-clients"
        aria-label={description}
        translate="no"
        style={{ left: Math.round(box.x), top: Math.round(box.y), width: box.width, height: box.height }}
        {...common}
      >
        <span className="truncate">{label}</span> <small>{detail}</small>
      </div>
    </>
  );
}
