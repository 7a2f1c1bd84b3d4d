// The console commands from which a release creates its pinned sandbox links.

export interface LinkScenario {
  nodes: number;
  /** Set for a version 2 link. */
  kind?: 'paper';
  /** Console lines, separated by commas. A line that starts with "!" must fail. */
  script: string[];
}

const ELECT_N1 = 'timeout n1, settle';
const N2_TAKES_OVER = 'timeout n2, deliver n2 n3, deliver n3 n2, drop all';
const N2_COMMITS = 'at n2 set x 3, deliver n2 n3, deliver n3 n2, drop all';

const PLAY = [
  'play 30, set a 1, incr count, play 30, slow n1 n2 40 10, get a, play 20',
  'kill leader, play 50, set b 2, play 20, heal, play 30',
  'partition leader, set lost 1, play 80, incr count, heal, play 50',
  'get lost, get count, settle, set pending 1, play 1',
];

const SNAPSHOTS_AND_MEMBERSHIP = [
  `${ELECT_N1}, incr x, settle, kill n3, incr x, set y 1, settle, snapshot n1, set z 1, restart n3, play 30, settle`,
  'member add n6, settle, timeout n1, settle, member promote n6, play 20, settle, snapshot n2',
  'member add n7, settle, timeout n1, settle, member replace n2 n7, settle, kill n2',
  'timeout n1, settle, member remove n1, settle, incr x, play 20, settle',
  'snapshot n6, restart n6, play 30, get x, settle, play 3',
];

const POWER_CUTS = [
  `${ELECT_N1}, set a 1, settle, set b 2, play 2, power-cut n2 7, play 10, heal, settle`,
  // These cuts find writes that were not fsynced, so the seed selects what survives.
  'fault n3 sync-lies, set c 3, set d 4, set e 5, settle, power-cut n3 3, heal, play 30, settle',
  'fault n2 sync-lies, set f 6, set g 7, set h 8, settle, power-cut n2, heal, play 30, settle',
  'set i 9, play 1, power-cut all 42, heal, play 50, set j 10, settle, get i, settle, play 3',
];

const EXTENSIONS = [
  'rule pre-vote on, rule check-quorum on, rule fast-failover on, rule leader-noop on',
  `${ELECT_N1}, incr x, settle, retry n2, settle, partition n3, timeout n3, settle, heal, timeout n1, settle`,
  'kill n1, settle, heal, play 20, partition leader, play 90, heal, play 30, settle',
  'rule sessions off, incr x, settle, retry, settle, get x, settle',
  'rule pre-vote off, rule check-quorum off, rule fast-failover off, rule leader-noop off, rule sessions on',
  'kill leader, play 30',
];

/** Returns a scenario that violates safety while `rule` is off, and then continues with the rule on. */
function withoutRule(rule: string, nodes: number, ...script: string[]): Record<string, LinkScenario> {
  return { [`no-${rule}`]: { nodes, script: [`rule ${rule} off`, ...script, `rule ${rule} on, play 15`] } };
}

function onThreeAndFive(name: string, script: string[]): Record<string, LinkScenario> {
  return { [`${name}-3`]: { nodes: 3, script }, [`${name}-5`]: { nodes: 5, script } };
}

