// One row of the Requests tab: a request, or a note about the cluster.
import { type ClientRequest, isCommittedInDoubt, isInDoubt } from '../../../analysis/model/client-request.ts';
import {
  isNotable,
  outcomeText,
  type RequestRow,
  requestLabel,
} from '../../../shared/requests/request-rows.ts';
import { Moment } from '../../components/moment.tsx';
import { usePanel } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { showWrite } from '../../store/interface-store.ts';

interface RowProps {
  row: RequestRow;
  position: number;
  /** The position of the row that a bar has opened, or else of the last one by the moment that a replay shows. */
  current: number | null;
}

export function Row({ row, position, current }: RowProps) {
  return (
    <tr
      aria-rowindex={position + 2}
      aria-current={position === current}
      data-note={'note' in row}
      data-notable={!('note' in row) && isNotable(row)}
    >
      <td>
        <Moment at={row.at} />
      </td>
      {'note' in row ? (
        <td colSpan={6} title={row.note}>
          {row.note}
        </td>
      ) : (
        <RequestCells request={row} />
      )}
    </tr>
  );
}

function RequestCells({ request }: { request: ClientRequest }) {
  const { id, connection, node, text, reply } = request;
  const outcome = outcomeText(request);
  const label = requestLabel(request);
  const tone = isInDoubt(request) ? 'text-warn' : reply?.kind === 'error' ? 'text-bad' : '';
  return (
    <>
      <td className="text-faint">{id}</td>
      <td title={connection}>{connection}</td>
      <td>{nodeName(node)}</td>
      <td className="request-command" title={text}>
        {text}
      </td>
      <td>
        <EntryButton request={request} />
      </td>
      <td title={`${outcome}${label && ` (${label})`}`}>
        {label && <b className="font-semibold text-warn">{label}: </b>}
        <span className={`${tone} ${isCommittedInDoubt(request) ? 'font-semibold' : ''}`}>{outcome}</span>
      </td>
    </>
  );
}

function EntryButton({ request }: { request: ClientRequest }) {
  const { ui, tape } = usePanel();
  const { entry, reply, noReply } = request;
  if (entry === undefined) return null;
  const open = async (): Promise<void> => {
    if (tape.store.getState().at !== null) {
      tape.pause();
      await tape.goTo((reply ?? noReply ?? request).at);
      // The move can select another drawing when it is rendered.
      await new Promise(requestAnimationFrame);
    }
    showWrite(ui, { index: entry.index, term: entry.term, request });
  };
  return (
    <button
      type="button"
      className="request-entry"
      aria-label={`Draw the write of entry ${entry.index}`}
      title="Open the Write drawing"
      onClick={() => void open()}
    >
      {count(entry.index)}
    </button>
  );
}
