title: No writes since the move
about: All nodes are up, but the cluster accepts no writes.
format: 4
steps:
  - show: metrics
    do: [timing paper, load 50]
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "Since the move to new data centers, every write times out. All nodes are up." Note the healthy
      state first.
  - hidden: true
    do: [slow n1 n2 300, slow n1 n3 300, slow n2 n3 300]
    expect:
      - term rises by 10 within 60s
  - expect: [no writes for 2s, drops in 0 directions, fsync over 250ms on 0 nodes within 60s]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - Most nodes have slow disks
      - The election timeout is too short
      - The links lose some messages
      - The process of the leader hangs
    answer: 2
    because: >-
      The term keeps rising: a vote needs a round trip of 600 ms, and each candidate times out after at most 300 ms. No
      link drops messages, and no fsync is slow. Every node reports its state, so none hangs.
  - ask: What is the remedy?
    options:
      - Restart one of the candidates
      - Raise the election timeout
      - Add two more voters
    answer: 2
    because: >-
      The timeout must be well above the round-trip time, and neither a restart nor more voters changes that. etcd's
      default is 1 s, and its tuning guide recommends at least ten times the round-trip time.
  - do: restart n1
    expect: [term rises by 3 within 60s, no writes for 1s]
    happened: n1 was restarted first, and the term is still rising.
  - say: The drill now raises the election timeout to 2 to 4 s, which restarts all nodes.
    do: timing --election 2000-4000
    expect: [a leader within 60s, writes within 60s, nothing lost within 60s]
    happened: $leader leads, and writes succeed over the same slow network. No acknowledged write was lost.
