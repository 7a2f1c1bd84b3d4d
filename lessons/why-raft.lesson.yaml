title: Why Raft?
about: Start here. In three minutes, see how three servers keep your data when one of them fails.
sandbox: paper
earlier-checksums: ["271ad30f"]
steps:
  - show: stage
    do: [timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have an empty log]
    happened: >-
      Raft makes several servers act as one that survives crashes. These three servers have elected n1 as their leader,
      which takes the requests of the client. The other two are followers, which keep copies.
  - say: >-
      Why not use one server? The client asks n1 to set x to 10. n1 records the request, but crashes before a copy
      reaches the others.
    do: [at n1 set x 10, drop all, kill n1]
    expect: [n1 is dead, n1 has log 1, n2 n3 have an empty log, refused]
    happened: >-
      The only record of x←10 is on n1, which is down. One server is not enough: its data is out of reach after a crash,
      and gone if its disk fails. So Raft never replies OK before there are copies.
  - say: n2 notices that n1 is silent, and asks the others for their votes to take over.
    do: [timeout n2, settle]
    expect: [n2 leads, n3 follows, n2 n3 have term 2]
    happened: >-
      n3 voted for n2, so n2 is the new leader. Their cards show term 2, because this was the second election.
  - ask: >-
      Two requests are about to arrive: set x to 20, and set x to 30. If each server ran both in an order of its own,
      would the copies agree?
    options: ["Yes, they ran the same requests", "No, x could be 20 on one and 30 on another"]
    answer: 2
    because: The last request determines x. Copies agree only if they use the same order, so the leader chooses it for all.
    do: [at n2 set x 20, at n2 set x 30]
    expect: [n2 has log 2 2, n3 has an empty log, n2 sends AppendEntries to n3, pending]
    happened: >-
      n2 put x←20 first and x←30 second in its row below the servers. This list is its log, and each box is an entry,
      marked with its term. Copies are on their way to n3.
  - ask: n3 is about to store both entries and confirm that. n1 is still down. Can n2 then reply OK?
    options: ["Yes, two of three servers are enough", "No, it must wait for n1"]
    answer: 1
    because: >-
      If n2 waited for all servers, any crash would stop the service. Raft waits for a majority: more than half of the
      servers.
    do: [settle, timeout n2, settle]
    expect: [n2 n3 have log 2 2, n2 n3 have commit index 2, n2 stores x = 30, n3 stores x = 30, nothing pending]
    happened: >-
      The boxes are filled: the entries are committed, which means final, and n2 replied OK. Both servers ran them in
      the same order, so both cards show x = 30.
  - say: Is a majority really enough? n2 crashes, and n1 restarts.
    do: [kill n2, restart n1]
    expect: [n2 is dead, no leader, n1 has log 1, n3 has log 2 2]
    happened: There is no leader. Of the running servers, only n3 has the committed entries.
  - ask: A leader needs the votes of a majority too. Can n1 take over with its outdated log?
    options: ["Yes, if it asks first", "No, n3 will not vote for it"]
    answer: 2
    because: >-
      Two of the three servers stored the entries, so any two voters include one of them. A server never votes for
      another whose log is behind its own.
    do: [timeout n1, settle, timeout n1, settle]
    expect: [n1 campaigns, n1 n3 have term 3, n3 voted for nobody, no leader]
    happened: n1 asked twice, but has only its own vote.
  - say: n3 asks for votes and wins. The client sets y to 40, and n2 restarts.
    do: [timeout n3, settle, at n3 set y 40, settle, restart n2, timeout n3, settle]
    expect: [n3 leads, n1 n2 n3 have log 2 2 4, n1 stores x = 30, n1 stores y = 40, keys equal, no violation]
    happened: >-
      After two crashes, every server has x = 30 and y = 40. Only x←10 is gone, and it never received an OK. That is Raft:
      a leader orders the requests, and a majority stores each one before it counts.
