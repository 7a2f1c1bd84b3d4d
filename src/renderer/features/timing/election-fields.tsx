// The presets and the individual election settings of the Timing form.
import { Switch } from 'radix-ui';
import { useId } from 'react';
import {
  type ElectionTiming,
  presetOf,
  TIMING_PRESETS,
} from '../../../../engine/protocol/control/election-timing.ts';

interface FieldProps<Value> {
  label: string;
  value: Value;
  onChange: (value: Value) => void;
}

export function ElectionFields({
  timing,
  onChange,
}: {
  timing: ElectionTiming;
  onChange: (timing: ElectionTiming) => void;
}) {
  const selected = presetOf(timing);
  const [min, max] = timing.electionTimeoutMs;
  const change = (settings: Partial<ElectionTiming>): void => onChange({ ...timing, ...settings });
  return (
    <>
      <fieldset className="segments" aria-label="Preset">
        {TIMING_PRESETS.map((preset) => (
          <button
            key={preset.name}
            type="button"
            aria-pressed={preset === selected}
            onClick={() => onChange(preset.timing)}
          >
            {preset.label}
          </button>
        ))}
      </fieldset>
      <p>{selected?.description ?? 'Custom settings.'}</p>
      <div className="timing-row">
        <span>Election timeout</span>
        <Duration
          label="Minimum election timeout"
          value={min}
          onChange={(ms) => change({ electionTimeoutMs: [ms, max] })}
        />
        to
        <Duration
          label="Maximum election timeout"
          value={max}
          onChange={(ms) => change({ electionTimeoutMs: [min, ms] })}
        />
        ms
      </div>
      <div className="timing-row">
        <span>Heartbeat interval</span>
        <Duration
          label="Heartbeat interval"
          value={timing.heartbeatIntervalMs}
          onChange={(ms) => change({ heartbeatIntervalMs: ms })}
        />
        ms
      </div>
      <Toggle
        label="Pre-vote"
        description="A node asks whether it can win before it starts a term."
        value={timing.preVote}
        onChange={(preVote) => change({ preVote })}
      />
      <Toggle
        label="Fast failover"
        description="Followers campaign as soon as the leader’s connection closes, and wait longer while it stays open."
        value={timing.fastDetection}
        onChange={(fastDetection) => change({ fastDetection })}
      />
    </>
  );
}

/** An empty field has the value NaN. */
function Duration({ label, value, onChange }: FieldProps<number>) {
  return (
    <input
      type="number"
      className="field"
      aria-label={`${label} in milliseconds`}
      value={Number.isNaN(value) ? '' : value}
      onChange={(event) => onChange(event.target.valueAsNumber)}
    />
  );
}

function Toggle({ label, description, value, onChange }: FieldProps<boolean> & { description: string }) {
  const id = useId();
  return (
    <div className="timing-row">
      <div>
        <label htmlFor={id}>{label}</label>
        <p id={`${id}-description`}>{description}</p>
      </div>
      <Switch.Root
        id={id}
        className="switch"
        aria-describedby={`${id}-description`}
        checked={value}
        onCheckedChange={onChange}
      >
        <Switch.Thumb className="switch-thumb" />
      </Switch.Root>
    </div>
  );
}
