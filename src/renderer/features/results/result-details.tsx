// The full story of a result, which Why? opens in the right column.
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { episodeOfWin } from '../../../analysis/timeline/episodes.ts';
import { shownKey } from '../../../shared/console/quoting.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { showKeyOnDisk } from '../../actions/find-key.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button } from '../../components/button.tsx';
import { WhyCard } from '../../components/why-card.tsx';
import { useMode, usePanel, useView } from '../../hooks/panel-context.tsx';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { count } from '../../model/text/format.ts';
import { showOnDisk } from '../../store/disk-state.ts';
import type { StripContent } from './strip-content.ts';

interface ResultDetailsProps {
  strip: StripContent;
  feed: readonly FeedItem[];
}

export function ResultDetails({ strip, feed }: ResultDetailsProps) {
  const panel = usePanel();
  const mode = useMode();
  const { story, figures, remedies, abortReason } = strip;
  const onDisk = hasDiskFiles(mode) ? strip.onDisk : null;
  const lostKeys = hasDiskFiles(mode) && mode.time !== 'past' ? strip.lostKeys : [];
  const episode = strip.election && episodeOfWin(episodesIn(feed), strip.election);
  const election = (
    <div className="-mx-4 empty:hidden">{episode && <WhyCard asked={{ episode, item: null }} />}</div>
  );
  // The answer comes first. After a disk fault or a warning, the election is only a consequence.
  const isElectionFirst = strip.onDisk === null && (strip.warning ?? abortReason) === null;
  return (
    <div className="selectable flex flex-col gap-2" data-testid="result-details">
      {isElectionFirst && election}
      <p className="text-bad empty:hidden">{strip.warning ?? abortReason}</p>
      <p data-testid="fault-story">{story.join(' ')}</p>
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
      {!isElectionFirst && election}
    </div>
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
