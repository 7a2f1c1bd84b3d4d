title: A stale read
about: A deposed leader must not answer a read from its own state (§8).
format: 3
sandbox: paper
earlier-checksums: ["cf8a74ca"]
steps:
  - show: stage
    introduce: [nodes, roles, terms, controls, messages, logs, indexes]
    say: n1 is elected and sets x to "old".
    do: [timeout n1, settle, at n1 set x old, settle]
    expect: [n1 leads, n1 has commit index 1, n1 stores x = old, nothing pending]
    happened: n1 leads term 1, and x is "old".
  - say: n3 elects n2. All messages to n1 are lost.
    do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 leads, n2 has term 2, n1 leads, n1 has term 1]
    happened: n2 leads term 2. n1 has not seen that term, so it still acts as the leader of term 1.
  - say: n2 sets x to "new". The message to n1 is lost again.
    do: [at n2 set x new, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 has commit index 2, nothing pending, n2 stores x = new, n1 stores x = old]
    happened: n2 committed the write and replied to its client. On n1, x is still "old".
  - ask: A client is about to ask n1 for x. What will n1 do?
    options: [Contact the others first, Return "old" immediately, Return "new" immediately]
    answer: 1
    because: >-
      A read adds no log entry, so replication does not protect it. Before it answers, a leader must confirm with a
      round of heartbeats that a majority still follows it (§8).
    do: at n1 get x
    expect: [pending, n1 leads, n1 sends AppendEntries to n2, n1 sends AppendEntries to n3]
    happened: n1 sent heartbeats, and the read is pending.
  - say: The heartbeats arrive.
    do: deliver all
    expect: [pending, n1 leads, n2 n3 have term 2]
    happened: n2 and n3 rejected the heartbeats of term 1. Their replies carry term 2.
  - say: The replies reach n1.
    do: deliver all
    expect: [n1 follows, n1 has term 2, refused, no violation]
    happened: n1 became a follower and rejected the read. The client can retry at the new leader.
  - say: The same moves run on a new cluster whose leaders answer reads without this confirmation.
    do: [
      sandbox reset, rule read-confirmation off, timeout n1, settle, at n1 set x old, settle, timeout n2, deliver n2 n3,
      deliver n3 n2, drop all, at n2 set x new, deliver n2 n3, deliver n3 n2, drop all
      ]
    expect: [n2 stores x = new, nothing pending, n1 leads, n1 stores x = old, no violation]
    happened: As before, n2 has acknowledged the write of "new", and n1 still acts as a leader.
  - ask: If n1 answers a read from its own state, which guarantee will it break?
    options: [Election Safety (one leader per term), Log Matching (consistent logs), Linearizability (up-to-date reads)]
    answer: 3
    because: >-
      The two leaders have different terms, and their logs do not conflict. But the read began after the write of "new"
      had completed, so it must return "new" (§8).
    do: at n1 get x
    expect: [answer old, violates linearizable]
    happened: n1 returned "old". This is a stale read.
