/** Runs the state machine conformance suite, and checks that it detects faulty machines. */
import type { StateMachine } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { DigestMachine, stateMachineCases } from '@rsl/testing';
import { describe, expect, test } from 'vitest';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('DigestMachine', () => {
  const commands = Array.from({ length: 40 }, (_, i) => bytesOf(`command ${i}`));
  for (const { name, run } of stateMachineCases) {
    test(name, () => run(() => ({ machine: new DigestMachine(), commands })));
  }
});

/** Stores each number for one second of replicated time, and returns the numbers that it holds. */
const recentNumbers = defineMachine({
  state: () => ({ numbers: [] as [untilMs: number, n: number][] }),
  commands: {
    add(state, n: number, { timeMs }) {
      state.numbers = state.numbers.filter(([untilMs]) => untilMs > timeMs);
      state.numbers.push([timeMs + 1_000, n]);
      return state.numbers.map(([, value]) => value);
    },
  },
});

const { codec } = recentNumbers.create();
const additions = Array.from({ length: 40 }, (_, args) =>
  codec.encodeCommand({ name: 'add', args }),
);

describe('a defined machine', () => {
  for (const { name, run } of stateMachineCases) {
    test(name, () => run(() => ({ machine: recentNumbers.create(), commands: additions })));
  }
});

const faults: Record<string, Partial<StateMachine>> = {
  'a machine that uses randomness': {
    execute: (batch, results) => {
      for (let i = 0; i < batch.count; i += 1) results.push(bytesOf(String(Math.random())));
    },
  },
  'a machine that returns no results': { execute: () => {} },
  'a machine whose load does nothing': { load: async () => {} },
  'a machine whose timer stays overdue': { wakeAtMs: () => 1 },
};

test.each(Object.entries(faults))('the suite rejects %s', async (_, fault) => {
  const outcomes = await Promise.allSettled(
    stateMachineCases.map(({ run }) =>
      run(() => ({ machine: Object.assign(recentNumbers.create(), fault), commands: additions })),
    ),
  );
  expect(outcomes.some(({ status }) => status === 'rejected')).toBe(true);
});
