title: When fsync lies
about: If every disk reports an fsync that it did not perform, a power cut loses acknowledged writes.
format: 3
isolated: true
loses: true
earlier-checksums: ["da7a0e4f", "7ad7332b"]
steps:
  - show: disk
    say: A client is about to set balance to 100, on disks that work correctly.
    do: set balance 100
    expect: [n1 stores balance = 100, n2 stores balance = 100, n3 stores balance = 100]
    happened: The write was acknowledged, and its record is durable.
  - say: >-
      Some drives report a successful fsync while the data is still in a volatile cache. An injected fault makes all
      three disks do so. Then the client sets balance to 500.
    do: [fault n1 sync-lies, fault n2 sync-lies, fault n3 sync-lies, set balance 500]
    expect: [n1 stores balance = 500, n2 stores balance = 500, n3 stores balance = 500]
    happened: The write was acknowledged, but its record is not durable on any node.
  - ask: A simulated power cut hits all nodes and empties the caches. What is the balance after they restart?
    options: [It is 100, It is 500, The nodes do not start]
    answer: 1
    because: >-
      Raft assumes that fsynced data survives. Each log is valid and merely ends earlier, so no checksum fails, and no
      node has a copy from which to repair the others.
    do: [power-cut all --discard, restart n1, restart n2, restart n3]
    expect: [all level within 60s, n1 stores balance = 100 within 60s, n2 stores balance = 100 within 60s, n3 stores balance = 100 within 60s]
    happened: The record with 500 is gone from every log, and the balance is 100.
  - say: The client reads the balance.
    do: get balance
    expect: answer 100
    happened: >-
      The read returned 100, so an acknowledged write is lost. Replication cannot prevent this. Use drives with
      power-loss protection, and separate power supplies.
