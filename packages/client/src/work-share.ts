/**
 * Keeps the total number of unanswered commands roughly constant as more connections become busy.
 * Excess commands wait unread in the sockets, where they cost nothing and their timeouts have not
 * started.
 */

/** This many connections can each use the whole per-connection limit. */
const fullShareConnectionsMax = 8;
/** The smallest share of the limit, which leaves each connection enough commands for batching. */
const fractionMin = 1 / 256;

/** Divides one listener's capacity for pending commands equally among its busy connections. */
export class WorkShare {
  /** The number of connections with pending work. The connections update this count themselves. */
  busyCount = 0;

  /**
   * The fraction of the per-connection limits that each connection may use now. It is 1 with up to
   * 8 busy connections, 1/2 with 16, and 1/4 with 32.
   */
  get fraction(): number {
    const { busyCount } = this;
    return busyCount <= fullShareConnectionsMax
      ? 1
      : Math.max(fractionMin, fullShareConnectionsMax / busyCount);
  }
}
