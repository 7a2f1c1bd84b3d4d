// The client of step mode or of a lesson, with its latest requests and their replies.
import { usePresentedText } from '../../hooks/use-presentation.ts';
import { requestLabel, resultText, type ShownRequest } from '../../model/cluster/node-requests.ts';
import { pathToNode, requestRowsIn } from '../../model/cluster/step-layout.ts';
import type { Box, CardKind, TopologyLayout } from '../../model/cluster/topology-layout.ts';
import { ClientArrow } from './clients.tsx';

interface StepClientProps {
  requests: readonly ShownRequest[];
  kind: CardKind;
  layout: TopologyLayout;
  /** Null for the one-line form, which has only the latest request. */
  box: Box | null;
}

export function StepClient({ requests, layout, box, kind }: StepClientProps) {
  const shown = requests
    .slice(box === null ? -1 : -requestRowsIn(box, kind))
    .sort((a, b) => a.number - b.number);
  const waiting = requests.filter(({ result }) => result.kind === 'pending');
  const hiddenCount = waiting.filter((request) => !shown.includes(request)).length;
  return (
    <>
      {[...new Set(waiting.map(({ nodeId }) => nodeId))].map((nodeId) => {
        const path = box && pathToNode(layout, box, nodeId);
        return path && <ClientArrow key={nodeId} start={path.start} end={path.end} />;
      })}
      <section
        className="step-client"
        aria-label="Client"
        data-testid="client"
        data-kind={kind}
        data-form={box === null ? 'line' : 'card'}
        style={
          box === null
            ? undefined
            : {
                left: box.x - box.width / 2,
                top: box.y - box.height / 2,
                width: box.width,
                height: box.height,
              }
        }
      >
        <b className="client-name">Client</b>
        {shown.length === 0 ? <p className="text-dim">No requests yet</p> : null}
        <div className="client-requests" aria-live="polite">
          {shown.map((request) => (
            <RequestRow key={request.number} request={request} />
          ))}
        </div>
        {hiddenCount === 0 ? null : <small className="client-more">{hiddenCount} more waiting</small>}
      </section>
    </>
  );
}

function RequestRow({ request }: { request: ShownRequest }) {
  const { line, result, identity } = request;
  const label = usePresentedText(requestLabel(line));
  const text = request.summary ?? resultText(request);
  return (
    <div className="client-request" title={`${line}: ${'text' in result ? result.text : text}`}>
      <p data-testid="request" data-result={result.kind}>
        <b className="client-command truncate">{label}</b> <span className="truncate">{text}</span>
      </p>
      {identity === undefined ? null : (
        <small className="truncate">
          client ID {identity.clientId}, serial {identity.serial}
        </small>
      )}
    </div>
  );
}
