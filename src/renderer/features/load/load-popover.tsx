// The load generator: how much, from how many, and what is coming back.
import { ChevronDown, Play, Square } from 'lucide-react';
import { Popover } from 'radix-ui';
import { useId, useState } from 'react';
import type { WorkloadStatus } from '../../../analysis/model/cluster-view.ts';
import { LOAD_DEFAULTS } from '../../../shared/console/commands/load.ts';
import type { WorkloadRequest } from '../../../shared/contract.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button } from '../../components/button.tsx';
import {
  useActions,
  useMode,
  usePanel,
  useRefusal,
  useStateOf,
  useStoreOf,
  useView,
} from '../../hooks/panel-context.tsx';
import { count, shortCount } from '../../model/text/format.ts';
import { LOAD_STATE } from './load-state.ts';
import { shortfallText } from './shortfall-text.ts';

/** No rate limit, and enough clients to fill the leader's batches. */
const MAXIMUM: WorkloadRequest = { ...LOAD_DEFAULTS, ratePerSecond: 0, clients: 512 };

export function LoadPopover() {
  const { cluster } = usePanel();
  const store = useStoreOf(LOAD_STATE);
  const isFixed = useMode().addon !== undefined;
  const running = useView(({ workload }) => workload.running);
  const rate = useView(({ workload }) => rateText(workload));
  /** A load that runs may have been started elsewhere, in the console for one: the form starts from it. */
  const onOpenChange = (open: boolean) => {
    const workload = cluster.store.getState().view?.workload;
    if (!open || isFixed || !workload?.running || workload.isDemo) return;
    const { ratePerSecond, valueBytes, clients, writeRatio } = workload;
    store.setState({ loadRequest: { ratePerSecond, valueBytes, clients, writeRatio } });
  };
  return (
    <Popover.Root onOpenChange={onOpenChange}>
      <Popover.Trigger asChild>
        <Button kind="quiet" aria-label={running ? 'Load, running' : 'Load'} data-testid="load">
          Load {rate}
          <ChevronDown size={13} />
        </Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content className="floating w-76 p-4" align="end" sideOffset={6} aria-label="Load generator">
          <LoadForm />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

function rateText({ running, isDemo, ratePerSecond }: WorkloadStatus): string {
  if (!running) return isDemo ? 'paused' : 'off';
  return ratePerSecond === 0 ? 'max' : `${shortCount(ratePerSecond)}/s`;
}

interface FieldSpec {
  name: keyof WorkloadRequest;
  label: string;
  unit: string;
  min: number;
  max: number;
  /** The request's value is this many times smaller than what the field shows. */
  scale: number;
}

const FIELDS: readonly FieldSpec[] = [
  {
    name: 'ratePerSecond',
    label: 'Rate',
    unit: 'ops/s; 0 is unlimited',
    min: 0,
    max: 1_000_000,
    scale: 1,
  },
  { name: 'clients', label: 'Clients', unit: 'concurrent', min: 1, max: 1000, scale: 1 },
  { name: 'valueBytes', label: 'Value size', unit: 'bytes', min: 0, max: 1_048_576, scale: 1 },
  { name: 'writeRatio', label: 'Writes', unit: '% of operations', min: 0, max: 100, scale: 100 },
];

const RATE_FIELD = { name: 'ratePerSecond', label: 'Rate', unit: 'ops/s', min: 1, scale: 1 } as const;

function LoadForm() {
  const workload = useView((view) => view.workload);
  const store = useStoreOf(LOAD_STATE);
  const actions = useActions();
  const fixed = useMode().addon?.load ?? null;
  const remembered = useStateOf(LOAD_STATE, (state) => state.loadRequest);
  // The remembered rate suits Quorumlab nodes, and can overwhelm a script.
  const [fixedRate, setFixedRate] = useState(workload.ratePerSecond || (fixed?.ratePerSecond ?? 0));
  const request = fixed === null ? remembered : { ...remembered, ratePerSecond: fixedRate };
  const command = { type: 'load', ...request } as const;
  const refusal = useRefusal(command);
  const shortfall = shortfallText(workload);
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        void actions.perform(command);
      }}
    >
      <h2 className="text-title font-semibold">Load generator</h2>
      {fixed === null ? (
        <p className="mb-3 text-dim">
          Real clients read and write keys named <code>quorumlab:load:N</code> over TCP. These keys remain
          after the load stops. The demo has its own keys, and deletes them.
        </p>
      ) : (
        <p className="mb-3 text-dim">{fixed.description}</p>
      )}
      {fixed === null ? (
        <Popover.Close asChild>
          <div className="mb-3 flex gap-2">
            <ActionButton command={{ type: 'loadDemo' }}>Demo</ActionButton>
            <ActionButton command={{ type: 'load', ...MAXIMUM }}>As fast as possible</ActionButton>
          </div>
        </Popover.Close>
      ) : null}
      <div className="grid gap-2">
        {(fixed === null ? FIELDS : [{ ...RATE_FIELD, max: fixed.ratePerSecondMax }]).map((field) => (
          <LoadField
            key={field.name}
            field={field}
            value={Math.round(request[field.name] * field.scale)}
            onChange={(value) =>
              fixed !== null
                ? setFixedRate(value)
                : store.setState({ loadRequest: { ...request, [field.name]: value / field.scale } })
            }
          />
        ))}
      </div>
      {workload.running || workload.acknowledged > 0 ? <LoadResult workload={workload} /> : null}
      {shortfall === null ? null : (
        <p className="mt-2 text-warn">
          <b className="block" translate="no" data-testid="load-shortfall">
            {shortfall.label}
          </b>
          {shortfall.detail}
        </p>
      )}
      <div className="mt-4 flex justify-end gap-2">
        <Button
          type="submit"
          disabled={refusal !== null}
          title={refusal?.reason}
          kind={workload.running ? 'plain' : 'primary'}
        >
          <Play size={13} /> {workload.running ? 'Apply' : 'Start load'}
        </Button>
        {workload.running ? (
          <ActionButton kind="primary" command={{ type: 'loadStop' }}>
            <Square size={12} /> Stop load
          </ActionButton>
        ) : null}
      </div>
    </form>
  );
}