export const LINK_SCENARIOS: Record<string, LinkScenario> = {
  ...onThreeAndFive('play', PLAY),
  ...onThreeAndFive('snapshots-and-membership', SNAPSHOTS_AND_MEMBERSHIP),
  ...onThreeAndFive('power-cuts', POWER_CUTS),
  ...onThreeAndFive('extensions', EXTENSIONS),
  faults: {
    nodes: 3,
    script: [
      'timeout n2, settle, sandbox reset, timeout n1, duplicate 1, drop 2, deliver 3, deliver all, settle',
      'at n2 set a "é <b>", settle, pause n3, set b 2, settle, resume n3, at n3 get a, settle',
      'cut n1 n2 --one-way, set c 3, play 10, heal, timeout n1, settle, step-down n1 n2, settle',
      'fault n3 disk-full, set d 4, play 15, fault n3 clear, play 15, settle',
      'stop n1, corrupt n1, heal, play 30, settle, wipe n3, heal, play 40, settle',
      'fault n1 sync-lies, campaign n1, !at n1 set e 5, play 15',
    ],
  },
  ...withoutRule('one-vote', 5, 'timeout n1, timeout n2, settle, at n1 set x 1, at n2 set x 2'),
  ...withoutRule(
    'consistency-check',
    3,
    `${ELECT_N1}, set x 1, settle, set x 2, drop all, ${N2_TAKES_OVER}, ${N2_COMMITS}`,
    'timeout n3, deliver n3 n2, deliver n2 n3, drop all, at n3 set y 1, settle, timeout n3, settle',
  ),
  ...withoutRule(
    'election-restriction',
    3,
    `${ELECT_N1}, set x 1, deliver n1 n2, deliver n2 n1, drop all, kill n1, timeout n3, settle`,
  ),
  ...withoutRule(
    'current-term-commit',
    5,
    `timeout n2, settle, set x 1, settle, ${ELECT_N1}, set x 2, deliver n1 n2, drop all, kill n1`,
    'timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5, deliver n4 n5, set x 3, drop all, kill n5',
    'restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1',
    'drop all, timeout n1',
    ...Array(2).fill('deliver n1 n2, deliver n2 n1'),
    ...Array(3).fill('deliver n1 n3, deliver n3 n1'),
    'drop all, kill n1, restart n5, timeout n5, drop all, timeout n5, settle, timeout n5, settle',
  ),
  ...withoutRule(
    'fsync-before-reply',
    5,
    `${ELECT_N1}, set x 1, settle, power-cut all 3, heal, timeout n2, settle, set y 2, settle`,
  ),
  ...withoutRule(
    'read-confirmation',
    3,
    `${ELECT_N1}, set x 1, settle, ${N2_TAKES_OVER}, ${N2_COMMITS}, at n1 get x, settle`,
  ),
};

function paper(nodes: number, ...script: string[]): LinkScenario {
  return { kind: 'paper', nodes, script };
}

/** The version 2 links. */
export const PAPER_LINK_SCENARIOS: Record<string, LinkScenario> = {
  'play-5': paper(5, 'play 40, set a 1, play 30, partition leader, set b 2, play 90, heal, play 60'),
  'power-cuts': paper(3, ...POWER_CUTS),
  'given-logs': paper(3, 'logs 1 1 2 | 1 1 | 1 3, timeout n1, settle, set x 1, settle, timeout n1, settle'),
  'given-logs-5': paper(
    5,
    'logs 1 2 4 | 1 2 | 1 2 | - | 1 3, rule rejection-hints on, timeout n5, settle, set x 1, settle, play 20',
  ),
  'edited-one-vote': paper(
    3,
    'rule one-vote = "votedFor == 0 || candidateId > votedFor", timeout n1, timeout n2',
    'deliver n1 n3, deliver n2 n3, deliver n3 n1, deliver n3 n2, rule one-vote on, play 15',
  ),
  'edited-consistency-check': paper(
    3,
    'logs 1 1 2 | 1 1 | 1 3, rule consistency-check = "termAt(prevLogIndex) <= prevLogTerm /* weaker */"',
    'timeout n3, settle, set x 1, settle, timeout n3, settle',
  ),
  'edited-election-restriction': paper(
    3,
    'logs 1 1 1 | 1 2 | 1 2',
    'rule election-restriction = "if (lastLogIndex != myLastIndex) return lastLogIndex > myLastIndex; else return lastLogTerm >= myLastTerm;"',
    'timeout n1, settle, set x 1, settle',
  ),
  'edited-current-term-commit': paper(
    3,
    'rule current-term-commit = "N % 2 == 0 ? termAt(N) <= currentTerm : N / 0 != 0"',
    `${ELECT_N1}, set a 1, settle, set b 2, settle, set c 3, settle, timeout n2, settle, set d 4, settle`,
  ),
  'several-keys': paper(
    3,
    `${ELECT_N1}, mset a 1 b 2 c 3, settle, mget a b z, settle, exists a z, settle, del a b, settle`,
    String.raw`set k "\xff\x00\n", settle, get k, settle`,
  ),
};

const N2_RESTARTS = 'kill n2, restart n2';

function withPersistence(expression: string): LinkScenario {
  return paper(
    3,
    `rule persistence = "${expression}", ${ELECT_N1}, set x 1, settle, ${N2_RESTARTS}`,
    `rule persistence on, ${N2_RESTARTS}, timeout n3, settle`,
  );
}

