// One index in the table of entries: the term that each node has there, and what the entry says.

import { riskAt } from '../../../drawings/logs/durability.ts';
import {
  type Chosen,
  isCommitted,
  type Logs,
  type NodeLog,
  termAt,
} from '../../../drawings/logs/node-logs.ts';
import { useTape } from '../../hooks/panel-context.tsx';
import { useIsThirdParty } from '../../hooks/use-findings.ts';
import { count } from '../../model/text/format.ts';
import { useSilence } from './entry-card.tsx';
import { entryWords } from './entry-text.ts';
import { termColour } from './term-colours.ts';
import { useCommands } from './use-commands.ts';
import { findEntry, type LogPage } from './use-log-page.ts';

export interface LogRowProps {
  index: number;
  logs: Logs;
  colours: ReadonlyMap<number, number>;
  page: LogPage | null;
  selected: Chosen | null;
  /** Only the first row of a recording explains why entries have no content. */
  isFirst: boolean;
  onSelect: (entry: Chosen) => void;
}

export function LogRow(props: LogRowProps) {
  const { index, logs, page, isFirst } = props;
  const commands = useCommands();
  const isRecording = useTape(({ recording }) => recording !== null);
  const isThirdParty = useIsThirdParty();
  const silence = useSilence();
  const terms = [...new Set(logs.nodes.flatMap((log) => termAt(log, index) ?? []))].sort((a, b) => b - a);
  const entries = new Set(terms.flatMap((term) => findEntry(page?.entries ?? [], index, term) ?? []));
  const isConflict = terms.filter((term) => term !== 0).length > 1;
  const recorded = terms.flatMap((term) => {
    const words = commands.textOf(index, term);
    return words === undefined ? [] : { term, words };
  });
  const said = (entries.size > 0 ? [...entries] : recorded).map(({ term, words }) =>
    isConflict ? `term ${term}: ${words}` : words,
  );
  const isRead = page !== null && index >= page.from && index < page.from + page.count;
  return (
    <tr data-last-committed={index === logs.commitIndex}>
      <th scope="row">{count(index)}</th>
      {logs.nodes.map((log) => (
        <td key={log.nodeId}>
          <Cell {...props} log={log} />
        </td>
      ))}
      {said.length > 0 ? (
        <td className="selectable font-mono">
          <div className="grid auto-cols-fr grid-flow-col gap-3">
            {said.map((words) => (
              <span key={words} className="truncate" title={words}>
                {words}
              </span>
            ))}
          </div>
        </td>
      ) : (
        <td className="text-faint">
          {isRead && (!(isRecording || isThirdParty) || (isFirst && commands.isEmpty)) ? silence : ''}
        </td>
      )}
    </tr>
  );
}

function Cell({ index, logs, colours, log, selected, onSelect }: LogRowProps & { log: NodeLog }) {
  if (index < log.firstIndex) return <span className="log-snapshot" title="Compacted into the snapshot" />;
  const term = termAt(log, index);
  const risk = riskAt(log, index);
  if (term === null && risk === undefined) return null;
  const chosen = { nodeId: log.nodeId, index };
  return (
    <button
      type="button"
      aria-pressed={selected?.nodeId === log.nodeId && selected.index === index}
      onClick={() => onSelect(chosen)}
      className="log-cell"
      aria-label={entryWords(logs, chosen)}
      data-committed={isCommitted(logs, log, index) === true}
      title={risk === undefined ? undefined : entryWords(logs, chosen)}
      data-risk={risk}
      data-dead={log.isDead}
      style={{ ['--term' as string]: `var(${termColour(colours, term ?? 0)})` }}
    >
      {risk === 'damaged' || !term ? '' : term}
    </button>
  );
}
