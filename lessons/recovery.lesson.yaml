title: Recovery
about: A start loads the newest snapshot and replays only the log after it.
format: 3
isolated: true
steps:
  - show: snapshots
    say: >-
      A node keeps its keys in memory, so every start must rebuild them from its files. Clients are about to write more
      than ten thousand times.
    do: load 3000 --clients 64 --bytes 8
    expect: n1 n2 n3 have committed over 12000 entries within 120s
  - do: load stop
    expect: [all level within 60s, n1 n2 n3 have 0 snapshots]
    happened: Each log has over 12,000 entries, and no node has a snapshot.
  - say: n2 is about to be killed and started again.
    do: [kill n2, restart n2]
    expect: all level within 60s
    happened: n2 read its log and applied the entries again. The bar below it shows how long that took.
  - ask: n3 takes a snapshot, and is then killed and started too. How much of its log does it replay?
    options: [All of the log, The last entry of each key, What follows the snapshot]
    answer: 3
    because: The snapshot already holds the effect of every entry that it covers, so a start skips those entries.
    do: [snapshot n3 --compact, kill n3, restart n3]
    expect: [n3 has 1 snapshot, all level within 60s]
    happened: >-
      n3 loaded its snapshot instead of replaying the writes. Compare the two bars. From the left, each shows the time to
      load a snapshot, to read the log files and to apply entries.
  - say: >-
      A replay grows with the number of writes, and a snapshot only with the size of the data. Nodes therefore take
      snapshots by themselves, which bounds the time that a start needs.
