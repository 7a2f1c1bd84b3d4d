title: The leader dies
about: The leader of three nodes is killed while a client is writing.
format: 3
earlier-checksums: ["0b126903", "fe4c562c"]
steps:
  - show: stage
    say: $leader is the leader in term $term. A client writes to the cluster continuously.
    expect: writes within 60s
  - ask: The leader is about to be killed. What will happen to a write that it acknowledged a moment earlier?
    options: [It may be lost, It survives, It depends on who wins the election]
    answer: 2
    because: >-
      The write was acknowledged only after a majority had stored it. The next leader also needs votes from a majority.
      The two majorities share a node, and that node rejects any candidate whose log is less up to date than its own
      (election restriction, Raft paper §5.4.1).
  - do: kill leader
    expect: [new leader within 60s, writes within 60s, nothing lost within 60s]
  - say: $leader replaced $former as the leader in term $term. Writes were unavailable for $gap. Of $acknowledged writes acknowledged since the lesson began, $lost were lost. In basic Raft, followers wait for an election timeout; Quorumlab nodes also react to the closed connection.
  - show: log
    say: $former is about to restart with its existing data directory. Watch its log catch up.
    do: heal
    expect: [all level within 60s, no election for 1s]
    happened: $former rejoined as a follower and received the entries that it missed from $leader. Its return caused no election.
