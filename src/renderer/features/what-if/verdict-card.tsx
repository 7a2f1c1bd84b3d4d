// The result of a search. The steps of a counterexample follow the sandbox's position, and jump to their moves.
import type { Counterexample, Divergence, WhatIfReport } from '../../../shared/what-if/report.ts';
import { Button } from '../../components/button.tsx';
import { usePanel, useView } from '../../hooks/panel-context.tsx';
import type { RuleSettings } from '../../model/rule-draft.ts';
import { useWhatIf } from '../../store/what-if-store.ts';
import { showSchedule } from './show-schedule.ts';

export function VerdictCard({ report, base }: { report: WhatIfReport; base: RuleSettings }) {
  return (
    <section
      className="what-if-card selectable"
      aria-label="Verdict"
      tabIndex={-1}
      data-verdict={report.verdict}
      data-testid="verdict"
    >
      <h3>{report.headline}</h3>
      {report.verdict === 'nothingFound' ? <p>{report.detail}</p> : <Schedule report={report} base={base} />}
      <p className="what-if-note">{report.settings}</p>
    </section>
  );
}

function Schedule({ report, base }: { report: Counterexample; base: RuleSettings }) {
  const panel = usePanel();
  const { link, steps, setupMoves, divergence } = report;
  const loaded = useWhatIf((state) => state.loaded?.link);
  const position = useView(({ step }) => step?.moves?.count ?? 0);
  const current =
    loaded === link && position > setupMoves ? steps.find(({ move }) => move >= position) : undefined;
  const show = (move: number) => () => void showSchedule(panel, { link, position: move }, base, 'show');
  const play = (played: string) => () =>
    void showSchedule(panel, { link: played, position: setupMoves }, base, 'play');
  return (
    <>
      {divergence !== null && loaded === divergence.paperLink ? (
        <p className="font-semibold text-accent">
          For comparison, the sandbox shows the paper's rule up to move {divergence.move}.
        </p>
      ) : null}
      {report.isFromLink ? (
        <p className="what-if-note">This summary comes from the link. Play the moves to check it.</p>
      ) : null}
      <ol>
        {steps.map((step, index) => (
          <li key={`${step.move} ${step.text}`}>
            <button
              type="button"
              className="what-if-step"
              title={`Go to move ${step.move}`}
              aria-current={step === current && 'step'}
              onClick={show(step.move)}
            >
              <span className="text-dim">{index + 1}.</span> {step.text}
            </button>
          </li>
        ))}
      </ol>
      <p>{report.detail}</p>
      {divergence === null ? null : <Difference divergence={divergence} onShow={show(divergence.move)} />}
      <div className="what-if-row">
        <Button size="small" onClick={play(link)}>
          {loaded === link ? 'Play again' : 'Play the counterexample'}
        </Button>
        {divergence === null ? null : (
          <Button size="small" onClick={play(divergence.paperLink)}>
            Replay with the paper's rule
          </Button>
        )}
      </div>
    </>
  );
}

function Difference({ divergence, onShow }: { divergence: Divergence; onShow: () => void }) {
  const { move, outcome, paperOutcome } = divergence;
  const decision = outcome?.decisions?.find(({ result, paperResult }) => result !== paperResult);
  return (
    <div className="grid gap-1.5 border-t border-line pt-2">
      <button
        type="button"
        className="cursor-pointer text-left font-semibold text-accent hover:underline"
        onClick={onShow}
      >
        Move {move} differs from the paper
      </button>
      {decision === undefined ? (
        outcome && <p>{outcome.text}</p>
      ) : (
        <p className="what-if-code">
          Your rule:{' '}
          {decision.conditions
            .map(({ values, result }) => (values === String(result) ? values : `${values} is ${result}`))
            .join(',\n')}
        </p>
      )}
      {paperOutcome && <p>With the paper's rule: {paperOutcome.text}</p>}
    </div>
  );
}
