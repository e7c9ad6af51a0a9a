/** Simulates nodes and remote clients that send multicalls: commands that hold many calls. */
import { test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

test('each call in a multicall has a true outcome while replicas crash and are cut off', () =>
  simulateUntil(
    { crash: 3, isolate: 2 },
    [
      ({ multicalls }) => multicalls.local > 0 && multicalls.remote > 0,
      ({ multicalls }) => multicalls.resent > 0,
      ({ multicalls }) => multicalls.thrownCalls > 0,
      ({ multicalls }) => multicalls.givenUpCalls > 0,
      ({ multicalls }) => multicalls.refusedCalls > 0,
    ],
    { multicalls: true, watches: false, faultPhaseMs: 10_000, durationMs: 60_000 },
  ));
