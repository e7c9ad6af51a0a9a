/**
 * The StateMachine conformance suite. It checks properties of an application's state machine that a
 * replica relies on but cannot verify at run time.
 */
import assert from 'node:assert/strict';
import { ImageStream, TimerMonitor } from '@rsl/core/internal';
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import type { ConformanceCase } from './case.ts';

/** A state machine and the commands to test it with, which should cover most of its code. */
export interface StateMachineUnderTest {
  /** A new, empty state machine. The suite calls its `open` and `close`, if it has them. */
  readonly machine: StateMachine;
  /** At least 20 commands in a valid order. Every instance must get the same commands. */
  readonly commands: readonly Uint8Array[];
}

/** Creates a state machine under test. A case may call this several times. */
export type StateMachineFactory = () => StateMachineUnderTest;

const startMs = 1_700_000_000_000;
/** Ends the case for a machine whose timers never run out. */
const timerSlotsMax = 3_000;

class ResultCollector implements BatchResults {
  readonly results: Uint8Array[] = [];
  readonly #errorCodes: string[] = [];

  isWanted(): boolean {
    return true;
  }

  push(result: Uint8Array): void {
    // Copy the result, because its buffer may be reused. Prefix it with any recorded error codes,
    // so that comparing results also compares errors.
    this.results.push(Buffer.concat([Buffer.from(this.#errorCodes.splice(0).join()), result]));
  }

  recordError(code: string): void {
    this.#errorCodes.push(code);
  }
}

const versionOf = (machine: StateMachine): number => machine.version ?? 1;

function batchOf(
  machine: StateMachine,
  slot: number,
  timeMs: number,
  commands: readonly Uint8Array[],
): Batch {
  const ends: number[] = [];
  let length = 0;
  for (const command of commands) ends.push((length += command.length));
  const bytes = new Uint8Array(length);
  for (const [i, command] of commands.entries()) bytes.set(command, ends[i - 1] ?? 0);
  return {
    slot,
    timeMs,
    version: versionOf(machine),
    live: true,
    memoryBytesMax: machine.memoryBytesMax ?? 2 ** 30,
    requestSnapshot: () => {},
    count: commands.length,
    bytes,
    start: (i) => ends[i - 1] ?? 0,
    end: (i) => ends[i] as number,
    session: () => undefined,
  };
}

function executeSlot(machine: StateMachine, batch: Batch, results: BatchResults): void {
  machine.execute(batch, results);
  machine.endSlot?.(batch);
}

/** Executes `batchSize` commands per slot, with slots 1 ms apart. Returns all results. */
function executeAll(
  machine: StateMachine,
  commands: readonly Uint8Array[],
  batchSize: number,
  firstSlot = 1,
): Buffer[] {
  const results: Buffer[] = [];
  for (let first = 0, slot = firstSlot; first < commands.length; first += batchSize, slot += 1) {
    const collector = new ResultCollector();
    const batch = commands.slice(first, first + batchSize);
    executeSlot(machine, batchOf(machine, slot, startMs + slot, batch), collector);
    assert.equal(collector.results.length, batch.length, 'expected one result per command');
    results.push(...collector.results.map((bytes) => Buffer.from(bytes)));
  }
  return results;
}

async function saveState(machine: StateMachine): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of machine.save(versionOf(machine))) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

async function* splitIntoChunks(bytes: Uint8Array, size: number): AsyncIterable<Uint8Array> {
  for (let i = 0; i < bytes.length; i += size) yield new Uint8Array(bytes.subarray(i, i + size));
}

const commandsPerSlot = 5;
const tinyChunkBytes = 7;
const largeChunkBytes = 1 << 20;

const cases: readonly ConformanceCase<() => Promise<StateMachineUnderTest>>[] = [
  {
    name: 'the same batches produce the same results',
    async run(open) {
      const [a, b] = [await open(), await open()];
      assert.deepEqual(
        executeAll(a.machine, a.commands, commandsPerSlot),
        executeAll(b.machine, b.commands, commandsPerSlot),
      );
    },
  },
  {
    name: 'the same batches produce the same snapshot',
    async run(open) {
      const [a, b] = [await open(), await open()];
      executeAll(a.machine, a.commands, commandsPerSlot);
      executeAll(b.machine, b.commands, commandsPerSlot);
      assert.deepEqual(await saveState(a.machine), await saveState(b.machine));
    },
  },
  {
    name: 'execute pushes exactly batch.count results, even for an empty batch',
    async run(open) {
      const { machine, commands } = await open();
      executeAll(machine, commands, 1);
      const collector = new ResultCollector();
      const muchLaterMs = startMs * 2;
      machine.execute(batchOf(machine, commands.length + 1, muchLaterMs, []), collector);
      assert.equal(collector.results.length, 0);
    },
  },
  {
    name: 'load replaces the entire state with the saved state',
    async run(open) {
      const [a, b, fresh] = [await open(), await open(), await open()];
      const half = Math.floor(a.commands.length / 2);
      executeAll(a.machine, a.commands.slice(0, half), commandsPerSlot);
      executeAll(b.machine, b.commands, commandsPerSlot);
      const state = await saveState(a.machine);
      // Load the state into a machine that already has data (`b`) and into an empty one (`fresh`).
      await b.machine.load(splitIntoChunks(state, tinyChunkBytes), versionOf(a.machine));
      await fresh.machine.load(splitIntoChunks(state, largeChunkBytes), versionOf(a.machine));
      const rest = a.commands.slice(half);
      const laterSlot = half + 1;
      const expected = executeAll(a.machine, rest, commandsPerSlot, laterSlot);
      assert.deepEqual(executeAll(b.machine, rest, commandsPerSlot, laterSlot), expected);
      assert.deepEqual(executeAll(fresh.machine, rest, commandsPerSlot, laterSlot), expected);
      assert.deepEqual(await saveState(fresh.machine), await saveState(a.machine));
    },
  },
  {
    name: 'save returns a frozen view that later commands do not change',
    async run(open) {
      const [a, b] = [await open(), await open()];
      const half = Math.floor(a.commands.length / 2);
      executeAll(a.machine, a.commands.slice(0, half), commandsPerSlot);
      executeAll(b.machine, b.commands.slice(0, half), commandsPerSlot);
      // Read the saved state as a replica does. `ImageStream` takes the first chunk immediately,
      // and the rest when it is iterated.
      const noHeader = new Uint8Array(0);
      const view = new ImageStream(noHeader, a.machine.save(versionOf(a.machine)));
      const laterSlot = half + 1;
      executeAll(a.machine, a.commands.slice(half), commandsPerSlot, laterSlot);
      // A replica may start a second save meanwhile, to compare its state with other members.
      const secondSave = await saveState(a.machine);
      const chunks: Buffer[] = [];
      for await (const chunk of view) chunks.push(Buffer.from(chunk));
      assert.deepEqual(Buffer.concat(chunks), await saveState(b.machine));
      assert.deepEqual(secondSave, await saveState(a.machine));
    },
  },
  {
    name: 'timers that stay due report progress',
    async run(open) {
      const { machine, commands } = await open();
      executeAll(machine, commands, commandsPerSlot);
      const timers = new TimerMonitor(machine);
      let timeMs = startMs + commands.length;
      // Act as the leader, which proposes empty batches for as long as a timer is set.
      for (let slot = commands.length + 1; slot <= commands.length + timerSlotsMax; slot += 1) {
        const { wakeAtMs } = timers;
        if (wakeAtMs === undefined) return;
        timeMs = Math.max(wakeAtMs, timeMs + 1);
        const { reportProgress } = timers;
        const batch = { ...batchOf(machine, slot, timeMs, []), reportProgress };
        executeSlot(machine, batch, new ResultCollector());
        timers.onExecuted(batch);
        if (timers.isStuck) assert.fail(timers.describeProblem());
      }
    },
  },
];

/** The cases that every `StateMachine` must pass. */
export const stateMachineCases: readonly ConformanceCase<StateMachineFactory>[] = cases.map(
  (one) => ({
    name: one.name,
    async run(create) {
      const machines: StateMachine[] = [];
      try {
        await one.run(async () => {
          const underTest = create();
          machines.push(underTest.machine);
          await underTest.machine.open?.();
          return underTest;
        });
      } finally {
        await Promise.all(machines.map(async (machine) => machine.close?.()));
      }
    },
  }),
);