function LoadField(props: { field: FieldSpec; value: number; onChange: (value: number) => void }) {
  const { field, value, onChange } = props;
  const id = useId();
  /** What is being typed, which may be nothing for a moment. */
  const [draft, setDraft] = useState<string | null>(null);
  return (
    <div className="grid grid-cols-[76px_84px_1fr] items-center gap-2">
      <label htmlFor={id}>{field.label}</label>
      <input
        id={id}
        type="number"
        className="field"
        min={field.min}
        max={field.max}
        step={1}
        required
        value={draft ?? value}
        onBlur={() => setDraft(null)}
        onChange={(event) => {
          setDraft(event.target.value);
          const next = event.target.valueAsNumber;
          if (Number.isFinite(next)) onChange(Math.min(field.max, Math.max(0, next)));
        }}
      />
      <span className="text-small text-faint">{field.unit}</span>
    </div>
  );
}

function LoadResult({ workload }: { workload: WorkloadStatus }) {
  const figures = [
    ['Acknowledged', workload.acknowledged, ''],
    ['Failed', workload.failed, workload.failed > 0 ? 'text-bad' : ''],
    ['Outcome unknown', workload.unknown, workload.unknown > 0 ? 'text-warn' : ''],
  ] as const;
  return (
    <dl className="mt-3 grid grid-cols-3 gap-2 rounded-md bg-sunken p-2.5">
      {figures.map(([name, value, colour]) => (
        <div key={name}>
          <dt className="text-small text-faint">{name}</dt>
          <dd className={`font-semibold ${colour}`}>{count(value)}</dd>
        </div>
      ))}
    </dl>
  );
}