/** The links with the rules that have no switch, and with escapes and atomic commands. */
export const EDIT_ONLY_LINK_SCENARIOS: Record<string, LinkScenario> = {
  'edited-quorum': paper(
    4,
    'rule quorum = "count * 2 >= clusterSize", timeout n1, timeout n2, deliver n1 n3, deliver n3 n1',
    'at n1 set x 1, deliver n1 n3, deliver n1 n3, deliver n3 n1, deliver n3 n1, deliver n2 n4, deliver n4 n2',
  ),
  'edited-stale-term': paper(
    3,
    'rule stale-term = "term >= currentTerm || isReply", timeout n1, deliver n1 n2, timeout n1, deliver n2 n1',
    'drop all, timeout n2, deliver n2 n3, deliver n3 n2',
  ),
  'edited-vote-reset-within-term': paper(
    3,
    'rule vote-reset = "term > currentTerm || !isReply && !isVote", timeout n1, timeout n3',
    `deliver n1 n2, deliver n2 n1, deliver n1 n2, deliver n3 n2, deliver n2 n3, ${N2_RESTARTS}`,
  ),
  'edited-vote-reset-restart': paper(
    3,
    `rule vote-reset = "term >= currentTerm", ${ELECT_N1}, ${N2_RESTARTS}, set x 1, settle`,
    `rule vote-reset on, ${N2_RESTARTS}, timeout n3, settle`,
  ),
  'edited-vote-reset-across-terms': paper(
    3,
    `rule vote-reset = "false", ${ELECT_N1}, timeout n3, settle, ${N2_RESTARTS}, ${ELECT_N1}`,
    'rule vote-reset on, timeout n3, settle',
  ),
  'edited-persistence-vote': withPersistence('isCurrentTerm || isLog'),
  'edited-persistence-term': withPersistence('isVotedFor || isLog'),
  'edited-persistence-log': withPersistence('isCurrentTerm || isVotedFor'),
  'edited-truncation': paper(
    3,
    `rule truncation = "true", ${ELECT_N1}, timeout n1, at n1 set x 1, deliver 11, deliver n2 n1`,
    `timeout n1, deliver 14, deliver n1 n2, ${N2_RESTARTS}`,
  ),
  'edited-follower-commit': paper(
    3,
    `rule follower-commit = "lastNewIndex", ${ELECT_N1}, set x 1, deliver n1 n2, drop all, timeout n3, settle`,
  ),
  'exact-lines': paper(
    3,
    String.raw`${ELECT_N1}, set a "\x41\u00e9", settle, get a, settle, set b 2, settle`,
    'mget a b, settle, del a b, deliver n1 n2, deliver n2 n1, get b, settle',
  ),
};

function restartInPartition(restarts: string): string[] {
  return [
    'timeout n2, settle, partition n1 | n2 n3, at n2 set x 1, settle',
    `${restarts}, timeout n3, settle, at n3 set y 2, settle`,
  ];
}

/** In these links, a restart ends the cuts of a node only if the partition named its side first. */
export const PARTITION_RESTART_LINK_SCENARIOS: Record<string, LinkScenario> = {
  'partition-restart-first-side': paper(3, ...restartInPartition('restart n1')),
  'partition-kill-first-side': paper(3, ...restartInPartition('kill n1, restart n1')),
  'partition-restart-other-side': paper(3, ...restartInPartition(`${N2_RESTARTS}, restart n3`)),
};

/** In these links, a node discards its corrupt last batch as a torn write, and then campaigns. */
export const LAST_BATCH_LINK_SCENARIOS: Record<string, LinkScenario> = {
  'corrupt-last-entry': paper(
    3,
    `${ELECT_N1}, kill n3, set x 1, deliver n1 n2, deliver n2 n1, kill n2, kill n1, drop all`,
    'corrupt n2 1, restart n2, restart n3, timeout n2, settle, at n2 set y 2, settle, restart n1, timeout n2, settle',
  ),
};

function eachFollower(steps: (node: string, round: number) => string): string[] {
  return ['n2', 'n3', 'n2', 'n3', 'n2', 'n3'].map(steps);
}

/** In these links, the outcome of a disk fault depends on the length and offset of a write in log format 1. */
export const WRITE_LENGTH_LINK_SCENARIOS: Record<string, LinkScenario> = {
  'torn-vote': paper(
    3,
    'fault n2 torn-write, timeout n1, deliver n1 n2, restart n2, timeout n3, deliver n3 n2, settle',
  ),
  'flipped-bits': paper(
    3,
    ELECT_N1,
    ...eachFollower(
      (node, round) =>
        `fault ${node} bit-flip, set k ${'v'.repeat(1 + 40 * round)}, settle, kill ${node}, restart ${node}, ${ELECT_N1}`,
    ),
  ),
  'torn-batches': paper(
    3,
    ELECT_N1,
    ...eachFollower(
      (node, round) =>
        `fault ${node} sync-lies, set a 1, settle, set b ${'v'.repeat(150 * round + 1)}, settle, set c 3, settle, ` +
        `power-cut ${node} ${round + 1}, restart ${node}, ${ELECT_N1}`,
    ),
  ),
};
