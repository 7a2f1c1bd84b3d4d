title: A partitioned leader
about: Clients write on both sides of a partition, and there is no split brain.
format: 3
earlier-checksums: ["663ea412", "c5f06705"]
steps:
  - show: stage
    say: A client is about to set a key to green. Then the leader, $leader, will be partitioned from both followers. One client will be able to reach only $leader.
    do: [set lesson:color green --ttl 1h, partition leader]
    expect: [new leader within 60s, writes within 60s]
    happened: $former is partitioned, and the other two nodes have elected $leader.
  - ask: $former has received no message from the new leader. Its client is about to ask it to set the key to black. What will the result be?
    options: [The write is acknowledged, The write is not acknowledged, "It is acknowledged, then undone"]
    answer: 2
    because: >-
      A write is acknowledged only after a majority has stored it, and $former cannot reach a majority. With the check
      quorum extension, which this cluster uses, an isolated leader also steps down (Raft dissertation §6.2).
  - do: at $former set lesson:color black --ttl 1h
    expect: refused
  - say: A client on the majority side is about to set the key to blue. Then the partition will heal.
    do: [set lesson:color blue --ttl 1h, get lesson:color]
    expect: answer blue
  - do: heal
    expect: all level within 60s
    happened: The majority side acknowledged blue. The partition has healed, and all nodes have caught up.
  - show: log
    ask: With the ReadIndex extension, a follower asks the leader for its commit index before it serves a read. Which value will a read from $former return?
    options: [green, black, blue]
    answer: 3
    because: $former now follows $leader. The leader's log replaces any uncommitted entries that conflict with it (Raft paper §5.3).
  - do: at $former get lesson:color
    expect: [answer blue, nothing lost within 60s, linearizable]
  - do: delete lesson:color
