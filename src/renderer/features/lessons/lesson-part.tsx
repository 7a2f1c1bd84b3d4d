// A labelled part of a stop, such as "What happened" or "Predict".

import type { ReactNode } from 'react';
import { Prose } from '../../components/prose.tsx';

interface PartProps {
  label: string;
  tone?: 'good' | 'bad' | 'warn' | undefined;
  children: ReactNode;
}

export function Part({ label, tone, children }: PartProps) {
  return (
    <div className="lesson-part" data-tone={tone}>
      <Prose as="h3">{label}</Prose>
      {children}
    </div>
  );
}
