/**
 * Names the slot that hung a process or exhausted its memory. A worker thread keeps a marker file
 * in the node's directory while a slow slot executes, and the next start reports a leftover marker.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import threads from 'node:worker_threads';
import type { Logger } from '@rsl/core';

const pollMs = 50;
const pathBytesMax = 32_768;

/** The indexes of the shared integers. */
const cells = {
  /** Counts the starts and ends of slots, so it is odd while a slot executes. */
  steps: 0,
  isAsleep: 1,
  isMarked: 2,
  pathBytes: 3,
};

/** This is text, so that the worker needs no file, loader or export conditions. */
const workerCode = `
  const fs = require('node:fs');
  const { flags, path, slot } = require('node:worker_threads').workerData;
  const never = new Int32Array(new SharedArrayBuffer(4));
  const readSteps = () => Atomics.load(flags, ${cells.steps});
  function sleepWhile(steps) {
    Atomics.store(flags, ${cells.isAsleep}, 1);
    while (readSteps() === steps) Atomics.wait(flags, ${cells.steps}, steps);
    Atomics.store(flags, ${cells.isAsleep}, 0);
  }
  for (;;) {
    const steps = readSteps();
    Atomics.wait(never, 0, 0, ${pollMs});
    const file = Buffer.from(path.slice(0, flags[${cells.pathBytes}]));
    const text = slot[0] + ' ' + slot[0] + '\\n';
    if (readSteps() !== steps) continue;
    if ((steps & 1) === 0) {
      sleepWhile(steps);
      continue;
    }
    Atomics.store(flags, ${cells.isMarked}, 1);
    try { fs.writeFileSync(file, text, { mode: 0o600 }); } catch {}
    sleepWhile(steps);
    try { fs.unlinkSync(file); } catch {}
  }`;

/** One watchdog serves all nodes of a thread, because only one of their slots runs at a time. */
class SlotWatchdog {
  readonly #flags = new Int32Array(new SharedArrayBuffer(16));
  readonly #slot = new Float64Array(new SharedArrayBuffer(8));
  readonly #path = new Uint8Array(new SharedArrayBuffer(pathBytesMax));
  /** The marker whose path is in `#path`. */
  #marker: Buffer | undefined;
  #steps = 0;

  constructor(logger: Logger) {
    const warn = (err: unknown): void =>
      logger.warn({ err }, 'cannot watch for slots that hang; the next start will not name them');
    const workerData = { flags: this.#flags, slot: this.#slot, path: this.#path };
    try {
      const options = { eval: true, workerData, execArgv: [], env: {} };
      new threads.Worker(workerCode, options).on('error', warn).unref();
    } catch (error) {
      warn(error);
    }
  }

  /** `slot` is 0 when a slot has ended. */
  onExecuting(marker: Buffer, slot: number): void {
    const flags = this.#flags;
    if (slot !== 0) {
      if (marker !== this.#marker) {
        this.#marker = marker;
        this.#path.set(marker);
        flags[cells.pathBytes] = marker.length;
      }
      this.#slot[0] = slot;
    }
    // A slot that has thrown may never report its end, so set the lowest bit explicitly.
    this.#steps = ((this.#steps | 1) + (slot === 0 ? 1 : 2)) | 0;
    Atomics.store(flags, cells.steps, this.#steps);
    if (Atomics.load(flags, cells.isAsleep) === 0) return;
    // The worker removes the marker too, but the process may exit before that.
    if (Atomics.exchange(flags, cells.isMarked, 0) === 1) removeMarker(marker);
    Atomics.notify(flags, cells.steps);
  }
}

let watchdog: SlotWatchdog | undefined;

function removeMarker(marker: Buffer): void {
  try {
    fs.unlinkSync(marker);
  } catch {
    // A marker that remains causes only a message at the next start.
  }
}

/**
 * Logs the slot that was executing when the node's previous process ended, if it was slow. Returns
 * the function to call with each slot before it executes, and with 0 afterwards.
 */
export function watchSlots(dataDir: string, logger: Logger): (slot: number) => void {
  const marker = Buffer.from(resolve(dataDir, 'executing-slot')).subarray(0, pathBytesMax);
  const slot = readMarker(marker);
  if (slot > 0) {
    logger.error(
      { event: 'unfinished-slot', slot },
      `the previous process ended while it was executing slot ${slot}, which may hang or exhaust ` +
        `memory; if this happens again, start every member with skip: [${slot}]`,
    );
    removeMarker(marker);
  }
  const shared = (watchdog ??= new SlotWatchdog(logger));
  return (executing) => shared.onExecuting(marker, executing);
}

/** Returns 0 unless the marker is intact. It holds its slot twice, which reveals damage. */
function readMarker(marker: Buffer): number {
  try {
    return Number(/^(\d+) \1\n$/.exec(fs.readFileSync(marker, 'utf8'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}
