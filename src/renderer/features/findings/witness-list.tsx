// The messages and states that prove a finding. A click on a row shows its moment.
import type { Call } from '../../../analysis/model/call.ts';
import type { FindingView, Witness } from '../../../analysis/model/finding-view.ts';
import { showFinding } from '../../actions/show-finding.ts';
import { Fields, ReceiverState, Reply, routeOf } from '../../components/call-parts.tsx';
import { usePanel, useTape } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { clockTime } from '../../model/text/format.ts';

const STATE_TITLES = {
  saved: 'saved its state',
  reported: 'reported its state',
  inferred: 'has this inferred state',
  apply: 'applied an entry',
  start: 'returned from Start',
  wait: 'waited',
};

export function WitnessList({ finding }: { finding: FindingView }) {
  return (
    <ol className="witnesses">
      {finding.witnesses.map((witness, position) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the witnesses of a finding keep their order.
        <Row key={position} finding={finding} witness={witness} />
      ))}
    </ol>
  );
}

function Row({ finding, witness }: { finding: FindingView; witness: Witness }) {
  const panel = usePanel();
  const isShown = useTape(({ at }) => at === witness.at);
  return (
    <li>
      <button
        type="button"
        className="witness"
        data-testid="witness"
        aria-current={isShown}
        onClick={() => void showFinding(panel, finding, witness.at)}
      >
        <span className="witness-head">
          <b>
            {'call' in witness
              ? `${routeOf(witness.call)} ${witness.call.type}`
              : `${witness.nodeId === null ? (witness.kind === 'wait' ? 'The tester' : 'The cluster') : nodeName(witness.nodeId)} ${STATE_TITLES[witness.kind]}`}
          </b>
          <time>{clockTime(witness.at)}</time>
        </span>
        {'call' in witness ? <CallLines call={witness.call} /> : <Fields fields={witness.fields} />}
      </button>
    </li>
  );
}

function CallLines({ call }: { call: Call }) {
  return (
    <span className="witness-lines">
      <span>Request</span>
      <Fields fields={call.request} />
      <span>Reply</span>
      <span>
        <Reply call={call} />
      </span>
      {(call.before ?? call.after) === undefined ? null : (
        <>
          <span className="truncate">{nodeName(call.to)}</span>
          <ReceiverState call={call} />
        </>
      )}
    </span>
  );
}
