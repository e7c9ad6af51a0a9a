/**
 * Ends the endless loops of an *early release*, which commit 0fd7b2993 of RSL has stored. Such a
 * release counts *steps* in its loops and calls, and its slots have failed the calls that took too
 * many. A replay must fail the same calls, so none of these numbers may change. The counts have no
 * effect on a later release, which never calls `takeSteps`.
 */
import { currentPhase, isTopLevel, refuseIfInCall } from './determinism.ts';

export const stepCosts = { stateRead: 30, scannedItem: 15, newDate: 400 } as const;

const stepsMin = 1e9;
/** The budget grows with the data that a call uses. */
const stepsPerItem = 8_000;
/** The steps between two checks of the budget. */
const sliceSteps = 4_000;

const meter = { leftInSlice: sliceSteps, used: 0, objects: 0, longestScan: 0 };
let owner: { onAborted(): void } | undefined;

export function resetSteps(nextOwner: typeof owner): void {
  owner = nextOwner;
  meter.leftInSlice = sliceSteps;
  meter.used = meter.objects = meter.longestScan = 0;
}

/** Never throws, so that only the application's code is interrupted, at its next step. */
export function chargeSteps(count: number): void {
  meter.leftInSlice -= count;
}

/** Charges for `count` items of a collection, up to the one at `position`. */
export function chargeScan(position: number, count = 1): void {
  meter.leftInSlice -= count * stepCosts.scannedItem;
  if (position > meter.longestScan) meter.longestScan = position;
}

/** Counts an object of the state that the call reaches for the first time. */
export function countObject(): void {
  meter.objects += 1;
}

/** Runs `read` for free, so that a replica that prints the state counts what the others do. */
export function withoutSteps<T>(read: () => T): T {
  const before = { ...meter };
  try {
    return read();
  } finally {
    Object.assign(meter, before);
  }
}

/** Once the budget is spent, every further step throws, so no `catch` can keep a loop going. */
export function takeSteps(count: number): void {
  meter.leftInSlice -= count;
  if (meter.leftInSlice < 0) endSlice();
}

function endSlice(): void {
  // A query or a schema has a time limit instead.
  if (!isTopLevel() && currentPhase() !== 'local') {
    const used = meter.used + sliceSteps - meter.leftInSlice;
    const stepsMax = stepsMin + stepsPerItem * Math.max(meter.objects, meter.longestScan);
    if (used > stepsMax) {
      owner?.onAborted();
      refuseIfInCall('steps', `took more than ${stepsMax} steps`);
    }
    meter.used = used;
  }
  meter.leftInSlice = sliceSteps;
}
