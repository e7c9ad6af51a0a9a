/** A clock for tests that skips ahead whenever nothing is left to do, so that no test waits. */
import type { Clock } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { EventQueue } from './event-queue.ts';

const wallStartMs = 1_700_000_000_000;
/**
 * Each `defer` callback advances the clock by this much. Otherwise an endless chain of callbacks
 * would stop time, and no timer would fire.
 */
const callbackMs = 0.01;

/**
 * Simulated time for ordinary async tests. Give one instance to every replica and client of a test.
 * Callbacks from `defer` run on the real event loop. When none is pending, the clock jumps to its
 * next timer, so waiting for a timeout takes no real time, and a slow machine causes no timeouts.
 *
 * The clock cannot see real I/O and would run ahead of it. Use it only with the in-memory stores
 * and transports.
 */
export class SimulatedClock implements Clock {
  #timers = new EventQueue();
  readonly #conditionChecks = new Set<() => void>();
  #nowMs = 0;
  #pendingCallbacks = 0;
  #wasBusyThisPass = false;
  #isStepScheduled = false;

  nowMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return wallStartMs + Math.floor(this.#nowMs);
  }

  everyMs(periodMs: number, tick: () => void): () => void {
    let isActive = true;
    const fire = (): void => {
      if (!isActive) return;
      this.schedule(periodMs, fire);
      tick();
    };
    this.schedule(periodMs, fire);
    return () => {
      isActive = false;
    };
  }

  defer(run: () => void): void {
    this.#pendingCallbacks += 1;
    realTimers.setImmediate(() => {
      this.#pendingCallbacks -= 1;
      this.#nowMs += callbackMs;
      this.#wasBusyThisPass = true;
      run();
    });
  }

  /** Calls `run` once, after `delayMs` of simulated time. */
  schedule(delayMs: number, run: () => void): void {
    this.#timers.push(this.#nowMs + delayMs, run);
    if (this.#isStepScheduled) return;
    this.#isStepScheduled = true;
    realTimers.setImmediate(this.#step);
  }

  /** Moves time forward without running anything, as if the caller had blocked the event loop. */
  block(forMs: number): void {
    this.#nowMs += forMs;
  }

  /**
   * Resolves once `condition` returns true, checking after every pass of the event loop. Rejects if
   * `condition` throws, or after `timeoutMs` of simulated time. The timeout error includes `label`.
   */
  until(label: string, condition: () => boolean, timeoutMs = 20_000): Promise<void> {
    const deadlineMs = this.#nowMs + timeoutMs;
    return new Promise((resolve, reject) => {
      const check = (): void => {
        try {
          if (condition()) resolve();
          else if (this.#nowMs < deadlineMs) return;
          else throw new Error(`waited ${timeoutMs} ms of simulated time for: ${label}`);
        } catch (error) {
          reject(error);
        }
        this.#conditionChecks.delete(check);
        this.#wasBusyThisPass = true;
      };
      this.#conditionChecks.add(check);
      check();
      // Add an empty timer, so that the clock keeps running until the deadline.
      if (this.#conditionChecks.has(check)) this.schedule(timeoutMs, () => {});
    });
  }

  /** Drops every timer. A replica that was never closed would otherwise keep the CPU busy. */
  cancelTimers(): void {
    this.#timers = new EventQueue();
  }

  /** Runs at most one timer per event loop pass, so that promises settle in between, as in Node. */
  readonly #step = (): void => {
    for (const check of this.#conditionChecks) check();
    const isIdle = this.#pendingCallbacks === 0 && !this.#wasBusyThisPass;
    this.#wasBusyThisPass = false;
    this.#isStepScheduled = this.#timers.size > 0;
    if (!this.#isStepScheduled) return;
    realTimers.setImmediate(this.#step);
    if (isIdle) this.#nowMs = Math.max(this.#nowMs, this.#timers.firstAtMs);
    if (this.#timers.firstAtMs <= this.#nowMs) this.#timers.pop()();
  };
}
