title: All nodes lose power
about: Every node stops at the same moment, while writes are in flight.
format: 3
earlier-checksums: ["28ec117d", "10eb9c5c"]
steps:
  - show: stage
    say: A load of 500 operations per second is about to start.
    do: load 500
    expect: [writes within 60s, no election for 1s]
    happened: $leader is the leader, and the load is running.
  - ask: All nodes are about to lose power. Data that was not fsynced will be lost, and the last record may be torn. Which writes can be missing afterward?
    options: [Even acknowledged writes, Only unacknowledged writes, No writes at all]
    answer: 2
    because: >-
      A write is acknowledged only after a majority has fsynced it. A write that was still in flight has an unknown
      outcome: it may or may not survive.
  - do: power-cut all
    expect: no writes for 1s
    happened: All nodes are down.
  - show: log
    say: Power is about to return. Each node will recover its state from its own log.
    do: heal
    expect: [a leader within 60s, writes within 60s, nothing lost within 60s, all level within 60s]
  - do: load stop
    happened: "Of $acknowledged writes acknowledged to the lesson's client since the start, $lost were lost. Writes with an unknown outcome: $unknown."
