// Waits for the run of a drafted lesson, and shows the draft's notes before it is saved.
import { LoaderCircle } from 'lucide-react';
import { useStore } from 'zustand';
import { Button } from '../../components/button.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { useActions } from '../../hooks/panel-context.tsx';

export function DraftDialog() {
  const { draft, closeDraft, saveDraft } = useActions();
  const state = useStore(draft, (each) => each.shown);
  if (state === null) return null;
  return (
    <Modal onClose={closeDraft} data-testid="lesson-draft">
      <ModalHeading title="Save as lesson">
        {state.text === undefined
          ? 'Running the draft on a temporary cluster, to compare its replies with yours.'
          : 'The file starts with these notes.'}
      </ModalHeading>
      <div role="status" className="selectable mt-3 max-h-[50vh] overflow-y-auto break-words">
        {state.text === undefined ? (
          <LoaderCircle size={18} className="animate-spin" aria-label="Running" />
        ) : (
          <Notes text={state.text} />
        )}
      </div>
      <div className="mt-5 flex justify-end gap-2">
        <Button onClick={closeDraft}>Cancel</Button>
        <Button kind="primary" disabled={state.text === undefined} onClick={saveDraft}>
          Save
        </Button>
      </div>
    </Modal>
  );
}

/** Shows the comment at the start of the file, which has headings and lines that start with a dash. */
function Notes({ text }: { text: string }) {
  const comment = /^(?:# .*\n)*/.exec(text)?.[0] ?? '';
  return comment
    .split(/^# (?!- )/m)
    .slice(1)
    .map((section) => {
      const [heading, ...items] = section.trimEnd().split('\n# - ');
      return (
        <section key={heading} className="mb-3">
          <h3>{heading}</h3>
          <ul className="mt-1 list-disc pl-5 text-dim">
            {items.map((item) => (
              <li key={item}>{item}</li>
            ))}
          </ul>
        </section>
      );
    });
}
