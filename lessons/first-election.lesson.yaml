title: A first election
about: A follower times out, collects votes and becomes the leader (§5.1, §5.2).
sandbox: true
steps:
  - show: stage
    say: >-
      All three nodes start as followers in term 0. Time is stopped and every message is held, so nothing happens until
      a timer is fired. The election timer of n1 is about to expire.
    do: timeout n1
    expect: [n1 campaigns, n1 has term 1, n1 voted for n1, n2 n3 have term 0]
  - say: >-
      n1 became a candidate. It incremented its term, voted for itself and sent RequestVote to both other nodes. The
      request to n2 is delivered first.
    do: deliver n1 n2
    expect: [n2 has term 1, n2 voted for n1, n1 campaigns]
  - ask: n2 adopted the higher term and granted its vote. n3 has received nothing. When does n1 become the leader?
    options: [When the reply from n2 arrives, When both n2 and n3 have replied, When its timer expires again]
    answer: 1
    because: >-
      A candidate needs the votes of a majority of the whole cluster. Its own vote and the vote of n2 are two of three
      (§5.2).
  - do: deliver n2 n1
    expect: [n1 leads, n3 has term 0]
  - say: >-
      The new leader sends heartbeats, which keep the followers from starting elections. In the paper, a heartbeat is an
      AppendEntries request without entries; Quorumlab gives it a message type of its own.
    do: settle
    expect: [n1 leads, n2 follows, n3 follows, n1 n2 n3 have term 1]
  - say: Now n1 crashes. Without its heartbeats, the timer of n2 expires, and n3 votes for n2.
    do: [kill n1, timeout n2, deliver n2 n3, deliver n3 n2]
    expect: [n2 leads, n2 n3 have term 2, n3 voted for n2]
  - ask: n1 was the leader of term 1 when it crashed. In which state does it restart?
    options: [As the leader of term 1, As a follower in term 1, As a follower in term 0]
    answer: 2
    because: >-
      The term, the vote and the log are persistent, but the role is not (Figure 2). Every node starts as a follower.
  - do: restart n1
    expect: [n1 follows, n1 has term 1, n1 voted for n1]
  - say: Every message carries the term of its sender. n1 adopts term 2 as soon as a message from n2 arrives (§5.1).
    do: settle
    expect: [n2 leads, n1 follows, n1 has term 2, no violation]
