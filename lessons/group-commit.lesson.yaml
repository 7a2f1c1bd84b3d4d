title: Group commit
about: Concurrent writes share one fsync, so a slow disk limits latency more than throughput.
format: 3
isolated: true
earlier-checksums: ["5a5aa852", "764d9941"]
steps:
  - show: group-commit
    say: >-
      Every fsync is about to take 50 ms longer, so each disk completes at most 20 per second. One client will write,
      and wait for each reply before its next write.
    do: [fault n1 sync-delay 50, fault n2 sync-delay 50, fault n3 sync-delay 50, load max --clients 1]
    expect: [over 0 writes per second within 60s, under 25 writes per second within 60s]
    happened: One client gets $rate writes per second. A batch costs one fsync, and holds a single write.
  - ask: Now 64 clients write to the same slow disks. How many writes per second do they get in total?
    options: [As many as one client, About twice as many, Many times as many]
    answer: 3
    because: >-
      Writes that arrive during an fsync wait in memory. The node then writes all of them as one batch, with one fsync.
      This is group commit.
    do: load max --clients 64
    expect: over 3 times the throughput within 60s
    happened: 64 clients get $rate writes per second. Each fsync now carries many writes, while others wait for the next.
  - say: >-
      Throughput rose, although each disk still completes at most 20 fsyncs per second. A write may wait for the previous
      batch as well as its own. Next, the load stops.
    do: [load stop, heal]
    expect: all level within 60s
    happened: The load has stopped. Batching cost no durability, because each reply still waited for its fsync.
