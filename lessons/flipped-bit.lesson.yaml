title: A flipped bit
about: A disk silently corrupts one record of a follower's log.
format: 3
earlier-checksums: ["a6a42db6", "feabbff4"]
steps:
  - show: stage
    say: One follower is about to be killed. While it is down, one bit of a log record on its disk will be flipped.
    do: [kill follower, corrupt $dead]
    expect: writes within 60s
    happened: $dead is down, and one record of its log is corrupt. The other two nodes still accept writes.
  - show: log
    ask: Basic Raft assumes reliable disks. What does a Quorumlab node do with the corrupt record when it restarts?
    options: [It fetches the leader's copy, It applies the record as it is, It fails to start]
    answer: 1
    because: >-
      Quorumlab adds checksums and log repair to Raft.
      The checksum exposes the corruption. The node keeps the entries before that record and fetches the rest from the
      leader. It does not vote until the repair is complete, because its vote could elect a node that lacks a
      committed entry.
  - do: restart $dead
    expect: [damage found, all level within 60s, nothing lost within 60s]
    happened: The node detected the corrupt record and caught up. No acknowledged write was lost.
