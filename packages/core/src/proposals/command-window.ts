/**
 * Limits the commands that a replica has sent and that have not executed yet, by their expected
 * time (`CallWindow`) and by the bytes for which the heaps have room. All other commands wait on
 * the replica, where they take turns and can still be refused with a known outcome. A command
 * counts even after its caller has left, because it still takes the group's time.
 */
import { batchMsMax } from '../codec/sub-batch.ts';
import { type Ballot, compareBallots } from '../paxos/ballot.ts';
import { CallWindow } from './call-window.ts';

/** The commands of one sub-batch. */
interface Run {
  readonly ballot: Ballot;
  readonly firstSequence: number;
  readonly bytes: number;
  /** The expected execution time, and that or the expected time on the way, if that is more. */
  readonly executionMs: number;
  readonly ms: number;
}

/** A disk or a network can be the limit too, so this many bytes count as at least a millisecond. */
export const bytesPerMs = 32 * 1024;
/** See `mayHaveLostCommands`. */
const probeAfterMs = 1_000;

export class CommandWindow {
  /** No further command is sent while at least this many bytes of commands are in flight. */
  bytesMax = Infinity;
  /** The expected execution time of the commands in flight. */
  executionMs = 0;
  /** Its unit is a millisecond of expected time. */
  readonly #window = new CallWindow({ sizeMin: 1, queueMsMax: 100 });
  /** In the order in which they were sent, which is the order in which they execute. */
  #runs: Run[] = [];
  #bytes = 0;
  #ms = 0;
  #sentAtMs = -Infinity;

  constructor() {
    this.roundTripMs = 0;
  }

  /** How long a command takes from here if it waits for no other. */
  get roundTripMs(): number {
    return this.#window.roundTripMs;
  }

  set roundTripMs(roundTripMs: number) {
    this.#window.roundTripMs = roundTripMs;
    this.#window.startSize = roundTripMs + batchMsMax;
  }

  get freeBytes(): number {
    return this.bytesMax - this.#bytes;
  }

  /**
   * Returns how much expected time may be sent, which is 0 if the window is full. Call it only
   * while commands are queued. The next of them has `leftMs` until its deadline.
   */
  pollRoomMs(queuedCount: number, leftMs: number, nowMs: number): number {
    const queueMs = this.#window.queueMsFor(leftMs);
    const isAlone = queuedCount === 1 && this.#bytes === 0;
    const roomMs = isAlone ? queueMs : this.#window.pollRoom(this.#ms, leftMs, nowMs);
    if (roomMs <= 0 || this.freeBytes <= 0) return 0;
    // Exceed the room a little, or a full window would be refilled in ever smaller pieces.
    return Math.min(queueMs, Math.max(roomMs, this.#ms / 4));
  }

  /**
   * Call it if all callers of the commands in flight have left. Returns true if nothing has been
   * sent for a while. One more command should then be sent: when that executes, any lost commands
   * leave the window.
   */
  mayHaveLostCommands(nowMs: number): boolean {
    return this.#bytes > 0 && this.bytesMax > 0 && nowMs - this.#sentAtMs >= probeAfterMs;
  }

  onSent(run: Run, nowMs: number): void {
    this.#runs.push(run);
    this.#bytes += run.bytes;
    this.executionMs += run.executionMs;
    this.#ms += run.ms;
    this.#sentAtMs = nowMs;
  }

  /**
   * Removes the run that has executed, and all earlier ones, which were lost on the way. Returns
   * false if there is no such run.
   */
  onExecuted(firstSequence: number, nowMs: number): boolean {
    const runs = this.#runs;
    let index = 0;
    while (index < runs.length && (runs[index] as Run).firstSequence !== firstSequence) index += 1;
    if (index === runs.length) return false;
    const { executionMs, ms } = runs[index] as Run;
    for (; index >= 0; index -= 1) this.#removeFirst();
    this.#window.onAnswered(ms, nowMs, executionMs);
    return true;
  }

  /** Call on each tick at which no command is queued. */
  endBurst(): void {
    this.#window.endBurst();
  }

  /** Removes the runs that were sent in lower ballots. */
  removeOlderThan(ballot: Ballot): void {
    const runs = this.#runs;
    while (runs.length > 0 && compareBallots((runs[0] as Run).ballot, ballot) < 0) {
      this.#removeFirst();
      this.#window.endBurst();
    }
  }

  #removeFirst(): void {
    const { bytes, executionMs, ms } = this.#runs.shift() as Run;
    this.#bytes -= bytes;
    this.executionMs -= executionMs;
    this.#ms -= ms;
    if (this.#runs.length === 0) this.executionMs = this.#ms = 0; // Drops the rounding errors.
  }

  /** Call when the commands in flight may never be seen to execute. */
  restart(): void {
    this.#runs = [];
    this.#bytes = this.executionMs = this.#ms = 0;
    this.#window.endBurst();
  }
}
