title: A stale read
about: A deposed leader must not answer a read from its own state (§8).
sandbox: true
steps:
  - show: stage
    say: n1 leads term 1 and commits x = old.
    do: [timeout n1, settle, at n1 set x old, settle]
    expect: [n1 has commit index 1, nothing pending]
  - say: All messages to n1 are now lost. n2 wins term 2, commits x = new and replies to its client.
    do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x new, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 leads, n2 has commit index 2, nothing pending, n1 leads, n1 has term 1]
  - ask: n1 still acts as the leader of term 1. A client asks it for x. What does n1 do?
    options: [It returns old, It returns new, It contacts the other nodes first]
    answer: 3
    because: >-
      A read adds no log entry, so replication does not protect it. Before it answers, a leader must confirm with a round
      of heartbeats that a majority still follows it (§8).
  - do: at n1 get x
    expect: pending
  - say: The heartbeats are delivered. The replies carry term 2, so n1 becomes a follower and does not return the old value.
    do: settle
    expect: [n1 follows, n1 has term 2, no violation]
  - say: The same schedule now runs on a new cluster whose leaders answer reads without this confirmation.
    do: [sandbox reset, rule read-confirmation off, timeout n1, settle, at n1 set x old, settle]
  - do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x new, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 has commit index 2, nothing pending, n1 leads, no violation]
  - ask: n1 is about to return old. Which guarantee does that break?
    options: [Election Safety, Log Matching, Linearizability]
    answer: 3
    because: >-
      The two leaders have different terms, and the logs do not conflict. But the read began after the write of new had
      completed, so a linearizable store must return new (§8).
  - do: at n1 get x
    expect: [answer old, violates linearizable]
