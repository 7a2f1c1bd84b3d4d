// Where a client connects to for a node, when that is not the node's own address.

/** Maps a node's address to the address to connect to. Returns null if the node is currently unreachable. */
export type Route = (address: string) => string | null;
