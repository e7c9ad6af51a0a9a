/** Handles one client's frames in order, in the time that the requests of clients may take. */
import { copyBytes } from '@rsl/bytes';
import type { WorkLane } from '@rsl/core/internal';

/**
 * The handling of one frame. It yields wherever other work may run. If it yields a promise, it
 * continues once that has resolved.
 */
export type FrameSteps = Generator<Promise<void> | undefined, void, void>;

export interface InboxOptions {
  readonly lane: WorkLane;
  readonly user: () => unknown;
  /** The first step must copy what it needs of `frame`. */
  readonly handle: (frame: Uint8Array, receivedAtMs: number) => FrameSteps;
  /** Called when `isHolding` has changed. */
  readonly onChange: () => void;
  /** Called if a frame that had to wait is invalid, or its promise rejects. */
  readonly onFailed: (error: unknown) => void;
}

interface ReceivedFrame {
  readonly bytes: Uint8Array;
  readonly atMs: number;
}

/** The heap that a held frame takes, apart from its bytes. */
const frameOverheadBytes = 512;

export class Inbox {
  /** True while a frame waits. Later frames wait too, because refusing them would reorder them. */
  isHolding = false;
  readonly #options: InboxOptions;
  /** Not parsed yet, because that takes time and memory. */
  #held: ReceivedFrame[] = [];
  #heldBytes = 0;
  #steps: FrameSteps | undefined;
  #currentBytes = 0;
  #isClosed = false;

  constructor(options: InboxOptions) {
    this.#options = options;
  }

  get heapBytes(): number {
    return frameOverheadBytes * this.#held.length;
  }

  get bytes(): number {
    return this.heapBytes + this.#heldBytes + this.#currentBytes;
  }

  /** Throws if the frame is handled at once, and is invalid. */
  receive(frame: Uint8Array): void {
    if (this.#isClosed) return;
    const { lane, user } = this.#options;
    const atMs = lane.clock.nowMs();
    if (!this.isHolding && !lane.mustWait) {
      this.#begin({ bytes: frame, atMs });
      return this.#run(atMs);
    }
    this.#held.push({ bytes: copyBytes(frame), atMs });
    this.#heldBytes += frame.length;
    if (!this.isHolding) this.#holdUntil(lane.turn(user()));
  }

  close(): void {
    this.#isClosed = true;
    this.#held = [];
    this.#heldBytes = 0;
    this.#begin(undefined);
  }

  #begin(frame: ReceivedFrame | undefined): void {
    this.#steps = frame && this.#options.handle(frame.bytes, frame.atMs);
    this.#currentBytes = frame?.bytes.length ?? 0;
  }

  #beginNext(): void {
    this.#begin(this.#held.shift());
    this.#heldBytes -= this.#currentBytes;
  }

  #run(startMs = this.#options.lane.clock.nowMs()): void {
    const { lane, user } = this.#options;
    try {
      if (this.#steps === undefined) this.#beginNext();
      while (this.#steps !== undefined) {
        const { done, value: until } = this.#steps.next();
        if (until !== undefined) return this.#holdUntil(until.then(() => lane.turn(user())));
        if (done === true) this.#beginNext();
        if (this.#steps !== undefined && lane.shouldYield(startMs))
          return this.#holdUntil(lane.turn(user()));
      }
      this.#setHolding(false);
    } finally {
      lane.charge(startMs, user());
    }
  }

  #holdUntil(until: Promise<void>): void {
    this.#setHolding(true);
    until.then(() => this.#run()).catch(this.#options.onFailed);
  }

  #setHolding(isHolding: boolean): void {
    if (isHolding === this.isHolding) return;
    this.isHolding = isHolding;
    this.#options.onChange();
  }
}
