/** Detects a dead peer on one connection, using pings and an inactivity timeout. */

export interface LivenessSettings {
  /** Each end writes at least this often, if only a keepalive. */
  readonly pingIntervalMs: number;
  /** A connection that is silent for this long is closed. */
  readonly deadAfterMs: number;
}

/** A ping follows this many intervals of silence, so that the peer's keepalive comes first. */
const silentIntervalsMax = 1.5;

export class LivenessMonitor {
  readonly #settings: LivenessSettings;
  #lastActivityMs: number;
  #lastPingMs: number;
  #pingNumber = 0;
  /**
   * The pending *probe*: a ping with a deadline. When a second connection claims to be from the
   * same peer, a probe tests whether this connection is dead and may be replaced.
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

  /**
   * Keeps a pause in reading from counting as silence. The silence before it still counts, or a
   * dead peer would stay connected for as long as its output causes short pauses.
   */
  excludePause(fromMs: number, nowMs: number): void {
    this.#lastActivityMs = Math.min(nowMs, this.#lastActivityMs + nowMs - fromMs);
  }

  /** Returns `{ dead: reason }` if the peer timed out, 'ping' if a ping is due, or else 'alive'. */
  check(nowMs: number): 'alive' | 'ping' | { readonly dead: string } {
    const { deadAfterMs } = this.#settings;
    const probe = this.#probe;
    // Any activity extends the probe's deadline, because the pong may be late on a busy connection.
    // Otherwise an attacker could get that connection closed just by opening a second one.
    if (probe && nowMs - Math.max(probe.startMs, this.#lastActivityMs) >= probe.timeoutMs) {
      return { dead: 'liveness probe timed out while another connection was waiting' };
    }
    if (nowMs - this.#lastActivityMs >= deadAfterMs)
      return { dead: `silent for ${deadAfterMs} ms` };
    const quietMs = nowMs - Math.max(this.#lastActivityMs, this.#lastPingMs);
    return quietMs >= silentIntervalsMax * this.#settings.pingIntervalMs ? 'ping' : 'alive';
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
