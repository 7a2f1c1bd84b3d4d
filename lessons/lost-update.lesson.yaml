title: A lost update
about: Two clients read and write one balance. Transactions keep both deposits.
format: 4
isolated: true
earlier-checksums: ["384037b4", "16109b35"]
steps:
  - show: clients
    say: >-
      An account holds 100. Client A will deposit 10, and client B 20. The lesson sends their requests in a fixed
      order, starting with both reads.
    do:
      - set balance 100
      - A: get balance
      - B: get balance
    expect: answer 100
    happened: Both clients read 100. Neither knows of the other's deposit.
  - ask: Each client adds its deposit to the value that it read. A writes first, then B. What is the balance?
    options: [It is 110, It is 120, It is 130]
    answer: 2
    because: >-
      B overwrote the deposit of A. Raft orders single requests, and nothing in the write of B shows that it depends on
      an earlier read.
    do:
      - A: set balance 110
      - B: set balance 120
      - A: get balance
    expect: [answer 120, linearizable]
    happened: The balance is 120. Both writes succeeded and the history is linearizable, but a deposit is lost.
  - say: >-
      The balance is reset, and both clients read 100 again. A now uses a transaction, which writes 110 only if the
      balance is still 100.
    period: new
    do:
      - A: set balance 100
      - A: get balance
      - B: get balance
      - A: txn if balance = 100 then set balance 110
      - A: get balance
    expect: answer 110
    happened: The balance is 110. The condition and the write are one operation, with one mark.
  - ask: B sends a transaction that writes 120 if the balance is still 100. What is the balance afterward?
    options: [It is 110, It is 120, It is 130]
    answer: 1
    because: >-
      Each node checks the condition when it applies the transaction, and no other write can run between the check and the
      change. The reply reports that the condition failed.
    do:
      - B: txn if balance = 100 then set balance 120
      - B: get balance
    expect: answer 110
    happened: The transaction of B changed nothing. B read the balance again and got 110.
  - say: B retries, and writes 130 if the balance is still 110.
    do:
      - B: txn if balance = 110 then set balance 130
      - B: get balance
    expect: [answer 130, linearizable]
    happened: The balance is 130, with both deposits. This pattern is called optimistic concurrency control.
