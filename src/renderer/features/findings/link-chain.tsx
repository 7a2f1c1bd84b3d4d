// The links between an election and an apply, up to the one that broke. A click on a link shows its evidence.

import { Check, CircleHelp, Minus, X } from 'lucide-react';
import type { DiagnosisView, FindingView, LinkView } from '../../../analysis/model/finding-view.ts';
import { showFinding } from '../../actions/show-finding.ts';
import { scrollInPage } from '../../browser/host-page.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { IndexHistory } from './index-history.tsx';
import { WitnessList } from './witness-list.tsx';

const STATUSES = {
  held: { Icon: Check, label: 'Held', color: 'text-good' },
  broken: { Icon: X, label: 'Broken', color: 'text-bad' },
  undecided: { Icon: CircleHelp, label: 'Undecided', color: 'text-warn' },
  notObserved: { Icon: Minus, label: 'Not observed', color: 'text-faint' },
};

interface LinkChainProps {
  diagnosis: DiagnosisView;
  selected: FindingView | undefined;
}

export function LinkChain({ diagnosis: { links, undecided, histories }, selected }: LinkChainProps) {
  const last = links.at(-1);
  return (
    <div>
      <ol aria-label="Steps from an election to an apply">
        {links.map((link) => (
          <Row key={link.rule} link={link} isSelected={link === selected} />
        ))}
      </ol>
      {undecided === null ? null : <p className="mt-2">{undecided}</p>}
      {last &&
        histories.map((history) => (
          <IndexHistory key={history.events.at(-1)?.line} history={history} link={last} />
        ))}
      {selected === undefined || selected.witnesses.length === 0 ? null : (
        <>
          <h3 className="finding-heading">Evidence for the selected step</h3>
          <WitnessList finding={selected} />
        </>
      )}
    </div>
  );
}

function Row({ link, isSelected }: { link: LinkView; isSelected: boolean }) {
  const panel = usePanel();
  const { Icon, label, color } = STATUSES[link.status];
  return (
    <li ref={isSelected ? scrollInPage : undefined}>
      <button
        type="button"
        className="chain-link"
        data-testid="link"
        data-status={link.status}
        aria-current={isSelected}
        disabled={link.status === 'notObserved'}
        onClick={() => void showFinding(panel, link)}
      >
        <Icon size={14} className={color} role="img" aria-hidden={false} aria-label={label} />
        <span>{link.title}</span>
      </button>
    </li>
  );
}
