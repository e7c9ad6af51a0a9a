/** Simulates overload and slow followers, and checks the outcomes of the calls that they delay. */
import { errorCodes } from '@rsl/core';
import type { ClientTurn, SimulationReport, Workload } from '@rsl/simulator';
import { expect, onTestFinished, test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

const command = new Uint8Array(1);

test('an overload makes many calls fail, although nothing else is wrong', async () => {
  // Without a fault, only the few calls that are aborted or have a tiny timeout fail.
  const goal = ({ notExecuted, unknown }: SimulationReport): boolean => notExecuted + unknown > 150;
  await simulateUntil({ overload: 3 }, [goal], { clients: 4, multicalls: false });
});

test('a slow follower answers its callers a second late', async () => {
  let longestMs = 0;
  const workload: Workload = async (turn) => {
    const startMs = turn.nowMs;
    await turn.propose(command);
    if (startMs > 2_000) longestMs = Math.max(longestMs, turn.nowMs - startMs);
  };
  await simulateUntil({ slowFollower: 3 }, [() => longestMs > 1_000], { clients: 4, workload });
});

test.for([
  ['propose', { workload: (turn: ClientTurn) => turn.propose(command).then(ignore, ignore) }],
  ['proposeMany', { workload: (turn: ClientTurn) => turn.proposeMany([command, command]) }],
  ['a session', { workload: (turn: ClientTurn) => turn.proposeInSession(command, 60_000) }],
] as const)('a run fails if %s falsely reports `not-executed`', async ([, options]) => {
  // Plant the bug: a command that was sent and then fails is said not to have executed.
  const description = errorCodes.RSL_OUTCOME_UNKNOWN;
  Object.assign(description, { outcome: 'not-executed' });
  onTestFinished(() => void Object.assign(description, { outcome: 'unknown' }));
  const run = simulateUntil({ restart: 3, slowFollower: 3 }, [() => false], options);
  await expect(run).rejects.toThrow('a not-executed outcome');
});

function ignore(): void {}
