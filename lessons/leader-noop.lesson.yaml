title: A new leader's no-op
about: A new leader must commit an entry of its own term before it can answer reads (§8).
format: 3
sandbox: paper
earlier-checksums: ["a072d627"]
steps:
  - show: log
    say: n1 is elected and commits a write. It crashes before its next heartbeat.
    do: [timeout n1, settle, at n1 set x 1, settle, kill n1]
    expect: [n1 is dead, n1 has commit index 1, nothing pending, n2 n3 have log 1, n2 n3 have commit index 0]
    happened: The client knows that x is 1. n2 and n3 store the entry, but neither knows that it is committed.
  - say: n3 elects n2.
    do: [timeout n2, settle]
    expect: [n2 leads, n2 has term 2, n2 has log 1, n2 has commit index 0, n2 stores no x]
    happened: >-
      n2 leads term 2. It cannot commit an entry of term 1 by counting replicas (§5.4.2), so it has not applied entry 1.
  - ask: A client is about to ask n2 for x. What will n2 do?
    options: [Return 1, Reply that x does not exist, Make the client wait]
    answer: 3
    because: >-
      A new leader has all committed entries, but may not know which they are until it commits an entry of its own term
      (§8). An answer from its state machine would miss the acknowledged write.
    do: at n2 get x
    expect: [pending, n2 stores no x]
    happened: The read is pending.
  - say: n2 exchanges heartbeats with n3.
    do: [timeout n2, settle]
    expect: [pending, n2 has commit index 0]
    happened: The read is still pending. Heartbeats add no entry, so the read must wait until some client writes.
  - say: >-
      The same moves run on a new cluster whose leaders append a no-op, an entry without a command, when they are
      elected.
    do: [sandbox reset, rule leader-noop on, timeout n1, settle, at n1 set x 1, settle, kill n1]
    expect: [n1 is dead, n1 has commit index 2, n2 n3 have log 1 1, n2 n3 have commit index 1]
    happened: Entry 1 is the no-op of n1, and entry 2 sets x. Again, n2 and n3 do not know that the write is committed.
  - say: n3 elects n2, and a client asks n2 for x.
    do: [timeout n2, deliver n2 n3, deliver n3 n2, at n2 get x, drop n2 n1, drop n2 n1, drop n2 n1]
    expect: [n2 leads, n2 has log 1 1 2, n2 has commit index 1, n2 sends AppendEntries to n3, pending]
    happened: n2 appended a no-op of term 2 as entry 3, and sent it to n3. The read is pending.
  - ask: What will n2 commit when n3 has stored the no-op and replied?
    options: [The no-op and the write, The no-op but not the write]
    answer: 1
    because: >-
      The no-op has the leader's own term, so a majority commits it, together with all entries before it (§5.4.2).
    do: [deliver n2 n3, deliver n2 n3, deliver n3 n2, deliver n3 n2]
    expect: [n2 n3 have log 1 1 2, n2 has commit index 3, n2 stores x = 1, pending]
    happened: n2 committed entries 2 and 3, and x is 1 in its state machine.
  - say: n2 confirms with a round of heartbeats that it is still the leader.
    do: settle
    expect: [answer 1, nothing pending, no violation]
    happened: >-
      The read returned 1 without waiting for another write. This is why each leader commits a no-op at the start of its
      term (§8).
