/**
 * Names the slot and the handler that hang a process or exhaust its memory. While a slow slot
 * executes, a worker thread keeps a marker file in the node's directory, which the next start
 * reports. The worker also reports a long slot on stderr, because the logger's thread is blocked.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import threads from 'node:worker_threads';
import type { Logger } from '@rsl/core';
import type { ReleaseCopies } from '@rsl/machine/internal';

const pollMs = 50;
const reportAfterMs = 5_000;
const pathBytesMax = 32_768;
/** The room for the names of all handlers. Any further handlers stay unnamed. */
const namesBytesMax = 65_536;

/** `SLOT` stands for the number of the slot. */
const advice =
  'If only some members fail in this slot, do not skip it, because the others have acknowledged ' +
  'its calls: restart the failing ones with as much memory as the others. Only if no member gets ' +
  'past it (see `rsl status`; one that is down may have), stop them all, killing only those that ' +
  'hang. Then start every member with skip: [SLOT] and, if you have it, the fixed code. The skip ' +
  'discards the calls in the slot and refuses their retries; see "A command crashes every ' +
  'replica" in docs/guide/operations.md';

/** Precedes `advice`. While a sound migration runs, no member gets past its slot either. */
const migrationAdvice =
  'A migration of a large state can take minutes, during which the group answers nothing, so let ' +
  'it finish unless it takes far longer than on a restored backup. ';
/** Matches the name under which a migration is reported as a handler. */
const migrationName = /^migration \d+$/;

/** The indexes of the shared integers. */
const cells = {
  /** Counts the starts and ends of slots, so it is odd while a slot executes. */
  steps: 0,
  isAsleep: 1,
  isMarked: 2,
  pathBytes: 3,
  /** Where the running handler's name starts. Each name ends with a 0, and the first is empty. */
  nameOffset: 4,
  isReplay: 5,
};

/** This is text, so that the worker needs no file, loader or export conditions. */
const workerCode = `
  const fs = require('node:fs');
  const { advice, flags, names, path, slot } = require('node:worker_threads').workerData;
  const never = new Int32Array(new SharedArrayBuffer(4));
  const readSteps = () => Atomics.load(flags, ${cells.steps});
  function sleepWhile(steps) {
    Atomics.store(flags, ${cells.isAsleep}, 1);
    while (readSteps() === steps) Atomics.wait(flags, ${cells.steps}, steps);
    Atomics.store(flags, ${cells.isAsleep}, 0);
  }
  function readName() {
    const start = Atomics.load(flags, ${cells.nameOffset});
    return Buffer.from(names.slice(start, names.indexOf(0, start))).toString();
  }
  function report(file, number, name) {
    const isMigration = ${migrationName}.test(name);
    fs.writeSync(2, new Date().toISOString() + ' rsl ' + (isMigration ? 'warning' : 'error') +
      ': slot ' + number + ' is still executing' + (name && ' (in ' + name + ')') +
      ' after ${reportAfterMs} ms' + (isMigration ? '. ${migrationAdvice}' : ', and may hang. ') +
      advice.replace('SLOT', number) + ' (event=stuck-slot, marker=' + file + ')\\n');
  }
  // A full disk or a closed stderr must not end the worker, which has nowhere to report that.
  function markWhile(steps, file, number) {
    const header = number + ' ' + number + (flags[${cells.isReplay}] ? ' replay' : '') + '\\n';
    let reportAtMs = performance.now() + ${reportAfterMs};
    Atomics.store(flags, ${cells.isAsleep}, 1);
    for (let marked, name = readName(); readSteps() === steps; name = readName()) {
      // Append a new name, because a crash during a rewrite would lose the slot's number.
      const text = (marked ? '' : header) + (name && name + '\\n');
      const options = { mode: 0o600, flag: marked ? 'a' : 'w' };
      try { if (!marked?.has(name)) fs.writeFileSync(file, text, options); } catch {}
      (marked ??= new Set()).add(name);
      if (performance.now() >= reportAtMs) {
        reportAtMs = Infinity;
        try { report(file, number, name); } catch {}
      }
      Atomics.wait(flags, ${cells.steps}, steps, ${pollMs});
    }
    Atomics.store(flags, ${cells.isAsleep}, 0);
  }
  for (;;) {
    const steps = readSteps();
    Atomics.wait(never, 0, 0, ${pollMs});
    const file = Buffer.from(path.slice(0, flags[${cells.pathBytes}]));
    const number = slot[0];
    if (readSteps() !== steps) continue;
    if ((steps & 1) === 0) {
      sleepWhile(steps);
      continue;
    }
    Atomics.store(flags, ${cells.isMarked}, 1);
    markWhile(steps, file, number);
    try { fs.unlinkSync(file); } catch {}
  }`;

