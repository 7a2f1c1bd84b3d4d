// The line below the nodes: the quorum, and the rules of a sandbox that were changed.

import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  OPTIMIZATIONS,
  type StepView,
  SWITCHES,
} from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { Explained } from '../../components/term.tsx';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { quorumSentence } from './member-text.ts';

export function ClusterFigures({ view }: { view: ClusterView }) {
  const { majority, up, spare, why, isJoint, holds } = quorumSentence(view);
  // Recordings of other implementations do not show which nodes reach each other.
  const knowsLinks = view.nodes.every(({ status }) => status === null || reports(status, 'links'));
  return (
    <>
      {view.step ? <ChangedRules step={view.step} /> : null}
      <p
        className="quorum"
        hidden={view.step?.edits?.quorum !== undefined}
        data-testid="quorum"
        data-joint={isJoint}
        data-holds={holds}
        title={why}
      >
        <Explained text={isJoint ? 'Joint quorum' : 'Quorum'} />{' '}
        <b>
          <Explained text={majority} isRepeated />
        </b>{' '}
        <span className={holds ? '' : 'font-semibold text-bad'}>· {up}</span>
        {spare === '' || !knowsLinks ? null : <span className="quorum-spare">, {spare}</span>}
      </p>
    </>
  );
}

/** Names the switches of a sandbox that differ from their defaults, because a lesson hides the switches. */
function ChangedRules({ step: { rules, edits } }: { step: StepView }) {
  if (rules === null) return null;
  // A recording that lacks these switches was made with all of them on.
  const isOptimized = OPTIMIZATIONS.every((rule) => rules[rule] !== false);
  const grouped: readonly string[] = isOptimized ? OPTIMIZATIONS : [];
  const text = SWITCHES.filter((rule) => rules[rule] === !DEFAULT_RULES[rule] && !grouped.includes(rule))
    .map((rule) => `${RULE_TEXTS[rule].label}: ${rules[rule] ? 'on' : 'off'}`)
    .concat(EDITABLE_RULES.flatMap((rule) => (edits?.[rule] ? `${RULE_TEXTS[rule].label}: edited` : [])))
    .concat(isOptimized ? ['Optimizations: on'] : [])
    .join(', ');
  return text === '' ? null : (
    <p className="max-w-1/2 truncate font-semibold text-warn" title={text} data-testid="changed-rules">
      {text}
    </p>
  );
}
