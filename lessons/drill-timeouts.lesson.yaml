title: A burst of timeouts
about: Clients waited for about a second, and one node has left the dashboard.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "Requests stalled for about a second and then recovered. Since then, one node has sent no
      metrics." Note the healthy state first.
  - hidden: true
    do: pause leader
    expect:
      - new leader within 60s
  - expect: [writes within 60s, no election for 3s, fsync over 250ms on 0 nodes within 60s]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - The process of the leader hangs
      - The process of the leader crashed
      - A link is cut in one direction
      - The leader has a slow disk
    answer: 1
    because: >-
      The old leader sends no reports at all, but it has not exited. A crash would show an exit, and in Quorumlab
      would start the election immediately. A node with a cut link or a slow disk would still report its state.
  - ask: What is the remedy?
    options:
      - Restore the cluster from a backup
      - Kill the silent node and start it
      - Restart the new leader
    answer: 2
    because: >-
      The cluster has failed over and lost nothing, but it cannot tolerate another failure until the node is back. With
      its defaults, etcd waits 1 to 2 s for a hung leader, and just as long for one that has crashed.
  - do: [kill $paused, restart $dead]
    expect: [all level within 60s, nothing lost within 60s]
    happened: The node was killed and started. It follows the new leader, and no acknowledged write was lost.
