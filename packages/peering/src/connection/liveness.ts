/** Detects a dead peer on one connection, using pings and an inactivity timeout. */

/** How long a connection may be silent before it is pinged, and before it is closed. */
export interface LivenessSettings {
  readonly pingIntervalMs: number;
  readonly deadAfterMs: number;
}

export class LivenessMonitor {
  readonly #settings: LivenessSettings;
  #lastActivityMs: number;
  #lastPingMs: number;
  #pingNumber = 0;
  /**
   * The pending *probe*: a ping with a deadline. It is sent when a second connection claims to be
   * the same peer, and is waiting to replace this one.
   */
  #probe:
    | { readonly number: number; readonly startMs: number; readonly timeoutMs: number }
    | undefined;

  constructor(settings: LivenessSettings, nowMs: number) {
    this.#settings = settings;
    this.#lastActivityMs = this.#lastPingMs = nowMs;
  }

  /** Called when bytes have arrived from the peer, or when our send queue has become shorter. */
  recordActivity(nowMs: number): void {
    this.#lastActivityMs = nowMs;
  }

  /** Returns `{ dead: reason }` if the peer timed out, 'ping' if a ping is due, or else 'alive'. */
  check(nowMs: number): 'alive' | 'ping' | { readonly dead: string } {
    const { deadAfterMs } = this.#settings;
    const probe = this.#probe;
    // Any activity extends the probe's deadline. Otherwise an attacker could close a busy
    // connection whose pong is merely late, because anyone can trigger a probe by connecting.
    if (probe && nowMs - Math.max(probe.startMs, this.#lastActivityMs) >= probe.timeoutMs) {
      return { dead: 'liveness probe timed out while another connection was waiting' };
    }
    if (nowMs - this.#lastActivityMs >= deadAfterMs)
      return { dead: `silent for ${deadAfterMs} ms` };
    return this.isPingDue(nowMs) ? 'ping' : 'alive';
  }

  isPingDue(nowMs: number): boolean {
    return (
      nowMs - Math.max(this.#lastActivityMs, this.#lastPingMs) >= this.#settings.pingIntervalMs
    );
  }

  /** Records that we are sending an unsolicited pong. Returns 0, the number for such a pong. */
  recordKeepalive(nowMs: number): number {
    this.#lastPingMs = nowMs;
    return 0;
  }

  /** Returns the number for the ping that the caller is about to send. */
  startPing(nowMs: number): number {
    this.#lastPingMs = nowMs;
    this.#pingNumber = (this.#pingNumber % 0xffff_ffff) + 1;
    return this.#pingNumber;
  }

  /** Starts a probe and returns its ping number. Returns undefined if one is already pending. */
  startProbe(nowMs: number, timeoutMs: number): number | undefined {
    if (this.#probe !== undefined) return undefined;
    const number = this.startPing(nowMs);
    this.#probe = { number, startMs: nowMs, timeoutMs };
    return number;
  }

  cancelProbe(): void {
    this.#probe = undefined;
  }

  /** Handles a pong with this `number`. Returns true if the pong answers the pending probe. */
  completeProbe(number: number): boolean {
    if (this.#probe?.number !== number) return false;
    this.#probe = undefined;
    return true;
  }
}
