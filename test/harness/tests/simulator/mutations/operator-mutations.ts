// Bugs that only the operator's procedures expose.
import type { Mutation } from './mutation.ts';

const PROCEDURES = { harness: 'simulator', theme: 'operator' } as const;

export const OPERATOR_MUTATIONS: readonly Mutation[] = [
  {
    name: 'wal repair accepts the loss of a membership change',
    rule: 'M11',
    edits: [{ file: 'storage/repair/accept-loss.ts', from: "if (membership === 'lost' || ", to: 'if (' }],
    detections: [{ ...PROCEDURES, checker: 'current members', seed: 36 }],
  },
  {
    name: 'a node that lost its log asks only the members of its snapshot',
    rule: 'E14',
    edits: [{ file: 'raft/rejoin.ts', from: '[...core.peers(), ...contacts]', to: 'core.peers()' }],
    detections: [{ ...PROCEDURES, checker: 'catch-up', seed: 43 }],
  },
  {
    name: 'a fenced node gets the pre-vote of another only if that is fenced or has a prefix of its log',
    rule: 'L12',
    edits: [
      // The patched engine looks the candidate up, because a pre-vote has no field for its fence.
      {
        file: 'raft/core.ts',
        from: 'this.id = options.nodeId;',
        to: 'this.id = options.nodeId; (Core.byId ??= new Map()).set(this.id, this);',
      },
      {
        file: 'raft/divergence.ts',
        from: "if (type === 'PreVote' || type === 'RequestVote')",
        to: `const { divergence: fence, log } = core.constructor.byId.get(from);
          const isPrefix = log.termAt(core.log.lastIndex) === core.log.lastTerm;
          if (type === 'PreVote' && fence.isFenced && !divergence.isFenced && !isPrefix) return true;
          if (type === 'PreVote' || type === 'RequestVote')`,
      },
    ],
    detections: [{ ...PROCEDURES, checker: 'majority elects', seed: 5 }],
  },
  {
    name: 'a fenced node votes for the leaders that differed',
    rule: 'L12',
    edits: [
      {
        file: 'raft/divergence.ts',
        from: 'return withholdsVote(core, from);',
        to: 'return false;',
      },
    ],
    detections: [{ ...PROCEDURES, checker: 'majority elects', seed: 47 }],
  },
  {
    name: 'a snapshot is installed without a comparison',
    rule: 'L12',
    edits: [
      {
        file: 'replica/driver/log-checksums.ts',
        from: "if (index === 0) return 'same';",
        to: "return 'same';",
      },
    ],
    detections: [{ ...PROCEDURES, checker: 'erased history', seed: 3 }],
  },
  {
    name: 'a snapshot does not lift the fence',
    rule: 'L12',
    edits: [
      {
        file: 'raft/divergence.ts',
        from: "if (comparison === 'same') divergence.lift();",
        to: 'if (false);',
      },
    ],
    detections: [{ ...PROCEDURES, checker: 'catch-up', seed: 436 }],
  },
  {
    name: 'a follower does not fence itself',
    rule: 'L12',
    edits: [{ file: 'raft/divergence.ts', from: '  core.divergence.leaderId = leader;\n', to: '' }],
    detections: [{ ...PROCEDURES, checker: 'divergence alarm', seed: 2 }],
  },
  {
    name: 'a merge does not read the checksums and term spans of snapshots',
    rule: 'W19',
    edits: [
      { file: 'storage/repair/log-history.ts', from: '[...compacted, ...snapshot,', to: '[...snapshot,' },
      {
        file: 'storage/repair/log-history.ts',
        from: 'index <= end ? own.checksumAt(index) : null',
        to: 'null',
      },
    ],
    detections: [{ ...PROCEDURES, checker: 'merged history', message: /with a majority/, seed: 8 }],
  },
  {
    name: 'a merge keeps the longest of conflicting histories',
    rule: 'W19',
    edits: [
      {
        file: 'storage/repair/choose-history.ts',
        from: '[winner, rival] = choices.filter(',
        to: '[winner, rival] = [choices[0]] ?? choices.filter(',
      },
    ],
    detections: [{ ...PROCEDURES, checker: 'merged history', message: /with a majority/, seed: 8 }],
  },
  {
    name: 'a merge does not report an uncommitted tail that proves a fork',
    rule: 'W19',
    edits: [{ file: 'storage/repair/merge-logs.ts', from: 'findForkedTails(untrimmed, proved)', to: '[]' }],
    detections: [{ ...PROCEDURES, checker: 'merged history', message: /proves a fork/, seed: 3 }],
  },
  {
    name: 'watches continue after an accepted loss',
    rule: 'W18',
    edits: [{ file: 'kv/keyspace.ts', from: 'this.#store.skipTo(lostIndex + 1);', to: '' }],
    detections: [{ ...PROCEDURES, checker: 'lost revisions', seed: 15 }],
  },
];
