title: Restarts during a partition
about: The source of the fixture partition-restart. A restart ends the cuts of a node on the side that is named first.
isolated: true
steps:
  - do: set color green
    expect: n1 stores color = green within 20s
  - do: partition n1 | n2 n3
  - do: [restart n2, restart n3]
  - do: set color blue
    expect: [n2 stores color = blue within 20s, n3 stores color = blue within 20s]
  - expect: n1 stores color = green for 2s
  - do: restart n1
    expect: [n1 stores color = blue within 20s, all level within 20s]
