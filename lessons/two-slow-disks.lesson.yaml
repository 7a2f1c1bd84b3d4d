title: Two of three disks are slow
about: Slow disks on a majority raise write latency but lose no data.
steps:
  - show: metrics
    say: Under a light load, one slow disk has no effect, because the other two nodes are a majority. Now every fsync on n1 and n2 will take 100 ms longer.
    do: [fault n1 sync-delay 100, fault n2 sync-delay 100]
  - ask: Quorumlab nodes send and answer heartbeats without waiting for the disk. What happens to writes?
    options: [They stop, They wait for the second-fastest disk, They trigger repeated elections]
    answer: 2
    because: >-
      Every majority includes at least one slow disk, so each commit waits for a slow fsync. Heartbeats continue, so
      the leader does not change. A latency alert would fire, but no node is down and no data is lost.
  - do: load 50
    expect: [writes within 3s, no election for 3s, nothing lost]
  - do: [load stop, heal]
    expect: all level within 10s
