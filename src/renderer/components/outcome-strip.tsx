import type { ComponentProps, ReactNode } from 'react';

/** The strip above the nodes that describes the held messages or the last move. */
export function OutcomeStrip(props: Omit<ComponentProps<'div'>, 'className'>): ReactNode {
  return <div className="experiment step-outcome" {...props} />;
}