/** One watchdog serves all nodes of a thread, because only one of their slots runs at a time. */
class SlotWatchdog {
  readonly #flags = new Int32Array(new SharedArrayBuffer(24));
  readonly #slot = new Float64Array(new SharedArrayBuffer(8));
  readonly #path = new Uint8Array(new SharedArrayBuffer(pathBytesMax));
  readonly #names = Buffer.from(new SharedArrayBuffer(namesBytesMax));
  readonly #nameOffsets = new Map<string, number>();
  #namesBytes = 1;
  /** The marker whose path is in `#path`. */
  #marker: Buffer | undefined;
  #steps = 0;

  constructor(logger: Logger) {
    const warn = (err: unknown): void =>
      logger.warn({ err }, 'cannot watch for slots that hang; the next start will not name them');
    const workerData = {
      advice,
      flags: this.#flags,
      names: this.#names,
      slot: this.#slot,
      path: this.#path,
    };
    try {
      const options = { eval: true, workerData, execArgv: [], env: {} };
      new threads.Worker(workerCode, options).on('error', warn).unref();
    } catch (error) {
      warn(error);
    }
  }

  onHandler(name: string): void {
    this.#flags[cells.nameOffset] = this.#nameOffsets.get(name) ?? this.#addName(name);
  }

  #addName(name: string): number {
    const offset = this.#namesBytes;
    if (offset + Buffer.byteLength(name) >= namesBytesMax) return 0;
    this.#namesBytes += this.#names.write(name, offset) + 1;
    this.#nameOffsets.set(name, offset);
    return offset;
  }

  /** `slot` is 0 when a slot has ended. */
  onExecuting(marker: Buffer, slot: number, isReplay: boolean): void {
    const flags = this.#flags;
    if (slot !== 0) {
      if (marker !== this.#marker) {
        this.#marker = marker;
        this.#path.set(marker);
        flags[cells.pathBytes] = marker.length;
      }
      this.#slot[0] = slot;
      flags[cells.nameOffset] = 0;
      flags[cells.isReplay] = Number(isReplay);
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
 * the functions through which the machine reports what it executes.
 */
export function watchSlots(
  dataDir: string,
  logger: Logger,
): Required<
  Pick<ReleaseCopies, 'hasFailedInReplay' | 'onExecuting' | 'onHandler' | 'unfinishedSlot'>
> {
  const marker = Buffer.from(resolve(dataDir, 'executing-slot')).subarray(0, pathBytesMax);
  const { handlers, hasFailedInReplay, slot } = readMarker(marker);
  if (slot > 0) {
    const place = handlers.length > 0 ? ` (in ${handlers.join(', ')})` : '';
    const waitAdvice = handlers.some((name) => migrationName.test(name)) ? migrationAdvice : '';
    logger.error(
      { event: 'unfinished-slot', slot, handlers },
      `the previous process ended while it was executing slot ${slot}${place}, which may hang or ` +
        `exhaust memory. ${waitAdvice}${advice.replace('SLOT', String(slot))}`,
    );
  }
  let hasOldMarker = slot > 0;
  const shared = (watchdog ??= new SlotWatchdog(logger));
  return {
    unfinishedSlot: slot,
    hasFailedInReplay,
    onExecuting(executing, isReplay = false) {
      // Keep the marker until now, so that a start that refuses a skip also does so when repeated.
      if (hasOldMarker && executing >= slot) {
        hasOldMarker = false;
        removeMarker(marker);
      }
      // A slot that has never finished may hang again in a replay.
      shared.onExecuting(marker, executing, executing === slot ? hasFailedInReplay : isReplay);
    },
    onHandler: (name) => shared.onHandler(name),
  };
}

/**
 * The slot is 0 unless the marker is intact. Its first line holds the slot twice, which reveals
 * damage, and `replay` if the slot may have finished before.
 * Each further line names a handler that the worker has seen running.
 */
function readMarker(marker: Buffer): {
  slot: number;
  hasFailedInReplay: boolean;
  handlers: string[];
} {
  try {
    const [first = '', ...handlers] = fs.readFileSync(marker, 'utf8').split('\n').slice(0, -1);
    const [, slot = 0, replay] = /^(\d+) \1( replay)?$/.exec(first) ?? [];
    return { slot: Number(slot), hasFailedInReplay: replay !== undefined, handlers };
  } catch {
    return { slot: 0, hasFailedInReplay: false, handlers: [] };
  }
}
