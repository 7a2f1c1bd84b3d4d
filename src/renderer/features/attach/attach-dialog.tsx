// Asks which cluster to attach to. What was written is remembered, but for the password.
import { type FormEvent, useEffect, useState } from 'react';
import type { AttachRequest } from '../../../shared/contract.ts';
import { recall, remember } from '../../browser/remember.ts';
import { Button } from '../../components/button.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { useActions, useInterface, usePanel } from '../../hooks/panel-context.tsx';

const FIELDS = ['target', 'ca', 'certificate', 'key', 'user', 'password'] as const;
type Draft = Record<(typeof FIELDS)[number], string>;
const EMPTY: Draft = { target: '', ca: '', certificate: '', key: '', user: '', password: '' };

export function AttachDialog() {
  const { ui } = usePanel();
  const isOpen = useInterface((state) => state.overlay === 'attach');
  const close = () => ui.setState({ overlay: null });
  if (!isOpen) return null;
  return (
    <Modal onClose={close}>
      <ModalHeading title="Attach to a cluster">
        Enter the address of any member of a running Quorumlab or etcd cluster. The window asks before it
        changes that cluster, and your local cluster keeps running.
      </ModalHeading>
      <AttachForm onClose={close} />
    </Modal>
  );
}

function AttachForm({ onClose }: { onClose: () => void }) {
  const actions = useActions();
  const [draft, setDraft] = useState(() => recall('attach', draftIn, EMPTY));
  const [state, setState] = useState<{ isBusy: boolean; failure: string | null }>({
    isBusy: false,
    failure: null,
  });
  // However the dialog is closed.
  useEffect(() => actions.giveUpAttaching, [actions]);
  const isSecure = /^(https|tls):/.test(draft.target.trim());
  const isUrl = /^https?:/.test(draft.target.trim());
  const field = (name: keyof Draft, label: string, placeholder: string) => (
    <Field
      {...{ label, placeholder }}
      name={name}
      value={draft[name]}
      onChange={(text) => setDraft({ ...draft, [name]: text })}
    />
  );
  const submit = async (event: FormEvent) => {
    event.preventDefault();
    const target = draft.target.replace(/\/\/.*@/, '//');
    // As etcdctl takes them: a name and its password.
    const [user = '', ...rest] = draft.user.split(':');
    const password = draft.password === '' ? rest.join(':') : draft.password;
    remember('attach', { ...draft, target, user, password: '' });
    setState({ isBusy: true, failure: null });
    const failure = await actions.attach(requestOf({ ...draft, user, password }, { isUrl, isSecure })).then(
      () => null,
      (error: Error) => error.message,
    );
    setState({ isBusy: false, failure });
    if (failure === null) onClose();
  };
  return (
    <form
      className="mt-4 grid grid-cols-[auto_1fr] items-center gap-x-4 gap-y-2"
      onSubmit={(event) => void submit(event)}
    >
      {field('target', 'Address', 'host:port, tls://host:port or an etcd URL')}
      {isSecure ? (
        <>
          {field('ca', 'CA certificate', isUrl ? '/etc/etcd/ca.pem' : '/etc/quorumlab/ca.pem')}
          {field('certificate', 'Client certificate', 'File path (optional)')}
          {field('key', 'Client key', 'File path (optional)')}
        </>
      ) : null}
      {isUrl ? field('user', 'User', 'Optional') : null}
      {field('password', 'Password', 'Optional; not saved')}
      {state.failure === null ? null : (
        <p role="alert" className="selectable col-span-2 mt-1 break-words text-bad">
          {state.failure}
        </p>
      )}
      <div className="col-span-2 mt-3 flex justify-end gap-2">
        <Button onClick={onClose}>Cancel</Button>
        <Button type="submit" kind="primary" disabled={state.isBusy || draft.target.trim() === ''}>
          {state.isBusy ? 'Connecting…' : 'Attach'}
        </Button>
      </div>
    </form>
  );
}

interface FieldProps {
  name: keyof Draft;
  label: string;
  placeholder: string;
  value: string;
  onChange: (text: string) => void;
}

function Field({ name, label, placeholder, value, onChange }: FieldProps) {
  return (
    <label className="contents">
      <span className="text-dim">{label}</span>
      <input
        className="field font-mono"
        type={name === 'password' ? 'password' : 'text'}
        autoComplete="off"
        spellCheck={false}
        {...{ placeholder, value }}
        onChange={(event) => onChange(event.target.value)}
      />
    </label>
  );
}

/** Without what is not asked for, and what was left empty. */
function requestOf(draft: Draft, { isUrl, isSecure }: { isUrl: boolean; isSecure: boolean }): AttachRequest {
  const given = (name: keyof Draft, isAsked: boolean) =>
    isAsked && draft[name].trim() !== '' ? { [name]: draft[name].trim() } : {};
  return {
    target: draft.target.trim(),
    ...{ ...given('ca', isSecure), ...given('certificate', isSecure), ...given('key', isSecure) },
    ...given('user', isUrl),
    ...(draft.password === '' ? {} : { password: draft.password }),
  };
}

function draftIn(value: unknown): Draft | null {
  if (typeof value !== 'object' || value === null) return null;
  const texts = FIELDS.map((name) => [name, String(Reflect.get(value, name) ?? '')] as const);
  return { ...EMPTY, ...Object.fromEntries(texts) };
}
