title: A first election
about: A follower times out, collects votes and becomes the leader (Raft paper §5.1, §5.2).
format: 3
sandbox: paper
earlier-checksums: ["069ea5c5"]
steps:
  - show: stage
    introduce: [nodes, roles, terms, controls, messages, votes]
    expect: [n1 follows, n2 follows, n3 follows, n1 n2 n3 have term 0]
    happened: >-
      All three nodes are followers in term 0. Terms number Raft's elections, and each term has at most one leader. In
      this simulation, time stops between the steps. Sections (§) and figures refer to the Raft paper, "In Search of an
      Understandable Consensus Algorithm" (extended version).
  - say: The election timer of n1 expires, because n1 has not heard from a leader.
    do: timeout n1
    expect: [
      n1 campaigns, n1 has term 1, n1 voted for n1, n2 n3 have term 0, n1 sends RequestVote to n2,
      n1 sends RequestVote to n3
      ]
    happened: n1 became a candidate. It incremented its term, voted for itself and sent RequestVote to both other nodes.
  - say: The request reaches n2.
    do: deliver n1 n2
    expect: [n2 has term 1, n2 voted for n1, n1 campaigns, n3 has term 0, n2 sends RequestVoteResponse to n1]
    happened: n2 adopted the higher term and voted for n1. Its reply is in flight. n3 has received nothing.
  - ask: When does n1 become the leader?
    options: [When the reply from n2 arrives, When both n2 and n3 have replied, When its timer expires again]
    answer: 1
    because: >-
      A candidate needs the votes of a majority of the whole cluster. Its own vote and the vote of n2 are two of three
      (§5.2).
    do: deliver n2 n1
    expect: [n1 leads, n1 has term 1, n3 has term 0, n1 sends AppendEntries to n2, n1 sends AppendEntries to n3]
    happened: >-
      n1 became the leader of term 1 and sent each node a heartbeat, which is an AppendEntries request without entries.
  - say: The remaining messages arrive.
    do: settle
    expect: [n1 leads, n2 follows, n3 follows, n1 n2 n3 have term 1]
    happened: >-
      Both followers received a heartbeat, which resets their election timers. The leader repeats its heartbeats to
      prevent further elections (§5.2).
  - say: n1 crashes. Without heartbeats, the election timer of n2 expires.
    do: [kill n1, timeout n2]
    expect: [n1 is dead, n2 campaigns, n2 has term 2, no leader]
    happened: n1 is down, and n2 is a candidate in term 2.
  - say: The request reaches n3, and n3 replies.
    do: [deliver n2 n3, deliver n3 n2]
    expect: [n2 leads, n2 n3 have term 2, n3 voted for n2]
    happened: n2 won term 2 with the vote of n3. Two of three nodes are enough.
  - ask: n1 was the leader of term 1 when it crashed. In which state will it restart?
    options: [As the leader of term 1, As a follower in term 1, As a follower in term 0]
    answer: 2
    because: >-
      A node keeps its term, its vote and its log on disk (Figure 2), but not its role. Every node starts as a follower
      (§5.2).
    do: restart n1
    expect: [n1 follows, n1 has term 1, n1 voted for n1]
    happened: n1 restarted as a follower in term 1.
  - say: The messages from n2 reach n1.
    do: settle
    expect: [n2 leads, n1 follows, n1 has term 2, no violation]
    happened: >-
      n1 adopted term 2 and follows n2. Every message carries its sender's term, so a node that is behind finds out from
      the first message (§5.1).
