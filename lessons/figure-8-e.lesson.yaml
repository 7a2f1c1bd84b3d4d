title: Figure 8, the other ending
about: An entry of the leader's own term commits the entries before it (§5.4.2).
format: 3
sandbox: paper
nodes: 5
earlier-checksums: ["197d1075"]
steps:
  - show: log
    say: The moves of the lesson "Figure 8" run up to panel (b).
    do: [
      timeout n2, settle, at n2 set x 1, settle, timeout n1, settle, at n1 set x 2, deliver n1 n2, drop all, kill n1,
      timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5, deliver n4 n5, at n5 set x 3, drop all
      ]
    expect: [n1 is dead, n5 leads, n1 n2 have log 1 2, n3 n4 have log 1, n5 has log 1 3]
    happened: At index 2, n1 and n2 have an entry of term 2, and n5 has an entry of term 3. Neither is committed.
  - say: n5 crashes. n1 restarts, wins term 4, copies entry 2 to n3, and appends entry 3.
    do: [
      kill n5, restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1,
      drop n1 n4, drop n1 n4, drop n1 n5, drop n1 n5, deliver all, deliver all, deliver n1 n3,
      deliver n3 n1, drop all, at n1 set x 4, drop n1 n4, drop n1 n5
      ]
    expect: [
      n1 leads, n1 has log 1 2 4, n2 n3 have log 1 2, n4 has log 1, n1 has commit index 0, n1 sends AppendEntries to n2,
      n1 sends AppendEntries to n3
      ]
    happened: >-
      This is panel (c). Entry 2 is on a majority but is not committed. Entry 3, of term 4, is in flight to n2 and n3.
  - say: This time, entry 3 arrives before n1 crashes.
    do: [deliver n1 n2, deliver n1 n3]
    expect: [n1 n2 n3 have log 1 2 4, n4 has log 1, n5 has log 1 3, n1 has commit index 0]
    happened: This is panel (e). A majority stores an entry of the leader's own term.
  - ask: Which entries will n1 commit when the replies arrive?
    options: [None of the entries, Only entry 3, All entries up to entry 3]
    answer: 3
    because: >-
      A leader commits an entry of its own term by counting replicas. By Log Matching, each of those replicas also has
      all earlier entries, so they are committed with it (§5.4.2).
    do: [deliver n2 n1, deliver n3 n1]
    expect: [n1 has commit index 3, n1 stores x = 4, nothing pending]
    happened: The commit index of n1 went from 0 to 3.
  - say: n1 crashes, and n5 restarts. Its requests for term 4 are lost, so it tries again in term 5.
    do: [kill n1, restart n5, timeout n5, drop all, timeout n5]
    expect: [n1 is dead, n5 campaigns, n5 has term 5]
    happened: n5 is a candidate in term 5, as in panel (d). Its log ends in term 3.
  - ask: Can n5 win this election?
    options: ["Yes, it wins as in panel (d)", "No, too few nodes vote for it"]
    answer: 2
    because: >-
      The logs of n2 and n3 now end in term 4, so they are more up to date than the log of n5. Every majority includes
      n1, n2 or n3 (§5.4.1).
    do: [deliver all, deliver all]
    expect: [no leader, n4 n5 voted for n5, n2 n3 voted for nobody]
    happened: n2 and n3 rejected n5, which has only two of five votes.
  - say: The election timer of n2 expires, and the nodes vote.
    do: [timeout n2, deliver all, deliver all]
    expect: [n2 leads, n2 has term 6, n2 has log 1 2 4]
    happened: n2 won term 6. It has every committed entry.
  - say: n2 checks the logs of its followers with AppendEntries.
    do: [deliver all, deliver all, deliver all, deliver all]
    expect: [n5 has log 1 3, n2 sends AppendEntries to n5]
    happened: >-
      n4 and n5 each rejected two requests, so their nextIndex is 2. Entries 2 and 3 are in flight to them.
  - say: The requests arrive.
    do: deliver all
    expect: n5 has log 1 2 4
    happened: n5 replaced its entry of term 3, which was never committed.
  - say: The replies arrive, and n2 commits a new write.
    do: [settle, at n2 set y 1, settle]
    expect: [n2 n3 n4 n5 have log 1 2 4 6, n2 has commit index 4, n2 stores x = 4, no violation]
    happened: >-
      Every running node stores entry 2 of term 2. In this ending, it was committed, so no later leader can overwrite
      it.
