// Shows the selected message or client operation in the inspector.
import { InInspector } from '../../components/inspector-slot.tsx';
import type { Mark, MarkWords } from '../../model/text/mark-words.ts';

export function MarkDetails({ mark, words, onClose }: { mark: Mark; words: MarkWords; onClose: () => void }) {
  const { title, fate, fields } = words;
  return (
    <InInspector title={'message' in mark ? 'Message' : 'Client operation'} onClose={onClose}>
      <div data-testid="message">
        <p className="font-medium break-words">{title}</p>
        <p className="mb-3 text-dim">{fate}</p>
        <dl className="selectable grid grid-cols-[auto_1fr] gap-x-4 gap-y-1">
          {fields.map(([name, value]) => (
            <div key={name} className="contents">
              <dt className="text-faint">{name}</dt>
              <dd className="text-right font-medium">{value}</dd>
            </div>
          ))}
        </dl>
      </div>
    </InInspector>
  );
}
