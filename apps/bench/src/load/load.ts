import { performance } from 'node:perf_hooks';
import type { ManyResults } from '@rsl/core';
import { coresSince, markCpu } from '../cores.ts';
import { nowMs } from '../microscope/clock.ts';
import type { FollowedCommand } from '../microscope/spans.ts';
import type { Seen } from '../workload.ts';
import type { Commands } from './commands.ts';
import { Latencies } from './latencies.ts';

/** Takes commands, or questions, to the group. */
export type Carry = (commands: readonly Uint8Array[], results: ManyResults) => void;

type Source = Pick<Commands, 'followed' | 'isAnswer' | 'take'>;

/** What all sessions of this process have seen since the last `begin`. */
export class Tallied {
  #latencies = new Latencies();
  #fromMs = performance.now();
  #cpu = markCpu();
  #tenths: number[] = [];
  #errors = 0;
  #firstError: string | undefined;
  #asked = { done: 0, atMs: this.#fromMs };
  /** Of commands that are followed, if somebody wants to see them. */
  commands: FollowedCommand[] | undefined;

  begin(): void {
    this.#latencies = new Latencies();
    this.#tenths = [];
    this.#errors = 0;
    this.#firstError = undefined;
    this.#cpu = markCpu();
    this.#fromMs = performance.now();
    this.#asked = { done: 0, atMs: this.#fromMs };
  }

  /** Answered each second since the last such call, or since `begin`. */
  perSecond(): number {
    const before = this.#asked;
    const done = this.#tenths.reduce((sum, count) => sum + count, 0);
    this.#asked = { done, atMs: performance.now() };
    return (1_000 * (done - before.done)) / (this.#asked.atMs - before.atMs);
  }

  /** One is answered now that was sent, or due, at that time. */
  done(fromMs: number): void {
    const atMs = performance.now();
    this.#latencies.record(atMs - fromMs);
    const tenth = Math.floor((atMs - this.#fromMs) / 100);
    while (this.#tenths.length <= tenth) this.#tenths.push(0);
    this.#tenths[tenth] = (this.#tenths[tenth] ?? 0) + 1;
  }

  /** Answered now; nothing if it is not followed. */
  follow(word: number | undefined, fromMs: number): void {
    if (word === undefined || this.commands === undefined) return;
    const answeredMs = nowMs();
    const sentMs = answeredMs - (performance.now() - fromMs);
    this.commands.push({ word, sentMs, answeredMs });
  }

  failed(why: string, count = 1): void {
    this.#errors += count;
    this.#firstError ??= why;
  }

  get seen(): Seen {
    const ms = performance.now() - this.#fromMs;
    const { count: done, packed: latencies } = this.#latencies;
    const errors = this.#errors;
    return {
      ms,
      done,
      errors,
      firstError: this.#firstError,
      tenths: this.#tenths.slice(0, Math.floor(ms / 100)),
      latencies,
      cores: coresSince(this.#cpu),
    };
  }
}

/** Commands of one session, each with a result that is looked at. */
export class Load {
  readonly #carry: Carry;
  readonly #commands: Source;
  readonly #tallied: Tallied;
  #free = 0;
  #isDue = false;
  #onTheWay = 0;
  /** Nothing more is sent; called when everything is answered. */
  #ended: (() => void) | undefined;

  constructor(carry: Carry, commands: Source, tallied: Tallied) {
    this.#carry = carry;
    this.#commands = commands;
    this.#tallied = tallied;
  }

  /** So many on their way at any time: whatever was answered in one turn is sent anew after it. */
  keep(inFlight: number): void {
    this.#free = inFlight;
    this.#refill();
  }

  /** So many that are due by now, at a time that may have passed. */
  send(count: number, dueMs: number): void {
    for (let left = count; left > 0; ) left -= this.#send(left, dueMs, false);
  }

  /** Sends nothing more, and resolves once everything is answered. */
  end(): Promise<void> {
    return new Promise((resolve) => {
      this.#ended = resolve;
      if (this.#onTheWay === 0) resolve();
    });
  }

  #refill(): void {
    this.#isDue = false;
    if (this.#ended !== undefined) return;
    while (this.#free > 0) {
      this.#free -= this.#send(this.#free, performance.now(), true);
    }
  }

  #send(countMax: number, fromMs: number, isKept: boolean): number {
    const { commands, from } = this.#commands.take(countMax);
    this.#onTheWay += commands.length;
    const isWatched = this.#tallied.commands !== undefined;
    const answered = (): void => {
      this.#onTheWay -= 1;
      if (this.#onTheWay === 0) this.#ended?.();
      if (!isKept) return;
      this.#free += 1;
      if (this.#isDue) return;
      this.#isDue = true;
      queueMicrotask(() => this.#refill());
    };
    const resultIn = (i: number, bytes: Uint8Array, start: number, end: number): void => {
      if (isWatched) this.#tallied.follow(this.#commands.followed(from + i), fromMs);
      if (this.#commands.isAnswer(from + i, bytes, start, end)) this.#tallied.done(fromMs);
      else this.#tallied.failed('a result of another command');
      answered();
    };
    const result = (i: number, bytes: Uint8Array): void => resultIn(i, bytes, 0, bytes.length);
    const error = (_: number, why: Error): void => {
      this.#tallied.failed(String(why));
      answered();
    };
    try {
      this.#carry(commands, { result, resultIn, error });
    } catch (why) {
      // More is due than the group gets done: that is what was to be measured.
      if (isKept) throw why;
      this.#onTheWay -= commands.length;
      this.#tallied.failed(String(why), commands.length);
    }
    return commands.length;
  }
}
