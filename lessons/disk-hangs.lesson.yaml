title: The leader's disk hangs
about: The leader still sends heartbeats but cannot persist any entry.
format: 3
earlier-checksums: ["16907e56", "cec2b5dc"]
steps:
  - show: stage
    say: As an extension to Raft, each Quorumlab node monitors its own disk. The leader's fsync calls are about to hang, while its process and network stay healthy.
  - ask: What will happen when the leader detects that its disk hangs?
    options: [Another node becomes the leader, Writes stop until the disk works, It acknowledges unstored writes]
    answer: 1
    because: >-
      $former transferred leadership to $leader, which is another extension. Until then, entries were committed by the
      two followers, which form a majority. In basic Raft, a leader that keeps sending heartbeats would not be replaced.
  - do: fault leader sync-hangs
    expect: new leader within 60s
  - expect: [writes within 60s, nothing lost within 60s]
  - do: heal
    expect: all level within 60s
    happened: The disk works again, and all nodes have caught up.
