// What a node did with the index of a failure. A click on an event shows its moment.
import type { HistoryView, LinkView } from '../../../analysis/model/finding-view.ts';
import { showFinding } from '../../actions/show-finding.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { clockTime } from '../../model/text/format.ts';

export function IndexHistory({ history, link }: { history: HistoryView; link: LinkView }) {
  const panel = usePanel();
  return (
    <div data-testid="index-history">
      <h3 className="finding-heading">{history.heading}</h3>
      <ol className="witnesses">
        {history.events.map(({ line, at, text }) => (
          <li key={line}>
            <button type="button" className="witness" onClick={() => void showFinding(panel, link, at)}>
              <span className="witness-head">
                <span className="min-w-0 break-words first-letter:uppercase">{text}</span>
                <time>{clockTime(at)}</time>
              </span>
            </button>
          </li>
        ))}
      </ol>
      {history.sentences.length === 0 ? null : <p className="mt-2">{history.sentences.join(' ')}</p>}
    </div>
  );
}
