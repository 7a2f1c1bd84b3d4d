title: The cost of fsync
about: A client that waits for each reply cannot write faster than the disks complete fsync.
format: 3
isolated: true
steps:
  - show: group-commit
    say: >-
      A write is acknowledged only after fsync has forced it onto the disks of a majority. Every fsync is about to take
      10 ms longer, as on a hard disk. One client will write, and wait for each reply.
    do: [fault all sync-delay 10, load max --clients 1]
    expect: [over 0 writes per second within 60s, under 105 writes per second within 60s]
    happened: >-
      The client gets $rate writes per second. The time axis shows each fsync of the leader, and above it the writes that
      it carried.
  - ask: Now every fsync takes 50 ms longer instead of 10. How many writes per second does the client get?
    options: [As many as before, At most 20, At most 6 or 7]
    answer: 2
    because: >-
      One second holds 20 fsyncs of 50 ms, and each carries one write. The three nodes call fsync in parallel, so their
      times do not add up.
    do: fault all sync-delay 50
    expect: [over 0 writes per second within 60s, under 25 writes per second within 60s]
    happened: The client gets $rate writes per second. Each write waits for a whole fsync.
  - ask: The nodes could reply without waiting for fsync. What would that risk?
    options: [Nothing while there are three copies, Acknowledged writes in a power cut, Only the speed of reads]
    answer: 2
    because: >-
      Without fsync, a write may be only in memory on every node. A power cut that hits all nodes erases every copy.
    do: [load stop, heal]
    expect: all level within 60s
    happened: >-
      The load has stopped. On real nodes, Compare modes measures the gain and the loss. The next lesson, Group commit,
      gains speed without that risk.
