/**
 * Decides what a machine's code gets from clocks, random sources and the environment, which differ
 * between replicas. A handler gets its slot's time and random numbers, and is refused all other
 * sources. *Set-up code*, which is top-level code and `state()`, gets fixed values. Queries and
 * schemas run on one replica only, and get the real values.
 */
import { GuardError, type Mistake, NondeterminismError } from './guard-error.ts';

export type Source = 'time' | 'uptime' | 'random' | 'environment';

/** The function that a machine's code has called in place of a real source. */
export type Guard = (...args: never[]) => unknown;

export interface SetUp {
  /** Identifies the code in errors. */
  readonly name: string;
  /** True for top-level code, which may assign to its variables. */
  readonly isTopLevel?: boolean;
  /** The fixed time, and the seed of the random numbers. */
  readonly timeMs: number;
  /** Is called before the code gets a fixed value, with the error that would refuse it. */
  onRead(source: Source, refusal: GuardError, guard: Guard): void;
}

/** The name of the handler that is running. */
let handler: string | undefined;
/** The name of the query or the schema that is running in a copy. */
let localCall: string | undefined;
const seed = { slot: 0, timeMs: 0, stream: 0 };
let random: (() => number) | undefined;
let externalRandom: (() => number) | undefined;
/** Fails the call even if the application, or a package, has caught it. */
let refusal: GuardError | undefined;
/** Takes precedence over `handler`, because a handler can load a file. */
let setUp: (SetUp & { readonly random: () => number }) | undefined;
let realUses = 0;

/** `stream` selects the handler's random numbers, and must be unique within the slot. */
export function enterHandler(
  name: string,
  slot: { readonly slot: number; readonly timeMs: number },
  stream: number,
): void {
  handler = name;
  seed.slot = slot.slot;
  seed.timeMs = slot.timeMs;
  seed.stream = stream;
  random = externalRandom = undefined;
}

export function leaveHandler(): void {
  handler = refusal = undefined;
}

export function enterLocalCall(name: string): void {
  localCall = name;
}

export function leaveLocalCall(): void {
  localCall = refusal = setUp = undefined;
}

/** Returns the first error that a guard has thrown in the running call. */
export const callRefusal = (): GuardError | undefined => refusal;

export function runSetUp<T>(options: SetUp, run: () => T): T {
  const outer = setUp;
  setUp = { ...options, random: createRandom(0, 0, options.timeMs) };
  try {
    return run();
  } finally {
    setUp = outer;
  }
}

function noteRealUse(): void {
  realUses += 1;
}

/** Changes whenever code uses a real clock or random source. */
export const countRealUses = (): number => realUses;

/** Says what kind of code is running. `local` code runs on this replica only. */
export function currentPhase(): 'set-up' | 'handler' | 'local' {
  if (setUp !== undefined) return 'set-up';
  return handler === undefined ? 'local' : 'handler';
}

/** Returns the running handler's next random number in [0, 1). */
export function nextRandom(): number {
  if (handler !== undefined)
    return (random ??= createRandom(seed.slot, seed.stream, seed.timeMs))();
  const problem = "a context's random() was called after its handler had returned";
  throw new NondeterminismError('random', problem, 'call it in the handler');
}

/** Returns the time in milliseconds, or undefined if the caller may use the real clock. */
export function readTime(what: string, guard: Guard): number | undefined {
  if (setUp === undefined && handler !== undefined) return seed.timeMs;
  noteRead(what, 'time', guard);
  return setUp?.timeMs;
}

/** Returns a replacement for `Math.random`, which gives local code the numbers of `original`. */
export function guardRandom(original: () => number): () => number {
  const guard = (): number => {
    if (setUp === undefined && handler !== undefined) return nextRandom();
    noteRead('Math.random()', 'random', guard);
    return setUp?.random() ?? original();
  };
  return guard;
}

/**
 * Returns a random number for code outside a copy, or undefined unless a handler is running. That
 * code has a sequence of its own, because a logger may draw numbers on only some replicas.
 */
export function readExternalRandom(): number | undefined {
  if (currentPhase() === 'handler')
    return (externalRandom ??= createRandom(seed.slot, seed.stream, ~seed.timeMs))();
  noteRealUse();
  return undefined;
}

/** Reports a read for which set-up code gets a fixed value, and local code the real one. */
export function noteRead(what: string, source: Source, guard: Guard): void {
  if (setUp === undefined) noteRealUse();
  else setUp.onRead(source, errorOf(what, source), guard);
}

export const isTopLevel = (): boolean => setUp?.isTopLevel === true;

/** Like a read of the environment, this is allowed to a package, but not to the application. */
export function noteTopLevelIo(error: GuardError, guard: Guard): void {
  setUp?.onRead('environment', error, guard);
}

/** Throws unless the running code may use the real source. */
export function checkUse(what: string, source: Source): void {
  if (currentPhase() !== 'local') refuse(() => errorOf(what, source));
  if (source !== 'environment') noteRealUse();
}

/** Fails the running call. Does nothing in top-level code, or in a callback that it has left. */
export function refuseIfInCall(mistake: Mistake, problem: string): void {
  const name = setUp?.name ?? handler ?? localCall;
  if (name !== undefined && !isTopLevel())
    refuse(() => new GuardError(mistake, `${name} ${problem}`));
}

/** Enough to find the application's line below the frames of a package. */
const refusalFramesMax = 64;

/** Throws the call's first refusal, which it creates if there is none yet. */
export function refuse(create: () => GuardError): never {
  const { stackTraceLimit } = Error;
  Reflect.set(Error, 'stackTraceLimit', refusalFramesMax);
  try {
    if (setUp !== undefined || (handler ?? localCall) === undefined) throw create();
    throw (refusal ??= create());
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}

function errorOf(what: string, source: Source): NondeterminismError {
  const verb = what.endsWith('()') ? 'called' : 'read';
  const problem = `${setUp?.name ?? handler} ${verb} ${what}, which differs between replicas`;
  return new NondeterminismError(source, problem, setUp && 'set that value in a command instead');
}

/**
 * Returns an sfc32 generator (C. Doty-Humphrey, PractRand). Its output becomes part of the
 * replicated state, so the algorithm must never change.
 */
function createRandom(slot: number, stream: number, timeMs: number): () => number {
  let a = slot | 0;
  let b = stream | 0;
  let c = timeMs | 0;
  let counter = (slot / 2 ** 32) | 0;
  const next = (): number => {
    const output = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + output) | 0;
    return output;
  };
  // Discard the first outputs, which are correlated because adjacent commands have similar seeds.
  for (let i = 0; i < 15; i += 1) next();
  // Combine 27 and 26 random bits into a 53-bit fraction in [0, 1).
  return () => ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;
}
