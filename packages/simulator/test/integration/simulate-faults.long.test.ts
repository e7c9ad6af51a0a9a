/** Short simulations of wrong clocks, throwing commands, divergence, mixed versions and limits. */
import type { SlotContext, StateMachine } from '@rsl/core';
import type { SimulationReport } from '@rsl/simulator';
import { type InternalSimulationOptions, Simulation } from '@rsl/simulator/internal';
import { DigestMachine } from '@rsl/testing';
import { expect, test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

test('only a quorum of wrong clocks moves replicated time, and resetTime restores it', async () => {
  await simulateUntil({ wrongClock: 3 }, [
    ({ timeResets }) => timeResets > 0,
    ({ faults, timeResets }) => (faults['wrongClock'] ?? 0) >= 3 && timeResets === 0,
  ]);
});

test('commands that throw or cannot be decoded leave the group running', async () => {
  const goal = ({ faults }: SimulationReport): boolean => (faults['throwingCommand'] ?? 0) >= 8;
  await simulateUntil({ throwingCommand: 3 }, [goal], { clients: 4 });
});

test('nodes close the connections of clients that vanish', async () => {
  const goal = ({ faults }: SimulationReport): boolean => (faults['vanishedClient'] ?? 0) >= 2;
  await simulateUntil({ vanishedClient: 3 }, [goal], { durationMs: 12_000 });
});

test.for(['longRoundTrips', 'slowWrites', 'hungDisk', 'brokenLink'] as const)(
  'a member that the verdict calls stoppable can be stopped despite %s',
  async (kind) => {
    const goal = ({ operator }: SimulationReport): boolean => operator.checkedStops === 1;
    await simulateUntil({ [kind]: 3 }, [goal], { faultPhaseMs: 500 });
  },
);

test('a node whose disk hangs stops by itself', async () => {
  const goal = ({ operator }: SimulationReport): boolean => operator.exitsOnHungDisks === 1;
  await simulateUntil({ hungDisk: 3 }, [goal], { faultPhaseMs: 500 });
});

test('transfers keep leases and commands safe', async () => {
  const lease = { durationMs: 350, drift: 0.001 };
  await simulateUntil(
    {
      leadershipTransfer: 3,
      gracefulRestart: 2,
      exclusiveCommand: 3,
      delay: 2,
      duplicate: 2,
      loss: 1,
    },
    [({ transfers }) => transfers >= 2, ({ exclusiveCommands }) => exclusiveCommands >= 5],
    { clients: 4, clocks: { lease, initialRates: [1], changedRates: [1] } },
  );
});

test.each([
  ['a minority of the logs lose their tails, and the group recovers', false],
  ['any number of logs lose their tails, and the group stays safe', true],
])('%s', async (_, safetyOnly) => {
  let lostTails = 0;
  await simulateUntil(
    { lostTail: 3, crash: 2, isolate: 2 },
    [({ faults }) => (lostTails += faults['lostTail'] ?? 0) >= 4],
    { safetyOnly, clients: 2, faultPhaseMs: 8_000 },
  );
});

test('a replica with another result, error or value stops, and the others continue', async () => {
  await simulateUntil(
    { divergence: 1 },
    (['results', 'errors', 'values'] as const).map(
      (kind) => (report) => report.divergence[kind] === 1 && report.divergence.stopped === 1,
    ),
    { faultPhaseMs: 500 },
  );
});

test('replicas refuse reads if more of them diverge than a quorum tolerates', async () => {
  const options = { safetyOnly: true, faultPhaseMs: 500 };
  await simulateUntil({ divergence: 1 }, [({ divergence }) => divergence.refusing === 3], options);
});

test('the version stays while only some voters support a higher one', async () => {
  await simulateUntil({ versionChange: 3 }, [
    ({ faults, version }) => (faults['versionChange'] ?? 0) > 0 && version === 1,
  ]);
});

test('the version rises when all voters support it, and older replicas then stop', async () => {
  // Two upgrades of the whole group seldom fit into one round.
  await simulateUntil(
    { versionChange: 3 },
    [({ incompatibleStops, version }) => version > 2 && incompatibleStops > 0],
    { clients: 3, faultPhaseMs: 8_000, durationMs: 40_000 },
  );
}, 1_800_000);

test('replicas refuse code that changes old results, and start with the old code', async () => {
  const goal = ({ replayMismatches }: SimulationReport): boolean => replayMismatches >= 3;
  await simulateUntil({ carelessDeploy: 3 }, [goal], { clients: 4 });
});

test('a group keeps working while its replicas restart with other size limits', async () => {
  const hasChangedOften = ({ faults }: { faults: Record<string, number> }): boolean =>
    (faults['limitsChange'] ?? 0) > 1;
  const hasRefusedSessions = ({ operator }: SimulationReport): boolean =>
    (operator.sessionsRefused ?? 0) > 0;
  await simulateUntil({ limitsChange: 3 }, [hasChangedOften, hasRefusedSessions], { clients: 4 });
});

test('a custom state machine gets its version, its command versions and time resets', async () => {
  const seen = { versions: new Set<number>(), codes: new Set<unknown>(), timeResets: 0 };
  const stateMachine = (): StateMachine =>
    Object.assign(new DigestMachine(), {
      version: 2,
      commandVersion: (bytes: Uint8Array, start: number) => bytes[start],
      endSlot: ({ version }: SlotContext) => void seen.versions.add(version),
      timeReset: () => void (seen.timeResets += 1),
    });
  const hasSeenAll = (): boolean =>
    seen.timeResets >= 3 && seen.codes.has('RSL_VERSION_NOT_ACTIVE');
  await simulateUntil({ wrongClock: 3 }, [hasSeenAll], {
    stateMachine,
    workload: async (turn) => {
      const command = Uint8Array.of(turn.random.pick([2, 3]));
      await turn.propose(command).catch(({ code }: { code: unknown }) => seen.codes.add(code));
    },
  });
  expect(Math.max(...seen.versions)).toBe(2);
});

test.each([
  [{ faults: { crashes: 1 } }, /faults\.crashes.*unknown/],
  [{ faults: { crash: 4 } }, /faults\.crash.*got 4/],
  [{ faults: { divergence: 1 }, workload: async () => {} }, /default state machine and workload/],
  [{ faults: { limitsChange: 1 }, limits: { commandBytesMax: 100 } }, /size limits/],
])('rejects the options %j', (options, message) => {
  expect(() => new Simulation({ seed: 1, ...options } as InternalSimulationOptions)).toThrow(
    message,
  );
});
