title: A late AppendEntries
about: A delayed request must not shorten a follower's log (Figure 2, AppendEntries receiver step 3).
format: 3
sandbox: paper
earlier-checksums: ["9ac12f1e"]
steps:
  - show: log
    introduce: [nodes, roles, terms, controls, messages, logs, indexes, progress]
    say: n1 is elected and receives two writes.
    do: [timeout n1, settle, at n1 set x 1, at n1 set x 2]
    expect: [n1 leads, n1 has log 1 1, n2 n3 have an empty log]
    happened: >-
      n1 sent each follower entry 1, and then entries 1 and 2. Both requests start at nextIndex, which stays at 1 until
      the follower replies.
  - say: >-
      The network duplicates the request that carries only entry 1 to n2, and delays the copy. The requests to n3 are
      lost.
    do: [drop n1 n3, drop n1 n3, duplicate 9]
    expect: [n2 n3 have an empty log, n1 sends AppendEntries to n2]
    happened: "Three requests are in flight to n2: entry 1, entries 1 and 2, and entry 1 again."
  - say: The first two requests reach n2. Its first reply is lost, but the second acknowledges both entries.
    do: [deliver n1 n2, deliver n1 n2, drop n2 n1, deliver n2 n1]
    expect: [n1 n2 have log 1 1, n3 has an empty log, n1 has commit index 2, nothing pending]
    happened: n1 and n2 store both entries. n1 committed them, and the client received both results.
  - ask: The late copy carries only entry 1, and its term is still current. What will n2 do with entry 2?
    options: ["Keep it, as nothing conflicts", "Delete it, as the request lacks it"]
    answer: 1
    because: >-
      A follower deletes entries only at a conflict: the same index with a different term (Figure 2). It ignores entries
      that it already has, so a repeated request is harmless (§5.5).
    do: deliver n1 n2
    expect: n2 has log 1 1
    happened: n2 accepted the request and left its log unchanged.
  - say: n1 crashes, and n3 elects n2.
    do: [drop all, kill n1, timeout n2, deliver n2 n3, deliver n3 n2]
    expect: [n1 is dead, n2 leads, n2 has log 1 1, n3 has an empty log]
    happened: >-
      n2 leads, and it is the only running node with entry 2. If the late request had shortened its log, an acknowledged
      write would now be lost.
  - say: n2 brings n3 up to date and commits a new write.
    do: [settle, at n2 set y 1, settle]
    expect: [n2 n3 have log 1 1 2, n2 has commit index 3, n2 stores x = 2, no violation]
    happened: Entry 2 survived, and x is 2.
