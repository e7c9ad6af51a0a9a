/**
 * Keeps the total of unanswered commands about constant as more connections become busy. The rest
 * wait in the clients' sockets, where they cost nothing and their timeouts have not started.
 */

/** This many connections can each use the whole per-connection limit. */
const fullSharesMax = 8;
/** Batching needs a few commands per connection. */
const fractionMin = 1 / 256;

/** Divides the pending work of one listener equally among its busy connections. */
export class WorkShare {
  /** The number of connections that wait for the replica, which the connections maintain. */
  busyCount = 0;

  /** The part of its limits on pending commands that each connection may use now. */
  get fraction(): number {
    const { busyCount } = this;
    return busyCount <= fullSharesMax ? 1 : Math.max(fractionMin, fullSharesMax / busyCount);
  }
}
