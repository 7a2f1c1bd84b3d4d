// The moment at which the lanes' period ends: that of the timeline, the proof of a violation, or one that the user chose.
import { useState } from 'react';
import { cursorAfter, type LaneCursor } from '../../../drawings/clients/lane-moments.ts';
import { useCluster, useView } from '../../hooks/panel-context.tsx';

interface PeriodEnd {
  /** Null follows the timeline. */
  end: LaneCursor | null;
  setEnd(end: LaneCursor | null): void;
  /** Null without a violation. */
  showProof: (() => void) | null;
}

/**
 * A new violation shows its proof. A named client's next command, or a move of the timeline, ends the user's choice of an
 * earlier period. Lanes that follow the timeline keep doing so.
 */
export function usePeriodEnd(): PeriodEnd {
  const to = useCluster(({ pastAt }) => pastAt);
  const typedAt = useView(({ namedRequests }) => namedRequests?.lastAt ?? 0);
  const proofAt = useView(({ judgement }) =>
    Math.max(0, ...(judgement?.witnesses ?? []).map((each) => each.to)),
  );
  const proof = proofAt === 0 ? null : cursorAfter(proofAt);
  const causes = { to, typedAt, proofAt };
  const initial = typedAt <= proofAt ? proof : null;
  const [state, setState] = useState({ ...causes, end: initial });
  if (state.proofAt !== proofAt) setState({ ...causes, end: proof });
  else if (state.to !== to || state.typedAt !== typedAt) setState({ ...causes, end: state.end && initial });
  const setEnd = (end: LaneCursor | null): void => setState((current) => ({ ...current, end }));
  return { end: state.end, setEnd, showProof: proof && (() => setEnd(proof)) };
}
