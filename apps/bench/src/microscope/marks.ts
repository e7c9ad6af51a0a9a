import { type Interval, nowMs } from './clock.ts';
import { Collections } from './collections.ts';

/**
 * What happens to a slot on one replica. `sent` and `heard` are a leader's: the value is given to
 * the transport, a follower's vote has come. `received` and `voted` are the follower's part of it.
 */
export type Stage =
  | 'appended'
  | 'sent'
  | 'received'
  | 'durable'
  | 'voted'
  | 'heard'
  | 'executing'
  | 'executed';

/** `peer`: the other replica, for what is sent or comes. */
export type Mark = readonly [stage: Stage, slot: number, atMs: number, peer?: number];

/** What one replica's ports have seen. */
export interface Marked {
  /** In the order in which it happened. */
  readonly marks: readonly Mark[];
  /** Slots that a followed command was in. */
  readonly followed: readonly (readonly [word: number, slot: number])[];
  readonly collections: readonly Interval[];
}

/** One command in so many is followed on its way; each if there are few. */
export const followedOneIn = (inFlight: number): number => (inFlight < 64 ? 1 : 1_024);

/**
 * By the word that it begins with, which is random: everybody knows without being told. Not by its
 * low bits, which come round at steady steps: it would be the same place in every batch.
 */
export const isFollowed = (word: number, oneIn: number): boolean => word * oneIn < 2 ** 32;

/** Keeps what a replica’s ports see, from `begin` to `end`. */
export class Marker {
  isOn = false;
  #marks: Mark[] = [];
  #followed: [number, number][] = [];
  readonly #collections = new Collections();

  begin(): void {
    this.#marks = [];
    this.#followed = [];
    this.#collections.begin();
    this.isOn = true;
  }

  mark(stage: Stage, slot: number | undefined, peer = 0): void {
    if (this.isOn && slot !== undefined) this.#marks.push([stage, slot, nowMs(), peer]);
  }

  followed(word: number, slot: number): void {
    this.#followed.push([word, slot]);
  }

  end(): Marked {
    this.isOn = false;
    return { marks: this.#marks, followed: this.#followed, collections: this.#collections.end() };
  }
}
