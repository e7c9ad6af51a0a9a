import { type Interval, nowMs } from './clock.ts';
import { GcPauseRecorder } from './gc-pause-recorder.ts';

/**
 * What happens to a slot on one replica. `sent` and `heard` are a leader's: the value is given to
 * the transport, a follower's vote has come. `received` and `voted` are the follower's part of it.
 */
export type SlotStage =
  | 'appended'
  | 'sent'
  | 'received'
  | 'durable'
  | 'voted'
  | 'vote-received'
  | 'executing'
  | 'executed';

/** `peer`: the other replica, for what is sent or comes. */
export type TraceEvent = readonly [stage: SlotStage, slot: number, atMs: number, peer?: number];

/** What one replica's ports have seen. */
export interface RecordedTrace {
  /** In the order in which it happened. */
  readonly events: readonly TraceEvent[];
  /** Slots that a followed command was in. */
  readonly sampledCommands: readonly (readonly [word: number, slot: number])[];
  readonly gcPauses: readonly Interval[];
}

/** One command in so many is followed on its way; each if there are few. */
export const samplingIntervalFor = (inFlight: number): number => (inFlight < 64 ? 1 : 1_024);

/**
 * By the word that it begins with, which is random: everybody knows without being told. Not by its
 * low bits, which come round at steady steps: it would be the same place in every batch.
 */
export const isSampled = (word: number, oneIn: number): boolean => word * oneIn < 2 ** 32;

/** Keeps what a replica’s ports see, from `begin` to `end`. */
export class Tracer {
  isEnabled = false;
  #marks: TraceEvent[] = [];
  #followed: [number, number][] = [];
  readonly #collections = new GcPauseRecorder();

  start(): void {
    this.#marks = [];
    this.#followed = [];
    this.#collections.start();
    this.isEnabled = true;
  }

  record(stage: SlotStage, slot: number | undefined, peer = 0): void {
    if (this.isEnabled && slot !== undefined) this.#marks.push([stage, slot, nowMs(), peer]);
  }

  followed(word: number, slot: number): void {
    this.#followed.push([word, slot]);
  }

  stop(): RecordedTrace {
    this.isEnabled = false;
    return {
      events: this.#marks,
      sampledCommands: this.#followed,
      gcPauses: this.#collections.stop(),
    };
  }
}
