// The findings of the recording or the live cluster that is shown, and the selection among them.
import { brokenLinkOf, type DiagnosisView, type FindingView } from '../../analysis/model/finding-view.ts';
import { profilesIn } from '../../analysis/model/reported.ts';
import { useCluster, useInterface, useTape, useView } from './panel-context.tsx';

/** Violations first, then hints, each in order of time. The list does not depend on the moment that is shown. */
export function useFindings(): readonly FindingView[] {
  const recorded = useTape(({ recording }) => recording?.findings);
  return useCluster(({ findings }) => recorded ?? findings);
}

export function useDiagnosis(): DiagnosisView | null {
  return useTape(({ recording }) => recording?.diagnosis ?? null);
}

/** Returns the finding or link that the user chose, or else the broken link, or else the first violation. */
export function useSelectedFinding(): FindingView | undefined {
  const findings = useFindings();
  const rule = useInterface((state) => state.selectedRule);
  const diagnosis = useDiagnosis();
  const chosen = [...findings, ...(diagnosis?.links ?? [])].find((each) => each.rule === rule);
  return chosen ?? brokenLinkOf(diagnosis) ?? findings.find(({ isHint }) => !isHint);
}

/** Whether the nodes that are shown are those of another Raft implementation. */
export function useIsThirdParty(): boolean {
  const recorded = useTape(({ recording }) => recording?.isThirdParty);
  return useView((view) => recorded ?? profilesIn(view).some(({ isPartial }) => isPartial));
}
