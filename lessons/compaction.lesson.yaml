title: Compaction and a snapshot transfer
about: A snapshot replaces the log, so a node that missed those entries must receive the snapshot.
format: 3
isolated: true
steps:
  - show: snapshots
    say: >-
      Every write makes the log longer, even if it only overwrites a key. Clients are about to write about a thousand
      times.
    do: load 1000 --clients 32
    expect: n1 n2 n3 have committed over 1000 entries within 60s
  - do: load stop
    expect: all level within 60s
    happened: Each log has over 1,000 entries. The bar on the right fills up until a snapshot is due.
  - say: n3 is about to be killed, and the clients will write again without it.
    do: [kill n3, load 1000 --clients 32]
    expect: [n3 is dead, n1 n2 have committed over 2500 entries within 60s]
  - do: load stop
    expect: a leader within 60s
    happened: n3 has missed entries. $leader still has all of them, so n3 could catch up from its log.
  - ask: n1 and n2 take snapshots and compact their logs. What can the leader then send to n3?
    options: [The missing entries, Its snapshot, Only newer entries]
    answer: 2
    because: >-
      Compaction discards the entries that the snapshot covers. Their effect remains in the snapshot, which holds the
      current value of every key.
    do: [snapshot n1 --compact, snapshot n2 --compact]
    expect: [n1 n2 have 1 snapshot, n3 has 0 snapshots]
    happened: The log of $leader now begins after the last entry of n3. The dashed arrow shows what n3 will need.
  - say: n3 is about to start again.
    do: restart n3
    expect: [n3 has 1 received snapshot within 60s, all level within 60s]
    happened: n3 replaced its log with the snapshot of $leader, although it never received the entries that it missed.
  - ask: After one more write, n1 takes a second snapshot. What does it keep on disk?
    options: [Only the new snapshot, Both snapshots but no log, Both snapshots and the log between them]
    answer: 3
    because: >-
      A snapshot can be damaged. The older one and the entries after it then rebuild the same state, so the files keep
      both.
    # The read returns only after n1 has applied the write.
    do: [set color blue, at n1 get color, snapshot n1 --compact]
    expect: n1 has 2 snapshots
    happened: n1 has two snapshots. The hatched entries have left its memory, but they are still in its files.
