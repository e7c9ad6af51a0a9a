/** Tests the records that pass between the application's thread and the engine's. */
import { expect, test } from 'vitest';
import { initialGroupSettings } from '../codec/group-settings.ts';
import { zeroBallot } from '../paxos/ballot.ts';
import { decodeProgress, encodeProgress } from './ring-records.ts';

const costs = [
  { key: 2 ** 32 - 1, callMs: 0.25, burstQuota: 16 },
  { key: 7, callMs: Infinity, burstQuota: 0 },
];

test.each([[undefined], [[]], [costs]])(
  'progress carries the costs of due work: %j',
  (dueCosts) => {
    const progress = {
      executedThrough: 3,
      timeMs: 4,
      highestBatchBallot: zeroBallot,
      wakeAtMs: 5,
      timerBackoffMs: 0,
      dueCosts,
      sessions: { batchDueInMs: undefined },
      settings: { ...initialGroupSettings, protocolVersion: 2 },
    };
    const bytes = new Uint8Array(Buffer.concat(encodeProgress(progress)));
    expect(decodeProgress(bytes, initialGroupSettings)).toEqual(progress);
  },
);
