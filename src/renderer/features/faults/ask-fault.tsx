// A disk fault by its parts: which calls, what becomes of them, how often, on which files.
import { useState } from 'react';
import {
  DISK_EFFECTS,
  DISK_ERROR_CODES,
  DISK_OPERATIONS,
  type DiskEffect,
  type DiskErrorCode,
  type DiskFault,
  type DiskOperation,
  diskFaultWords,
} from '../../../../engine/protocol/control/faults.ts';
import { Button } from '../../components/button.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { target } from '../../model/actions/action.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { capital } from '../../model/why/election-steps.ts';

type EffectName = DiskErrorCode | Exclude<DiskEffect['kind'], 'error'>;

const EFFECT_NAMES = [
  ...DISK_ERROR_CODES,
  ...Object.keys(DISK_EFFECTS).filter((kind) => kind !== 'error'),
] as EffectName[];

/** Without the figure, which is asked for beside it. */
function labelOf(name: EffectName): string {
  const words = diskFaultWords({ id: '', operations: [], effect: effectOf(name, 0) }).trim();
  return words.replace(/ 0 \S+/, '');
}

function isErrorCode(name: EffectName): name is DiskErrorCode {
  return !Object.hasOwn(DISK_EFFECTS, name);
}

function factsOf(name: EffectName) {
  return DISK_EFFECTS[isErrorCode(name) ? 'error' : name];
}

function fits(name: EffectName, operation: DiskOperation): boolean {
  return factsOf(name).fits.includes(operation);
}

interface Draft {
  operation: DiskOperation;
  effect: EffectName;
  /** What the effect takes, such as milliseconds. */
  figure: string;
  /** Empty: until it is removed. */
  countMax: string;
  percent: string;
  /** Empty: any file. */
  pathContains: string;
}

const START: Draft = {
  operation: 'write',
  effect: 'EIO',
  figure: '',
  countMax: '',
  percent: '100',
  pathContains: '',
};

/** Null when a figure is none, or out of its range. */
function faultOf(draft: Draft): DiskFault | null {
  const [figure, count, percent] = [Number(draft.figure), Number(draft.countMax), Number(draft.percent)];
  const range = factsOf(draft.effect).figure;
  const isInRange = draft.figure.trim() !== '' && figure >= (range?.min ?? 0) && figure <= (range?.max ?? 0);
  if (range !== undefined && !isInRange) return null;
  if (draft.countMax.trim() !== '' && !(Number.isInteger(count) && count >= 1)) return null;
  if (!(draft.percent.trim() !== '' && percent > 0 && percent <= 100)) return null;
  return {
    id: 'custom',
    operations: [draft.operation],
    effect: effectOf(draft.effect, figure),
    ...(draft.countMax.trim() === '' ? {} : { countMax: count }),
    ...(percent === 100 ? {} : { probability: percent / 100 }),
    ...(draft.pathContains === '' ? {} : { pathContains: draft.pathContains }),
  };
}

function effectOf(name: EffectName, figure: number): DiskEffect {
  return isErrorCode(name) ? { kind: 'error', code: name } : DISK_EFFECTS[name].of(figure);
}

export function AskFault({ nodeId, onClose }: { nodeId: number; onClose: () => void }) {
  const actions = useActions();
  const [draft, setDraft] = useState(START);
  const fault = faultOf(draft);
  const change = (changes: Partial<Draft>) =>
    setDraft((before) => {
      const next = { ...before, ...changes };
      if (next.effect !== before.effect) next.figure = String(factsOf(next.effect).figure?.usual ?? '');
      // A bit flip of a rename means nothing: the effect follows the call.
      return fits(next.effect, next.operation) ? next : { ...next, effect: 'EIO' };
    });
  const { figure } = factsOf(draft.effect);
  const offered = EFFECT_NAMES.filter((name) => fits(name, draft.operation));
  return (
    <Modal onClose={onClose}>
      <ModalHeading title={`Custom disk fault on ${nodeName(nodeId)}`}>
        The fault applies from the next matching call. To remove it, use the badge on the node.
      </ModalHeading>
      <form
        className="mt-4 grid grid-cols-[auto_1fr] items-center gap-x-4 gap-y-2"
        onSubmit={(event) => {
          event.preventDefault();
          if (fault === null) return;
          void actions.perform({ type: 'fault', target: target(nodeId), fault });
          onClose();
        }}
      >
        <Choice
          label="Operation"
          value={draft.operation}
          options={DISK_OPERATIONS.map((name) => [name, name])}
          onChange={(value) =>
            change({ operation: DISK_OPERATIONS.find((name) => name === value) ?? 'write' })
          }
        />
        <Choice
          label="Effect"
          value={draft.effect}
          options={offered.map((name) => [name, labelOf(name)])}
          onChange={(value) => change({ effect: offered.find((name) => name === value) ?? 'EIO' })}
        />
        {figure === undefined ? null : (
          <Field
            label={figure.label}
            unit={figure.unit}
            value={draft.figure}
            onChange={(text) => change({ figure: text })}
          />
        )}
        <Field
          label="Probability"
          unit="%"
          value={draft.percent}
          onChange={(percent) => change({ percent })}
        />
        <Field
          label="Count"
          unit="empty: until removed"
          value={draft.countMax}
          onChange={(countMax) => change({ countMax })}
        />
        <Field
          label="Path contains"
          unit="empty: all files"
          placeholder=".snap"
          value={draft.pathContains}
          onChange={(pathContains) => change({ pathContains })}
        />
        <p className={`col-span-2 mt-1 ${fault === null ? 'text-bad' : 'text-dim'}`} aria-live="polite">
          {fault === null ? 'A value is missing or out of range.' : `${capital(diskFaultWords(fault))}.`}
        </p>
        <div className="col-span-2 mt-3 flex justify-end gap-2">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" kind="primary" disabled={fault === null}>
            Apply fault
          </Button>
        </div>
      </form>
    </Modal>
  );
}

function Choice({
  label,
  value,
  options,
  onChange,
}: {
  label: string;
  value: string;
  options: readonly (readonly [value: string, text: string])[];
  onChange: (value: string) => void;
}) {
  return (
    <label className="contents">
      <span className="text-dim">{label}</span>
      <select
        aria-label={label}
        className="field"
        value={value}
        onChange={(event) => onChange(event.target.value)}
      >
        {options.map(([name, text]) => (
          <option key={name} value={name}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

function Field({
  label,
  unit,
  value,
  placeholder,
  onChange,
}: {
  label: string;
  unit: string;
  value: string;
  placeholder?: string;
  onChange: (value: string) => void;
}) {
  return (
    <label className="contents">
      <span className="text-dim">{label}</span>
      <span className="flex items-center gap-2">
        <input
          className="field max-w-32"
          aria-label={label}
          value={value}
          placeholder={placeholder}
          onChange={(event) => onChange(event.target.value)}
        />
        <span className="text-small text-faint">{unit}</span>
      </span>
    </label>
  );
}
