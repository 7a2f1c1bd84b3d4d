import { readFileSync } from 'node:fs';
import { fireEvent, render, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { SAFETY_RULES } from '../../../../../engine/protocol/control/stepping.ts';
import { RuleSource } from '../../../../../src/renderer/features/step/rule-source.tsx';

test.each(SAFETY_RULES.filter((rule) => rule !== 'persistence'))(
  'the source of %s is one whole function of the core',
  (rule) => {
    render(<RuleSource rule={rule} />);
    fireEvent.click(screen.getByRole('button'));
    const code = document.querySelector('pre')?.textContent;
    expect(code).toMatch(/^(export )?function .*\n([ )].*\n)+\}$/);
    expect(readFileSync('engine/raft/safety-rules.ts', 'utf8')).toContain(code);
  },
);
