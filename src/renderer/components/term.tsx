// Explains the terms of the glossary in a tooltip, on hover and on focus.
import { type ComponentProps, memo } from 'react';
import { useIsFirstScreen } from '../hooks/use-first-screen.ts';
import { GLOSSARY, splitAtTerms, type TermId, termOf } from '../model/text/glossary.ts';
import { Hint } from './hint.tsx';

interface TermProps extends ComponentProps<'span'> {
  /** Without a term, the text has no explanation. */
  term: TermId | undefined;
  /** Set if the term is also explained nearby, so that the Tab key skips this occurrence. */
  isRepeated?: boolean;
}

/** A term is a tab stop only on the first screen, so that it does not slow down the keyboard afterwards. */
export const Term = memo(function Term({ term, isRepeated = false, ...rest }: TermProps) {
  const isTabStop = useIsFirstScreen() && !isRepeated;
  if (term === undefined) return <span {...rest} />;
  return (
    <Hint text={GLOSSARY[term].text} className="term-tooltip">
      {/* The empty title suppresses the native tooltip of an ancestor. */}
      <span data-glossary={term} tabIndex={isTabStop ? 0 : -1} title="" {...rest} />
    </Hint>
  );
});

interface ExplainedProps extends Pick<TermProps, 'isRepeated'> {
  /** The window's own words. A user's key or value could match a term by accident. */
  text: string;
}

/** Renders a text in which every term is explained. */
export const Explained = memo(function Explained({ text, isRepeated = false }: ExplainedProps) {
  return splitAtTerms(text).map((part, position) => {
    const term = termOf(part);
    if (term === undefined) return part;
    return (
      // biome-ignore lint/suspicious/noArrayIndexKey: a text can repeat a term
      <Term key={position} term={term} isRepeated={isRepeated}>
        {part}
      </Term>
    );
  });
});
