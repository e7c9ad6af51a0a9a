/** The path that packets take from one simulated host to another. */

/** A host, as far as the network is concerned. */
export interface NetworkHost {
  readonly ip: string;
  readonly isPoweredOn: boolean;
}

/** A rate limit that several connections share. */
export class Bandwidth {
  #bytesPerSecond = Infinity;
  #busyUntilMs = 0;

  get bytesPerSecond(): number {
    return this.#bytesPerSecond;
  }

  /** A higher rate cancels the reservations, or a slowdown could outlast its fault by minutes. */
  set bytesPerSecond(bytesPerSecond: number) {
    if (bytesPerSecond > this.#bytesPerSecond) this.cancelReservations();
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Returns the time at which `bytes` have been sent, if they start no earlier than `atMs`. */
  reserve(atMs: number, bytes: number): number {
    if (this.bytesPerSecond === Infinity) return atMs;
    this.#busyUntilMs = Math.max(this.#busyUntilMs, atMs) + (1_000 * bytes) / this.bytesPerSecond;
    return this.#busyUntilMs;
  }

  cancelReservations(): void {
    this.#busyUntilMs = 0;
  }
}

/** One direction between two hosts. Each fault lasts until the simulated time in its field. */
export class Link {
  /** All packets are lost. */
  cutUntilMs = 0;
  /** Full-size packets are lost, as on a path with a wrong MTU. */
  dropsLargePacketsUntilMs = 0;
  /** New connections hang, but established ones work, as behind a firewall whose table is full. */
  dropsDialsUntilMs = 0;
  /** Packets take `extraLatencyMs` longer. */
  slowUntilMs = 0;
  extraLatencyMs = 0;
  /**
   * If true, connections take turns packet by packet, and small writes share a packet, as in real
   * TCP. If false, a turn carries several packets of a single write, which needs fewer events.
   */
  sendsSinglePackets = false;
  readonly bandwidth = new Bandwidth();
  /** The limit that all links from the same host share. */
  readonly senderBandwidth: Bandwidth;

  constructor(senderBandwidth: Bandwidth) {
    this.senderBandwidth = senderBandwidth;
  }
}
