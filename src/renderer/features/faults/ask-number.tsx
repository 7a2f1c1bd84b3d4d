// A small dialog that asks for one number, such as how long a sync shall take.
import { useState } from 'react';
import { Button } from '../../components/button.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { answerTo, hintOf, type NumberQuestion } from '../../model/actions/number-question.ts';

export function AskNumber({ question, onClose }: { question: NumberQuestion; onClose: () => void }) {
  const { perform } = useActions();
  const { unit, usual } = question.range;
  const [text, setText] = useState(String(usual));
  const value = answerTo(question, text);
  const valid = value !== null;
  return (
    <Modal onClose={onClose}>
      <ModalHeading title={question.title}>{question.description}</ModalHeading>
      <form
        className="mt-4"
        onSubmit={(event) => {
          event.preventDefault();
          if (!valid) return;
          void perform(question.commandOf(value));
          onClose();
        }}
      >
        <label className="flex items-center gap-2">
          <input
            className="field max-w-32"
            inputMode="decimal"
            aria-label={question.title}
            aria-invalid={!valid}
            value={text}
            onChange={(event) => setText(event.target.value)}
            onFocus={(event) => event.target.select()}
          />
          <span className="text-dim">{unit}</span>
        </label>
        <p className={`mt-1 text-small ${valid ? 'text-faint' : 'text-bad'}`}>{hintOf(question)}</p>
        <div className="mt-4 flex justify-end gap-2">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" kind="primary" disabled={!valid}>
            {question.confirm}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
