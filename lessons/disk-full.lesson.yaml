title: The disk is full
about: The leader runs out of disk space, and no acknowledged write is lost.
format: 3
earlier-checksums: ["7f9d5242", "d719f01e"]
steps:
  - show: stage
    say: The disk of the leader, $leader, is about to fill up, so every write to its log will fail with ENOSPC. As an extension to Raft, a Quorumlab leader that cannot write gives up its leadership.
    do: fill leader
    expect: [alarm noSpace within 60s, new leader within 60s]
  - expect: [writes within 60s, nothing lost within 60s]
    happened: $former raised an alarm, and $leader took over in term $term. Writes continue because two of the three disks have free space.
  - show: $former
    ask: Raft does not cover full disks. After space is freed, what should an operator do so that this Quorumlab node replicates again?
    options: [Restart the node, Empty its data directory, Do nothing]
    answer: 3
    because: >-
      The node retries the failed write and clears the alarm when the write succeeds. Raft does not specify this
      behavior; other stores may require an operator to clear the alarm.
  - show: stage
    do: heal
    expect: all level within 60s
    happened: The disk has free space again, and all nodes have caught up.
