/** Tests the bank in simulated time, under crashes, partitions, message loss and disk faults. */
import { msgpack, typed } from '@rsl/core';
import { stateMachineCases } from '@rsl/core/conformance';
import { CheckFailedError, Simulation, type SimulationReport } from '@rsl/core/simulator';
import { describe, expect, test } from 'vitest';
import { accounts, createBank, total, type Transfer } from './bank.ts';

type Balances = [account: string, balance: number][];

const { codec } = createBank();
const encodeTransfer = (from: string, to: string, amount: number): Uint8Array =>
  codec.encodeCommand({ from, to, amount });

/** Simulates clients that make random transfers, and then checks the bank's invariants. */
async function simulate(seed: number, stateMachine = createBank): Promise<SimulationReport> {
  const simulation = new Simulation({
    seed,
    stateMachine,
    durationMs: 10_000,
    workload: async (turn) => {
      const [from, to] = [turn.random.pick(accounts), turn.random.pick(accounts)];
      await turn.propose(encodeTransfer(from, to, 1 + turn.random.nextInt(40)));
    },
  });
  const report = await simulation.run();
  // The simulator has checked that the replicas agree, so it is enough to inspect one of them.
  const saved = simulation.processes[0]?.stateMachine?.save(1) ?? [];
  const balances = msgpack.decode(Buffer.concat([...(saved as Iterable<Uint8Array>)])) as Balances;
  const amounts = balances.map(([, amount]) => amount);
  expect(amounts.reduce((sum, amount) => sum + amount, 0)).toBe(total);
  expect(Math.min(...amounts)).toBeGreaterThanOrEqual(0);
  return report;
}

test.each([1, 2, 3])('conserves money with seed %i', { timeout: 60_000 }, async (seed) => {
  const { acknowledged } = await simulate(seed);
  expect(acknowledged).toBeGreaterThan(10);
});

test('the same seed gives the same run', async () => {
  const [firstRun, secondRun] = [await simulate(7), await simulate(7)];
  expect(secondRun).toEqual(firstRun);
});

test('the simulator detects a nondeterministic state machine', async () => {
  let instances = 0;
  const createBrokenBank = (): ReturnType<typeof createBank> => {
    // Each instance writes a different number, as it would if it read a clock or a file.
    instances += 1;
    const instanceId = instances;
    let balances = new Map(accounts.map((name) => [name, 100]));
    return typed<Transfer, number, Balances>({
      execute({ from }) {
        balances.set(from, instanceId);
        return 0;
      },
      snapshot: () => [...balances],
      restore: (saved) => {
        balances = new Map(saved);
      },
    });
  };
  await expect(simulate(1, createBrokenBank)).rejects.toBeInstanceOf(CheckFailedError);
});

describe('state machine conformance', () => {
  // Some of these transfers fail for lack of funds, which covers the error path too.
  const commands = Array.from({ length: 30 }, (_, i) =>
    encodeTransfer(accounts[i % 3] ?? '', accounts[(i + 1) % 3] ?? '', 10 * (i % 13)),
  );
  for (const { name, run } of stateMachineCases) {
    test(name, () => run(() => ({ machine: createBank(), commands })));
  }
});
