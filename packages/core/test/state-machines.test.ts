/** Runs the state machine conformance suite, and checks that it detects faulty machines. */
import { type StateMachine, typed } from '@rsl/core';
import { stateMachineCases } from '@rsl/core/conformance';
import { DigestMachine } from '@rsl/core/testing';
import { describe, expect, test } from 'vitest';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('DigestMachine', () => {
  const commands = Array.from({ length: 40 }, (_, i) => bytesOf(`command ${i}`));
  for (const { name, run } of stateMachineCases) {
    test(name, () => run(() => ({ machine: new DigestMachine(), commands })));
  }
});

/** Stores each number for one second of replicated time, and returns the numbers that it holds. */
function createRecentNumbers(): ReturnType<typeof typed<number, number[], [number, number][]>> {
  let numbers: [untilMs: number, n: number][] = [];
  return typed<number, number[], [number, number][]>({
    execute(n, { timeMs }) {
      numbers = numbers.filter(([untilMs]) => untilMs > timeMs);
      numbers.push([timeMs + 1_000, n]);
      return numbers.map(([, value]) => value);
    },
    snapshot: () => numbers,
    restore: (state) => {
      numbers = state;
    },
  });
}

describe('a typed machine', () => {
  const commands = Array.from({ length: 40 }, (_, i) =>
    createRecentNumbers().codec.encodeCommand(i),
  );
  for (const { name, run } of stateMachineCases) {
    test(name, () => run(() => ({ machine: createRecentNumbers(), commands })));
  }
});

const faults: Record<string, (machine: StateMachine) => StateMachine> = {
  'a machine that uses randomness': (machine) => ({
    ...machine,
    execute: (batch, results) => {
      for (let i = 0; i < batch.count; i += 1) results.push(bytesOf(String(Math.random())));
    },
  }),
  'a machine that returns no results': (machine) => ({ ...machine, execute: () => {} }),
  'a machine whose load does nothing': (machine) => ({ ...machine, load: async () => {} }),
  'a machine whose timer stays overdue': (machine) => ({ ...machine, wakeAtMs: () => 1 }),
};

test.each(Object.entries(faults))('the suite rejects %s', async (_, addFault) => {
  const commands = Array.from({ length: 40 }, (__, i) =>
    createRecentNumbers().codec.encodeCommand(i),
  );
  const outcomes = await Promise.allSettled(
    stateMachineCases.map(({ run }) =>
      run(() => ({ machine: addFault(createRecentNumbers()), commands })),
    ),
  );
  expect(outcomes.some(({ status }) => status === 'rejected')).toBe(true);
});
