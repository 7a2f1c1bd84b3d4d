title: Two of three disks are slow
about: Slow disks on a majority raise write latency but lose no data.
format: 3
earlier-checksums: ["38c60423", "15f62ee9"]
steps:
  - show: metrics
    say: Every fsync on n1 and n2 is about to take 100 ms longer. Under a light load, one slow disk would have no effect, because the other two nodes are a majority.
    do: [fault n1 sync-delay 100, fault n2 sync-delay 100]
  - ask: Quorumlab nodes send and answer heartbeats without waiting for the disk. What will happen to writes under a light load?
    options: [They wait for the second-fastest disk, They stop completely, They trigger repeated elections]
    answer: 1
    because: >-
      Every majority includes at least one slow disk, so each commit waits for a slow fsync. Heartbeats continue, so
      the leader does not change. A latency alert would fire, but no node is down and no data is lost.
  - do: load 50
    expect: [writes within 60s, no election for 3s, nothing lost within 60s]
  - do: [load stop, heal]
    expect: all level within 60s
    happened: The load has stopped, the disks are fast again, and all nodes have caught up.
