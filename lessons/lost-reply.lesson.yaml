title: A lost reply
about: A lost request and a lost reply look the same to a client. A retry is safe only if the store can recognize it.
format: 4
isolated: true
steps:
  - show: clients
    say: A shop counts its tickets with the Redis command INCR. The request for the first ticket will be lost.
    do:
      - set sold 0
      - lose-request shop
      - shop: redis incr sold
    expect: refused
    happened: The connection closed without a reply. The bar has no mark, because the request was never executed.
  - say: The shop will send the request again.
    do:
      - shop: redis incr sold
    expect: answer 1
    happened: The counter is 1, so this retry was right.
  - say: The shop will sell a second ticket. This time the request arrives, and the reply is lost.
    do:
      - lose-reply shop
      - shop: redis incr sold
    expect: refused
    happened: Again, the connection closed without a reply. You can see the mark, but the shop cannot.
  - ask: The shop retries as before. It has sold two tickets. What will the counter be?
    options: [It is 1, It is 2, It is 3]
    answer: 3
    because: Nothing identifies the request as a retry. After a timeout or a closed connection, a write may have taken effect.
    do:
      - shop: redis incr sold
    expect: answer 3
    happened: The blind retry counted the second ticket twice, although no node failed.
  - say: The counter will be corrected to 2. The shop now uses Quorumlab's client, which numbers its writes in a session.
    period: new
    do:
      - shop: set sold 2
  - ask: The reply for the third ticket is lost, and the client retries by itself. What will the counter be?
    options: [It is 2, It is 3, It is 4]
    answer: 2
    because: The retry has the number of the first attempt, so the cluster returns the stored reply.
    do:
      - lose-reply shop
      - shop: incr sold
    expect: answer 3
    happened: The counter is 3. The lane shows two attempts, and only the first has a mark.
  - say: >-
      Without a session, give each sale an ID. A transaction will record sale:4 and count it, only if that ID is new. Its
      reply will be lost too.
    period: new
    do:
      - lose-reply shop
      - shop: at leader txn if sale:4 missing then set sale:4 done; incr sold
    expect: refused
  - ask: The shop got no reply, and sends the same transaction again. What will the counter be?
    options: [It is 4, It is 5, It is 6]
    answer: 1
    because: The first attempt stored the ID and the count atomically, so the condition of the retry fails.
    do:
      - shop: at leader txn if sale:4 missing then set sale:4 done; incr sold
      - shop: get sold
    expect: answer 4
    happened: The counter is 4. Such an ID is called an idempotency key. Keep it for as long as a retry can arrive.
