title: Two of three disks are slow
about: What the pager sees, and what it does not mean.
steps:
  - say: Under a light load one slow disk is not noticed, since the other two are a majority. Now the disks of n1 and n2 take 100 ms longer for every sync.
    do: [fault n1 sync-delay 100, fault n2 sync-delay 100]
  - ask: What happens to the writes?
    options: [They stop, They take as long as the second fastest disk, A new leader is elected again and again]
    answer: 2
    because: >-
      Every majority of three holds one of the slow disks. Slow is not hung: the leader stays, and writes wait for their
      turn. A pager that watches latency rings; nobody has died, and nothing is lost. [W11]
  - do: load 50
    expect: [writes within 3s, no election for 3s, nothing lost]
  - do: [load stop, heal]
    expect: all level within 10s
