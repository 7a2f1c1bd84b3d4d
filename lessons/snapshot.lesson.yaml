title: A follower that needs a snapshot
about: A snapshot replaces committed entries, and the leader sends it to a follower that lacks them (§7, Figures 12 and 13).
format: 3
sandbox: paper
earlier-checksums: ["ad0fdbad"]
steps:
  - show: stage
    introduce: [nodes, roles, terms, controls, messages, logs, indexes]
    do: [timeout n1, settle, set x 3, settle, kill n3]
    expect: [n1 leads, n1 n2 n3 have log 1, n3 is dead]
    happened: n1 leads term 1. All three nodes stored entry 1, and then n3 crashed.
  - say: n1 and n2 commit four more writes. Then n1 appends a sixth entry.
    do: [set y 1, set y 9, set x 2, set x 0, settle, set y 7]
    expect: [n1 has log 1 1 1 1 1 1, n1 has commit index 5, n2 has log 1 1 1 1 1, n1 stores x = 0, n1 stores y = 9]
    happened: n1 has six entries, of which five are committed. Its state is x = 0 and y = 9.
  - ask: n1 takes a snapshot. Which entries can it discard?
    options: [Only entry 1, Entries 1 to 5, Entries 1 to 6]
    answer: 2
    because: >-
      A snapshot holds the state after the last applied entry, so it covers only committed entries. Each node takes its
      snapshots independently, without waiting for the others (§7, Figure 12).
  - do: snapshot n1
    expect: [n1 has snapshot index 5, n1 has log 1, n2 has snapshot index 0, n1 stores x = 0, n1 stores y = 9]
    happened: A snapshot with x = 0 and y = 9 replaced entries 1 to 5 on n1. Entry 6 remains, and n2 keeps its whole log.
  - say: n1 and n2 commit entry 6.
    do: [deliver n1 n2, deliver n2 n1, drop all]
    expect: [n1 has commit index 6, n3 has log 1, n3 is dead]
    happened: Entry 6 is committed. n3 is still down, with only entry 1.
  - ask: n3 restarts and needs entry 2 next. What does n1 send?
    options: [Its snapshot, AppendEntries with entry 6, A request that n2 send the entries]
    answer: 1
    because: >-
      n1 has discarded entry 2, and entry 6 would leave a gap. Data flows only from the leader to its followers, so n1
      sends InstallSnapshot (§7, Figure 13).
  - do: [restart n3, timeout n1]
    expect: [n3 is up, n3 has log 1, n1 sends InstallSnapshot to n3]
    happened: With its next heartbeat, n1 sent InstallSnapshot to n3. This snapshot is small enough for one chunk.
  - ask: The snapshot ends at index 5, beyond the log of n3. What does n3 do with its own log?
    options: [It keeps the log, It discards the log]
    answer: 2
    because: >-
      n3 has no entry with the snapshot's last index and term, so it discards its whole log and loads its state from the
      snapshot. With such an entry, it would keep the entries after it (Figure 13, steps 6 to 8).
  - do: [deliver n1 n2, deliver n2 n1, deliver n1 n3, deliver n3 n1, deliver n1 n3]
    expect: [n3 has snapshot index 5, n3 has an empty log, n3 has commit index 5, n3 stores x = 0, n3 stores y = 9]
    happened: n3 has x = 0 and y = 9, although it never received entries 2 to 5.
  - ask: Entry 6 comes next, with prevLogIndex 5. n3 has no entry 5. Does the consistency check pass?
    options: ["Yes, the snapshot is sufficient", "No, n3 needs another snapshot"]
    answer: 1
    because: A snapshot keeps the index and term of its last entry for exactly this check (§7).
  - do: [deliver n3 n1, deliver n3 n1, deliver n1 n3, deliver n3 n1]
    expect: [n3 has snapshot index 5, n3 has log 1, no violation]
    happened: n3 appended entry 6 after its snapshot.
  - say: >-
      In Figure 13, the reply to InstallSnapshot holds only a term. Quorumlab's reply also reports the bytes received, and
      an AppendEntriesResponse acknowledges the installed snapshot.
