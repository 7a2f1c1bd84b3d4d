// Mutations of membership changes, and of the return of a node that lost its state.
import type { Mutation } from './mutation.ts';

export const MEMBERSHIP_MUTATIONS: readonly Mutation[] = [
  {
    name: 'changes voters in one step',
    rule: 'M2',
    edits: [
      {
        file: 'raft/membership.ts',
        from: 'voters: sorted(voters), votersOutgoing: from.voters, learners };',
        to: 'voters: sorted(voters), votersOutgoing: [], learners };',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'membership', seed: 3, theme: 'members' },
      {
        harness: 'simulator',
        checker: 'commitment',
        seed: 96,
        theme: 'members',
        withoutCheckers: ['membership'],
      },
      { harness: 'core', checker: 'commitment', seed: 437, withChanges: true, isRare: true },
    ],
  },
  {
    name: 'ignores the joint majority when counting votes',
    rule: 'M2',
    edits: [
      {
        file: 'raft/quorum.ts',
        from: 'if (configuration.votersOutgoing.length === 0) return incoming;\n  const outgoing',
        to: 'if (configuration.votersOutgoing.length >= 0) return incoming;\n  const outgoing',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'membership', seed: 50, theme: 'members' }],
  },
  {
    name: 'ignores the joint majority when committing',
    rule: 'M2',
    edits: [
      {
        file: 'raft/quorum.ts',
        from: 'if (configuration.votersOutgoing.length === 0) return incoming;\n  return',
        to: 'if (configuration.votersOutgoing.length >= 0) return incoming;\n  return',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'commitment', seed: 7, theme: 'members' },
      { harness: 'core', checker: 'commitment', seed: 85, withChanges: true },
    ],
  },
  {
    name: 'starts a membership change while another is in progress',
    rule: 'M3',
    edits: [
      {
        file: 'raft/membership.ts',
        from: 'if (core.isJoint || configurations.latestIndex > core.volatile.commitIndex) {',
        to: 'if (core.isJoint) {',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'membership', seed: 4, theme: 'members' }],
  },
  {
    name: 'a node that lost its state waits for removed members',
    rule: 'E14',
    edits: [
      {
        file: 'raft/rejoin.ts',
        from: 'const silent = named.filter((id) => !termsHeard.has(id));',
        to: 'const silent = named.filter((id) => !termsHeard.has(id));\n  if (silent.length > 0) return false;',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'convergence', seed: 51, theme: 'members', isRare: true }],
  },
  {
    name: 'treats a directory without its log as intact',
    rule: 'E14',
    edits: [
      {
        file: 'storage/log/memory-mark.ts',
        from: "'the data directory contains node files but no log'",
        to: 'null',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 342, theme: 'lag' }],
  },
  {
    name: 'uses a new ID for each retry of a commit index request',
    rule: 'E14',
    edits: [
      {
        file: 'raft/rejoin.ts',
        from: 'if (rejoin.requestId === 0) rejoin.requestId =',
        to: 'rejoin.requestId =',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'convergence', seed: 228, isRare: true }],
  },
  {
    name: 'a voter that is being removed never campaigns',
    rule: 'M7',
    edits: [
      {
        file: 'raft/core.ts',
        from: 'isVoter(this.configuration, this.id) || this.#isRemovalUncommitted;',
        to: 'isVoter(this.configuration, this.id);',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'convergence', seed: 163, theme: 'members', nodes: 2, isRare: true },
    ],
  },
  {
    name: 'promotes a learner that lacks the entry that added it',
    rule: 'M5',
    edits: [
      {
        file: 'raft/membership.ts',
        from: 'return storesOwnEntry && progress.matchIndex',
        to: 'return progress.matchIndex',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'membership', seed: 25, theme: 'members', nodes: 1 }],
  },
  {
    name: 'ignores the joint majority everywhere',
    rule: 'M2',
    edits: [
      {
        file: 'raft/core.ts',
        from: 'return this.configurations.latest;',
        to: 'return { ...this.configurations.latest, votersOutgoing: [] };',
      },
    ],
    detections: [{ harness: 'core', checker: 'commitment', seed: 437, withChanges: true, isRare: true }],
  },
  {
    name: 'keeps the configuration of a truncated entry',
    rule: 'M1',
    edits: [{ file: 'raft/append-entries.ts', from: 'entriesTruncated(core, fromIndex);', to: '' }],
    detections: [
      {
        harness: 'core',
        checker: 'assertion',
        message: /configuration \d+ behind \d+/,
        seed: 11,
        withChanges: true,
      },
    ],
  },
  {
    name: 'ignores the configurations in its log after a restart',
    rule: 'M1',
    edits: [
      { file: 'raft/core.ts', from: 'if (kind !== EntryKind.configuration) continue;', to: 'continue;' },
    ],
    detections: [{ harness: 'core', checker: 'election safety', seed: 66, withChanges: true }],
  },
  {
    name: 'starts a membership change during a joint configuration',
    rule: 'M3',
    edits: [
      {
        file: 'raft/membership.ts',
        from: 'if (core.isJoint || configurations.latestIndex > core.volatile.commitIndex) {',
        to: 'if (configurations.latestIndex < 0) {',
      },
    ],
    detections: [{ harness: 'core', checker: 'election safety', seed: 294, withChanges: true, isRare: true }],
  },
  {
    name: 'counts learners toward a commit',
    rule: 'M4',
    edits: [
      {
        file: 'raft/quorum.ts',
        from: 'const incoming = majorityValue(configuration.voters, reached, rules, floor);',
        to: 'const incoming = majorityValue([...configuration.voters, ...configuration.learners], reached, rules, floor);',
      },
    ],
    detections: [{ harness: 'core', checker: 'commitment', seed: 105, withChanges: true }],
  },
];
