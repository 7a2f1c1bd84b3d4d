// Display text for the reasons that nodes attach to Raft events. The reasons are stored in recordings and compared by the
// analysis, so they are reworded only for display.

const REWORDINGS: readonly (readonly [RegExp, string])[] = [
  [/^heard from no leader for an election timeout$/, 'its election timer expired'],
  [/^heard from no majority for an election timeout$/, 'it lost contact with the majority'],
  [/^heard of term (\d+) from (\S+)$/, 'it received term $1 from $2'],
  [/^the connection to (.+) broke$/, 'the connection to $1 closed'],
  [/^no majority .*$/, 'the previous PreVote round did not reach a majority'],
  [/^the last election brought no majority in time$/, 'the previous election timed out'],
  [/^asked to campaign$/, 'an election was requested'],
  [/^asked to step down, and no successor is up$/, 'it was asked to step down and no successor is running'],
  [/^the leader handed leadership over$/, 'the leader transferred leadership'],
  [/^a majority would vote for it$/, 'a majority granted its pre-vote'],
  [/^a majority refused its vote$/, 'a majority rejected it'],
  [
    /^its log is up-to-date and no leader is heard here$/,
    'the candidate’s log is up to date and no leader is active',
  ],
  [
    /^first to ask in this term, with an up-to-date log$/,
    'first request in this term, and the log is up to date',
  ],
  [/^(\S+) asks for votes too and goes first$/, '$1 is also campaigning and has priority'],
  [/^term (\d+) is not new here$/, 'the voter had already reached term $1'],
  [/^this node has not been taken in yet$/, 'the voter is not a member yet'],
  [/^(.+) is no member any more$/, '$1 is no longer a member'],
  [/^(the candidate's log ends at .+), behind (.+) here$/, '$1, behind the voter’s $2'],
  [/^it is promised to a leader$/, 'the leader’s lease has not expired'],
  [/^it still leads$/, 'it is still the leader'],
  [/^(\S+) leads and was heard from just now$/, 'the voter had just heard from leader $1'],
  [/^(\S+) already leads this term$/, '$1 is already the leader of this term'],
  [/^(\S+) leads term (\d+)$/, '$1 is the leader of term $2'],
  [/^(\S+) leads with another history$/, 'its log has diverged from that of leader $1'],
  [/^this node lost its whole memory .*$/, 'the voter lost all its data and has not caught up yet'],
  [
    /^entries (.+) were lost here and are not back yet$/,
    'the voter lost entries $1 and has not recovered them yet',
  ],
  [/^the configuration without it is committed$/, 'its removal is committed'],
];

/** Returns unknown reasons, such as those of third-party recordings, unchanged. */
export function reasonText(reason: string): string {
  const rewording = REWORDINGS.find(([pattern]) => pattern.test(reason));
  return rewording === undefined ? reason : reason.replace(...rewording);
}
