// Shows the function that implements a safety rule. The bundler reads its text from the core's source file.
import { Code2 } from 'lucide-react';
import { Dialog } from 'radix-ui';
import type { SafetyRule } from '../../../../engine/protocol/control/stepping.ts';
import SOURCE from '../../../../engine/raft/safety-rules.ts?raw';
import { Button } from '../../components/button.tsx';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';

/** `persistence` has no function, because it is a property of the disk. */
const FUNCTIONS: Partial<Record<SafetyRule, { name: string; whenOff?: string }>> = {
  'one-vote': { name: 'mayVoteFor', whenOff: 'the sandbox uses true in place of its result.' },
  'consistency-check': {
    name: 'logMatches',
    whenOff: 'the sandbox ignores the term, and checks only that the log reaches prevLogIndex.',
  },
  'election-restriction': {
    name: 'isCandidateUpToDate',
    whenOff: 'the sandbox uses true in place of its result.',
  },
  'current-term-commit': { name: 'mayCommit', whenOff: 'the sandbox uses true in place of its result.' },
  'fsync-before-reply': {
    name: 'mustSyncBeforeReply',
    whenOff:
      'this function still runs. The simulated disk reports entries as durable while they are only in its page cache, which a power cut discards.',
  },
  'read-confirmation': {
    name: 'mustConfirmLeadership',
    whenOff:
      'the sandbox uses false in place of its result. With the switch on, it uses true, because leases prove nothing when you fire the timers.',
  },
  quorum: { name: 'isQuorum' },
  'stale-term': { name: 'acceptsTerm' },
  'vote-reset': { name: 'clearsVote' },
  truncation: { name: 'mustTruncate' },
  'follower-commit': { name: 'followerCommitIndex' },
};

/** Returns a top-level function of the source file, and the text of its doc comment. */
function declarationOf(name: string): { comment: string; code: string } {
  const block = SOURCE.split(/\r?\n\r?\n(?=\S)/).find((each) => each.includes(`function ${name}(`)) ?? '';
  const [comment = '', code = ''] = block.split('*/');
  return { comment: comment.replace(/^\s*\/?\*+/gm, '').trim(), code: code.trim() };
}

export function RuleSource({ rule, edit }: { rule: SafetyRule; edit?: string | undefined }) {
  const { label, source, effect } = RULE_TEXTS[rule];
  const { name, whenOff } = FUNCTIONS[rule] ?? {};
  if (name === undefined) return null;
  const { comment, code } = declarationOf(name);
  return (
    <Dialog.Root>
      <Dialog.Trigger asChild>
        <Button
          kind="quiet"
          size="small"
          data-shape="icon"
          aria-label={`Source of ${label}`}
          title="Show the source code"
        >
          <Code2 size={14} />
        </Button>
      </Dialog.Trigger>
      <Dialog.Portal>
        <Dialog.Overlay className="backdrop" />
        <Dialog.Content className="dialog floating rule-source selectable">
          <Dialog.Title className="text-figure font-semibold">
            {label} ({source})
          </Dialog.Title>
          <Dialog.Description className="text-dim">
            The function that real nodes run, from <code>engine/raft/safety-rules.ts</code>.
          </Dialog.Description>
          <p>{comment}</p>
          <pre>{code}</pre>
          {edit === undefined ? null : (
            <>
              <p>This sandbox runs an edited rule instead:</p>
              <pre className="max-h-40 overflow-y-auto">{edit}</pre>
            </>
          )}
          <p>
            {whenOff && `With the switch off, ${whenOff}`} {effect}
          </p>
          <Dialog.Close asChild>
            <Button className="justify-self-end">Close</Button>
          </Dialog.Close>
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}
