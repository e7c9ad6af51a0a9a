/**
 * Ends endless loops. In a copy, each loop iteration and function call in the application's own
 * files counts *steps*, and so does each read of the state. A step stands for a few nanoseconds.
 * The counts decide which commands execute, so all versions must agree on the numbers here.
 */
import { RunningClock } from '@rsl/scheduling';
import { currentPhase, isTopLevel, refuseIfInCall } from './determinism.ts';

export const stepCosts = {
  /** A property or a key of the state. */
  read: 30,
  /** An element of a collection that is iterated. */
  item: 15,
  /** A new `Date`, which stands for the work of the package that creates it. */
  date: 400,
} as const;

const stepsMin = 1e9;
/** The budget grows with the data that a call uses. This is enough to sort that data twice. */
const stepsPerItem = 8_000;
/** The steps between two checks of the budget. */
const sliceSteps = 4_000;

/** A query or a schema runs on one replica only, so it can also be ended if its steps are slow. */
const localMsMin = 4_000;
const localMsPerStep = 25e-6;
/** A slice that takes longer may have waited for a debugger, or in a paused process. */
const sliceMsMax = 1_000;

const meter = { leftInSlice: sliceSteps, used: 0, objects: 0, longestScan: 0 };
let callClock = new RunningClock(sliceMsMax);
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
  meter.leftInSlice -= count * stepCosts.item;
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
  // A new evaluation of the copy may follow a call that has spent its budget.
  if (isTopLevel()) {
    meter.leftInSlice = sliceSteps;
    return;
  }
  const used = meter.used + sliceSteps - meter.leftInSlice;
  const stepsMax = stepsMin + stepsPerItem * Math.max(meter.objects, meter.longestScan);
  if (used > stepsMax) abort(`took more than ${stepsMax} steps`);
  if (currentPhase() === 'local') checkTime(used);
  meter.used = used;
  meter.leftInSlice = sliceSteps;
}

function checkTime(used: number): void {
  if (meter.used === 0) callClock = new RunningClock(sliceMsMax);
  const elapsedMs = callClock.read(performance.now());
  if (elapsedMs > localMsMin + localMsPerStep * used)
    abort(`ran for more than ${Math.floor(elapsedMs / 1_000)} s`);
}

function abort(problem: string): void {
  owner?.onAborted();
  refuseIfInCall('steps', problem);
}
