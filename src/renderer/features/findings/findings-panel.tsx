// The report of a check: the outcome of the test, the violations and hints, and the evidence for the selected one.
import { ChevronRight, Lightbulb, ListChecks, ShieldAlert } from 'lucide-react';
import { brokenLinkOf, type DiagnosisView, type FindingView } from '../../../analysis/model/finding-view.ts';
import type { TestOutcome } from '../../../analysis/model/recording-line.ts';
import { showFinding } from '../../actions/show-finding.ts';
import { Moment } from '../../components/moment.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { usePanel, useTape } from '../../hooks/panel-context.tsx';
import { useDiagnosis, useFindings, useSelectedFinding } from '../../hooks/use-findings.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { clockTime, count } from '../../model/text/format.ts';
import { LinkChain } from './link-chain.tsx';
import { WitnessList } from './witness-list.tsx';

export function FindingsPanel() {
  const findings = useFindings();
  const selected = useSelectedFinding();
  const outcome = useTape(({ recording }) => recording?.outcome);
  const others = findings.filter((finding) => finding !== selected);
  const hasViolation = findings.some(({ isHint }) => !isHint);
  const diagnosis = useDiagnosis();
  if (diagnosis !== null && (selected === undefined || 'status' in selected))
    return <Explanation diagnosis={diagnosis} outcome={outcome} selected={selected} />;
  const link = brokenLinkOf(diagnosis) ?? diagnosis?.links.at(-1);
  return (
    <div className="flex h-full min-h-0 flex-col bg-surface" data-testid="findings">
      <ScrollRegion key={selected?.rule} label="Findings" className="findings selectable">
        {hasViolation ? null : <Summary outcome={outcome} />}
        {selected === undefined ? null : <Details finding={selected} />}
        {hasViolation && outcome?.message ? <TesterMessage outcome={outcome} /> : null}
      </ScrollRegion>
      {others.length === 0 && link === undefined ? null : (
        <ul className="findings-others" aria-label="Other findings and hints">
          {link === undefined ? null : <ChainButton link={link} />}
          {others.map((finding) => (
            <OtherFinding key={finding.rule} finding={finding} />
          ))}
        </ul>
      )}
    </div>
  );
}

interface ExplanationProps {
  diagnosis: DiagnosisView;
  /** A run of Maelstrom nodes has none. */
  outcome: TestOutcome | undefined;
  selected: FindingView | undefined;
}

function Explanation({ diagnosis, outcome, selected }: ExplanationProps) {
  const findings = useFindings();
  const doubt = useTape(({ recording }) => recording?.doubt);
  const cause = findings.find(({ rule }) => rule === diagnosis.causeRule);
  const others = findings.filter((finding) => finding !== cause);
  return (
    <div className="flex h-full min-h-0 flex-col bg-surface" data-testid="findings">
      <ScrollRegion label="Findings" className="findings selectable">
        <div data-testid="outcome">
          <h2 className="finding-title text-bad">
            {outcome === undefined ? 'The clients made no progress' : OUTCOME_TITLES[outcome.result]}
          </h2>
          <p className="text-small text-dim first-letter:uppercase">{diagnosis.wait}</p>
          {outcome?.message ? <pre className="finding-output">{outcome.message}</pre> : null}
          {doubt ? <p className="text-dim">The check is undecided: {doubt}.</p> : null}
        </div>
        <LinkChain diagnosis={diagnosis} selected={selected} />
      </ScrollRegion>
      {findings.length === 0 ? null : (
        <ul className="findings-others" aria-label="Violations and hints">
          {cause === undefined ? null : <OtherFinding finding={cause} label="Cause: " />}
          {others.map((finding) => (
            <OtherFinding
              key={finding.rule}
              finding={finding}
              label={diagnosis.otherRules.includes(finding.rule) ? 'Also found: ' : ''}
            />
          ))}
        </ul>
      )}
    </div>
  );
}

function ChainButton({ link }: { link: FindingView }) {
  const panel = usePanel();
  return (
    <li>
      <button type="button" onClick={() => void showFinding(panel, link)}>
        <ListChecks size={13} className="text-dim" />
        <span>Steps that led to the failure</span>
        <ChevronRight size={13} className="text-faint" />
      </button>
    </li>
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

function OtherFinding({ finding, label = '' }: { finding: FindingView; label?: string }) {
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
          {isHint ? 'Hint: ' : label}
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
