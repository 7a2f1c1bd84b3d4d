// The result's Why?, in the right column: the incident's rows of Events, the present state and the details of the verdicts.
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { FaultResult } from '../../../analysis/model/fault-result.ts';
import { shownKey } from '../../../shared/console/quoting.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { showKeyOnDisk } from '../../actions/find-key.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button } from '../../components/button.tsx';
import { WhyCard } from '../../components/why-card.tsx';
import { useMode, usePanel, useView } from '../../hooks/panel-context.tsx';
import { clockSeconds, count } from '../../model/text/format.ts';
import { incidentRows } from '../../model/why/incident-rows.ts';
import { showOnDisk } from '../../store/disk-state.ts';
import type { StripContent } from './strip-content.ts';

interface ResultDetailsProps {
  strip: StripContent;
  view: ClusterView;
}

export function ResultDetails({ strip, view }: ResultDetailsProps) {
  const panel = usePanel();
  const mode = useMode();
  const { story, incident, notes = [], figures, remedies, abortReason } = strip;
  const onDisk = hasDiskFiles(mode) ? strip.onDisk : null;
  const lostKeys = hasDiskFiles(mode) && mode.time !== 'past' ? strip.lostKeys : [];
  return (
    <div className="selectable flex flex-col gap-2" data-testid="result-details">
      <p className="text-bad empty:hidden">{strip.warning ?? abortReason}</p>
      <div className="flex flex-col gap-3" data-testid="fault-story">
        {incident && <IncidentRows incident={incident} view={view} />}
        <p>
          {incident && <span className="font-semibold">Now: </span>}
          {story.join(' ')}
        </p>
        <p className="text-dim empty:hidden">{notes.join(' ')}</p>
      </div>
      <ul className="text-dim">
        {figures.map(({ label, value, note }) => (
          <li key={label}>{`${label}: ${value} (${note})`}</li>
        ))}
        <Linearizability />
      </ul>
      <div className="flex gap-2 empty:hidden">
        {remedies.slice(1).map(({ label, command }) => (
          <ActionButton key={label} command={command}>
            {label}
          </ActionButton>
        ))}
        {onDisk && (
          <Button onClick={() => showOnDisk(panel.stores, onDisk.nodeId, onDisk.anchor)}>Show on disk</Button>
        )}
      </div>
      {lostKeys.length > 0 && (
        <div className="flex flex-wrap items-center gap-1 text-dim">
          Find on disk:
          {lostKeys.map((key) => (
            <Button key={key} kind="quiet" size="small" onClick={() => void showKeyOnDisk(panel, key)}>
              <span className="max-w-40 truncate font-mono">{shownKey(key)}</span>
            </Button>
          ))}
        </div>
      )}
    </div>
  );
}

/** The last election has its whole explanation. Any other row has its answer, and opens the rest. */
function IncidentRows({ incident, view }: { incident: FaultResult; view: ClusterView }) {
  const { ui } = usePanel();
  const rows = incidentRows(incident, view);
  const election = rows.findLast(({ asked }) => asked?.item === null && asked.episode.after !== null);
  return (
    <ol className="flex flex-col gap-3">
      {rows.map((row) => {
        const { at, text, asked, explanation } = row;
        return (
          <li key={`${at} ${text}`} className="break-words">
            <time className="block text-small text-dim tabular-nums">{clockSeconds(at)}</time>
            {asked === null || row === election ? (
              <span>{text}</span>
            ) : (
              <button
                type="button"
                className="text-left text-accent hover:underline"
                onClick={() => ui.setState({ why: asked })}
              >
                {text}
              </button>
            )}
            {asked !== null && row === election ? (
              <div className="-mx-4">
                <WhyCard asked={asked} />
              </div>
            ) : (
              <p className="text-dim empty:hidden">{explanation}</p>
            )}
          </li>
        );
      })}
    </ol>
  );
}

/** The verdict of the checkers on all operations so far, and not only those of this result. */
function Linearizability() {
  const judgement = useView((view) => view.judgement);
  if (judgement === undefined) return null;
  const { operations, broken } = judgement;
  if (broken !== null) return <li className="font-semibold text-bad">Safety violation: {broken.message}</li>;
  if (operations === 0) return null;
  return (
    <li data-testid="linearizability">
      Linearizable: {count(operations)} {operations === 1 ? 'operation' : 'operations'} of the console, the
      load and Kill leader (their results match those of a single database)
    </li>
  );
}
