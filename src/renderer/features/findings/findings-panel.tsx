// The report of a check: the outcome of the test, the violations and hints, and the evidence for the selected one.
import { ChevronRight, Lightbulb, ShieldAlert } from 'lucide-react';
import type { FindingView } from '../../../../engine/analysis/model/finding-view.ts';
import type { TestOutcome } from '../../../../engine/analysis/model/recording-line.ts';
import { Moment } from '../../components/moment.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { clockTime, count } from '../../model/text/format.ts';
import { useFindings, useSelectedFinding } from '../../store/findings.ts';
import { usePanel, useTape } from '../../store/panel-context.tsx';
import { showFinding } from '../../store/show-finding.ts';
import { WitnessList } from './witness-list.tsx';

export function FindingsPanel() {
  const findings = useFindings();
  const selected = useSelectedFinding();
  const outcome = useTape(({ recording }) => recording?.outcome);
  const others = findings.filter((finding) => finding !== selected);
  const hasViolation = findings.some(({ isHint }) => !isHint);
  return (
    <div className="flex h-full min-h-0 flex-col bg-surface" data-testid="findings">
      <ScrollRegion key={selected?.rule} label="Findings" className="findings selectable">
        {hasViolation ? null : <Summary outcome={outcome} />}
        {selected === undefined ? null : <Details finding={selected} />}
        {hasViolation && outcome?.message ? <TesterMessage outcome={outcome} /> : null}
      </ScrollRegion>
      {others.length === 0 ? null : (
        <ul className="findings-others" aria-label="Other findings and hints">
          {others.map((finding) => (
            <OtherFinding key={finding.rule} finding={finding} />
          ))}
        </ul>
      )}
    </div>
  );
}

const OUTCOME_TITLES: Record<TestOutcome['result'], string> = {
  passed: 'The test passed',
  failed: 'The test failed',
  unfinished: 'The test did not finish',
};

function Summary({ outcome }: { outcome: TestOutcome | undefined }) {
  const doubt = useTape(({ recording }) => recording?.doubt);
  return (
    <div data-testid="outcome">
      {outcome === undefined ? null : (
        <h2 className={`finding-title ${outcome.result === 'passed' ? 'text-good' : 'text-bad'}`}>
          {OUTCOME_TITLES[outcome.result]}
        </h2>
      )}
      {outcome?.message ? <pre className="finding-output">{outcome.message}</pre> : null}
      <p className="text-dim">
        {doubt ? `The check is undecided: ${doubt}.` : 'The checker found no violation of a Raft rule.'}
      </p>
    </div>
  );
}

function TesterMessage({ outcome }: { outcome: TestOutcome }) {
  return (
    <div data-testid="outcome">
      <h3 className="finding-heading">{OUTCOME_TITLES[outcome.result]}</h3>
      <pre className="finding-output">{outcome.message}</pre>
    </div>
  );
}

function Details({ finding }: { finding: FindingView }) {
  const { title, section, sentences, nodeId, isHint, at } = finding;
  return (
    <article data-testid="finding" data-rule={finding.rule}>
      <h2 className={`finding-title ${isHint ? 'text-warn' : 'text-bad'}`}>{title}</h2>
      <p className="finding-facts">
        {section === null ? null : <span>Raft paper, {section}</span>}
        {nodeId === null ? null : <span>Node {nodeName(nodeId)}</span>}
        <span>
          <Moment at={at} />
        </span>
        {finding.count > 1 ? <span>{count(finding.count)} times</span> : null}
      </p>
      <p>{sentences.join(' ')}</p>
      {isHint ? (
        <p className="mt-1 text-dim">This is a hint. A correct program can also behave this way.</p>
      ) : null}
      {finding.witnesses.length === 0 ? null : (
        <>
          <h3 className="finding-heading">Evidence</h3>
          <WitnessList finding={finding} />
        </>
      )}
    </article>
  );
}

function OtherFinding({ finding }: { finding: FindingView }) {
  const panel = usePanel();
  const { title, section, isHint, at } = finding;
  return (
    <li>
      <button type="button" onClick={() => void showFinding(panel, finding)}>
        {isHint ? (
          <Lightbulb size={13} className="text-warn" />
        ) : (
          <ShieldAlert size={13} className="text-bad" />
        )}
        <span>
          {isHint ? 'Hint: ' : ''}
          {title}{' '}
          <span className="whitespace-nowrap text-faint">
            {section === null ? '' : `${section} · `}
            {clockTime(at)}
          </span>
        </span>
        <ChevronRight size={13} className="text-faint" />
      </button>
    </li>
  );
}
