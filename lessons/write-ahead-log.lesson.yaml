title: The write-ahead log
about: A write is on disk before its reply, so replaying the log restores it after a crash.
format: 3
isolated: true
earlier-checksums: ["63334b80", "2380c88b"]
steps:
  - show: disk
    say: >-
      Each node keeps its keys in memory, and appends every change to a log file first. The Disk tab shows these
      files. A client is about to set color to red.
    do: set color red
    expect: [n1 stores color = red, n2 stores color = red, n3 stores color = red]
    happened: Each log has a record for the write. Select one to see its bytes and its checksum.
  - say: fsync forces a file's data onto the disk. Every fsync is about to take 200 ms longer.
    do: [fault n1 sync-delay 200, fault n2 sync-delay 200, fault n3 sync-delay 200]
    happened: All three disks are slow. Memory and the network are as fast as before.
  - show: write
    ask: The client sets color to blue. When does it get its reply?
    options: [Immediately, After the slow fsync, After the next snapshot]
    answer: 2
    because: The leader applies a write and replies only after a majority has fsynced its record.
    do: set color blue
    expect: [takes at least 195ms, n1 stores color = blue, n2 stores color = blue, n3 stores color = blue]
    happened: The reply waited until two of the three disks had completed their fsync.
  - show: disk
    say: All three nodes are about to be killed, with no chance to save anything.
    do: [kill n1, kill n2, kill n3]
    expect: [n1 is dead, n2 is dead, n3 is dead, n1 n2 n3 have 0 snapshots]
    happened: The keys in memory are gone, and there is no snapshot. Only the logs remain.
  - ask: The nodes start again. What is the value of color?
    options: [red, blue, The key does not exist]
    answer: 2
    because: >-
      Each node reads its log, verifies the checksums and applies the committed records in order: first red, then blue.
    do: [heal, get color]
    expect: [n1 stores color = blue within 60s, n2 stores color = blue within 60s, n3 stores color = blue within 60s]
    happened: The nodes rebuilt their keys from the log, and the client read blue.
