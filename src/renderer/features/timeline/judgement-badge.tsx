// Shows whether the cluster has broken a promise of Raft so far. A click on a broken one shows the moment.
import { Shield, ShieldAlert, ShieldCheck } from 'lucide-react';
import type { Judgement } from '../../../analysis/model/cluster-view.ts';
import { showFinding } from '../../actions/show-finding.ts';
import { Button } from '../../components/button.tsx';
import { Hint } from '../../components/hint.tsx';
import { useActions, useCluster, useMode, usePanel, useTape, useView } from '../../hooks/panel-context.tsx';
import { useFindings, useIsThirdParty } from '../../hooks/use-findings.ts';
import { count, shortCount } from '../../model/text/format.ts';

type Broken = NonNullable<Judgement['broken']>;

export function JudgementBadge() {
  const judgement = useView((view) => view.judgement ?? null);
  const recording = useTape((tape) => tape.recording);
  // The warning stays whatever moment the user looks at: that of the break is before the verdict.
  const live = useCluster(({ broken }) => broken);
  const broken = judgement?.broken ?? (recording === null ? live : recording.broken);
  const { cluster } = useMode();
  const isStepping = useView(({ step }) => step !== undefined);
  if (broken !== null) return <Alarm broken={broken} />;
  // The Why? of a result has the count. The other modes have no such result.
  if (cluster === 'own' && !isStepping) return null;
  if (recording?.doubt)
    return (
      <Lamp
        label="Safety"
        value="undecided"
        what={`The check is undecided: ${recording.doubt}`}
        isGood={false}
        isUndecided
      />
    );
  if (judgement !== null)
    return <Linearizable operations={judgement.operations} whom="the console, the load and Kill leader" />;
  const clients = recording?.clients ?? null;
  if (clients === null || (recording?.isTest && clients.result === 'notSeen')) return null;
  // A history in which nothing succeeds is trivially linearizable.
  if (clients.result === 'ok' && recording?.diagnosis) return null;
  if (clients.result === 'ok')
    return <Linearizable operations={clients.operations} whom="the clients of this recording" />;
  const way = clients.result === 'undecided' ? '. Run "quorumlab recording check" for details' : '';
  return (
    <Lamp
      label="Clients"
      value="not checked"
      what={`The client history was not checked: ${clients.reason}${way}`}
      isGood={false}
    />
  );
}

function Linearizable({ operations, whom }: { operations: number; whom: string }) {
  const judged = `${count(operations)} ${operations === 1 ? 'operation' : 'operations'}`;
  const what =
    operations === 0 ? 'No operation has been checked yet' : `${judged} from ${whom}: linearizable`;
  const value = `${shortCount(operations)} ${operations === 1 ? 'op' : 'ops'}`;
  return <Lamp label="Linearizable" value={value} what={what} isGood={operations > 0} />;
}

const NODES_AGREE = 'The leaders, votes, terms and logs that the nodes reported are consistent.';

function Lamp({
  label,
  value,
  what,
  isGood,
  isUndecided = false,
}: {
  label: string;
  value: string;
  what: string;
  isGood: boolean;
  isUndecided?: boolean;
}) {
  const hasNodes = useView(({ nodes }) => nodes.length > 0);
  return (
    <div
      className="whitespace-nowrap"
      title={hasNodes && !isUndecided ? `${what}. ${NODES_AGREE}` : what}
      data-testid="promises"
    >
      <span className="sr-only">{what}</span>
      <span aria-hidden="true" className="block text-small leading-3.5 text-faint">
        {label}
      </span>
      <span
        aria-hidden="true"
        className={`flex items-center gap-1 leading-4.5 ${isGood ? 'text-dim' : 'text-faint'}`}
      >
        {isGood ? <ShieldCheck size={13} /> : <Shield size={13} />} {value}
      </span>
    </div>
  );
}

/** The timeline shows so much more on both sides, as a share of the time from `from` to `to`. */
const ROOM = 0.1;

function Alarm({ broken }: { broken: Broken }) {
  const { tape, ui } = usePanel();
  const isThirdParty = useIsThirdParty();
  const finding = useFindings().find(({ isHint }) => !isHint);
  const { notify, openEvidence } = useActions();
  const { from, to, message } = broken;
  const show = async () => {
    if (isThirdParty && finding !== undefined && finding.rule !== 'linearizable')
      return showFinding({ tape, ui }, finding);
    await openEvidence(broken);
    const first = { label: 'Show the earlier event', go: () => void tape.goTo(from) };
    const isThere = from !== to && from >= tape.edges().from;
    notify('Safety violation', `${message}.`, isThere ? first : undefined);
    await tape.goTo(to);
    // Log and messages go there too, wherever they were scrolled to.
    tape.store.setState(({ replays }) => ({ replays: replays + 1 }));
    const room = Math.max(500, (to - from) * ROOM);
    tape.showRange({ spanMs: to - from + 2 * room, to: to + room });
  };
  const name = finding?.rule === 'noProgress' ? 'Rule violation' : 'Safety violation';
  return (
    <Hint text={`${message}. Click to replay it.`}>
      <Button
        kind={broken.isDismissed ? 'plain' : 'danger'}
        onClick={() => void show()}
        data-testid="promises"
      >
        <ShieldAlert size={14} /> {broken.isDismissed ? 'Earlier violation' : name}
      </Button>
    </Hint>
  );
}
