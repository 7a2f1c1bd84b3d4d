title: A failed snapshot
about: An I/O error during a snapshot leaves the previous snapshot and the log intact.
format: 3
nodes: 1
isolated: true
earlier-checksums: ["58cb9915", "0cd9cb76"]
steps:
  - show: snapshots
    say: >-
      This cluster has one node, so only its own files can restore its keys. It is about to store color = red and write
      a snapshot of all keys.
    do: [set color red, snapshot n1]
    expect: n1 has 1 snapshot
  - do: set size large
    happened: The files of n1 include a snapshot with color. A later write, size = large, is only in the log.
  - ask: n1 takes another snapshot, and the disk fails with EIO while writing it. Which snapshot remains?
    options: [None, A partly overwritten one, The previous one]
    answer: 3
    because: >-
      A node writes a snapshot to a temporary file, fsyncs it and renames it. Only then does it delete older data. After
      an error, it deletes only the temporary file.
    do: [fault n1 snapshot-fails, snapshot n1]
    expect: [refused, n1 has 1 failed snapshot, n1 has 1 snapshot, n1 is up]
    happened: The snapshot failed. n1 is still running, with the same snapshot and the same log.
  - say: n1 is about to be killed.
    do: kill n1
    expect: n1 is dead
    happened: n1 is down, and its keys in memory are gone. Its files remain.
  - ask: n1 starts again. Which keys does it have?
    options: [Only color, Only size, Both keys]
    answer: 3
    because: Recovery loads the previous snapshot, which has color, and replays the log after it, which has size.
    do: [heal, get color, get size]
    expect: [a leader within 60s, n1 stores color = red within 60s, n1 stores size = large within 60s, n1 has 1 snapshot]
    happened: n1 restored both keys, and the client read them.
  - say: The disk works again, and n1 takes another snapshot.
    do: snapshot n1
    expect: n1 has 2 snapshots
    happened: n1 has two snapshots. It keeps the older one, and the log after it, in case the newer one is damaged.
