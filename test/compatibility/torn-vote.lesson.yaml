title: A torn vote
about: The source of the fixture sandbox-custom-torn-vote. Half of a batch without entries is no valid head in log format 1.
format: 2
sandbox: paper
steps:
  - do: [fault n2 torn-write, timeout n1, deliver n1 n2, drop all, restart n2]
  - do: [timeout n3, deliver n3 n2, deliver n2 n3]
    expect: n3 leads
