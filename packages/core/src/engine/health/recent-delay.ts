/** Estimates a delay from its last few samples. */

const samplesMax = 8;

export class RecentDelay {
  readonly #samplesMs: number[] = [];
  /** The median of the last three samples. It ignores one pause, and follows a lasting change. */
  ms = 0;
  /** The shortest of the last eight samples, which a busy event loop has lengthened least. */
  shortestMs = 0;

  /** With `replacesLast`, the sample corrects the previous one instead of counting by itself. */
  add(sampleMs: number, replacesLast = false): void {
    const samplesMs = this.#samplesMs;
    if (replacesLast) samplesMs.pop();
    if (samplesMs.push(sampleMs) > samplesMax) samplesMs.shift();
    const [a = 0, b = a, c = Math.min(a, b)] = samplesMs.slice(-3);
    this.shortestMs = Math.min(...samplesMs);
    this.ms = Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
  }
}
