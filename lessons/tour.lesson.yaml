title: Six ways to break a cluster
about: A failover, a partition, a slow follower, a corrupt record, a full disk and a power cut, in three minutes.
format: 3
steps:
  - show: stage
    say: Three nodes keep the same data with Raft. $leader is the leader, and a client writes continuously.
    expect: writes within 60s
  - say: "Scenario 1 of 6: the leader, $leader, will be killed."
    do: kill leader
    expect: [new leader within 60s, writes within 60s, nothing lost within 60s]
    happened: The other two nodes elected $leader. Writes resumed after $gap, and none was lost.
  - do: heal
    expect: all level within 60s
  - say: "$former has restarted and caught up. Scenario 2 of 6: a partition will isolate the leader."
    do: partition leader
    expect: [new leader within 60s, writes within 60s]
    happened: Alone, $former cannot commit anything. The majority elected $leader and continues.
  - do: heal
    expect: [all level within 60s, nothing lost within 60s]
  - show: lag
    say: "The partition has healed. Scenario 3 of 6: the link from the leader to one follower will be slowed by 500 ms."
    do: slow leader follower 500
    expect: [writes within 60s, no election for 2s]
    happened: The slow follower lags. Writes do not wait for it, because two of three nodes are a majority.
  - do: heal
    expect: all level within 60s
  - show: stage
    say: "Scenario 4 of 6: a follower will be killed, and one bit of its log flipped on disk."
    do: [kill follower, corrupt $dead]
    expect: writes within 60s
  - say: $dead is down with a corrupt record, and is about to restart.
    do: restart $dead
    expect: [damage found, all level within 60s, nothing lost within 60s]
    happened: A checksum exposed the corrupt record. The node fetched the missing entries from $leader.
  - say: "Scenario 5 of 6: the disk of the leader, $leader, will fill up."
    do: fill leader
    expect: [alarm noSpace within 60s, new leader within 60s, writes within 60s]
    happened: $former cannot write its log, so $leader took over. Writes continue.
  - do: heal
    expect: [all level within 60s, nothing lost within 60s]
  - say: "The disk has free space again. Scenario 6 of 6: a simulated power cut will hit all three nodes."
    do: power-cut all --discard
    expect: no writes for 1s
    happened: Every node is down. Data that was not fsynced is gone.
  - say: Power is about to return. Each node recovers from its own log.
    do: heal
    expect: [a leader within 60s, writes within 60s, all level within 60s, nothing lost within 60s]
  - say: $leader is the leader. Of $acknowledged acknowledged writes, $lost were lost.
