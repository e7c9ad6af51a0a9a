/**
 * Checks the argument of a command, query or watch, whether its caller is local or remote: first
 * the size, and then the schema within a time limit. During a deploy, it also refuses an argument
 * from which the group's release would strip a key that the replica's own release accepts.
 */
import { types } from 'node:util';
import { getHeapStatistics } from 'node:v8';
import { type Context, createContext, Script } from 'node:vm';
import { type ArgumentIssue, InvalidArgumentError, RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { tags } from '../values/tokens.ts';
import { plainBuilder } from '../values/value-reader.ts';
import { propertyPath } from '../values/contents.ts';
import { argumentTokensMax, tooManyTokensProblem } from '../values/argument-limits.ts';
import { readValue, tokensOf } from '../values/value-codec.ts';
import { checkArgument, type Handler } from '../definition/handler-table.ts';
import { discardIfPromise } from '../definition/synchronous.ts';
import { GuardError } from '../guards/guard-error.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import { runInterruptibly } from '../releases/copy-definition.ts';
import { ArgumentSample } from './argument-sample.ts';
import { ArgumentSize } from './argument-size.ts';
import { copyArgument, SchemaResult } from './stripped-keys.ts';

/**
 * A time limit starts a thread, which costs far more than a typical call. So a schema runs without
 * one if its argument is within both of these sizes.
 */
const untimedItemsMax = 1_024;
const untimedTextCostMax = 1_024 ** 2;

/** A schema is refused once each of its attempts has used the CPU time that it is allowed. */
interface TimeLimit {
  /** The time of the first attempt. */
  readonly cpuMs: number;
  /** The time of a second attempt. Collecting the garbage of a large state can use up the first. */
  readonly retryCpuMs?: number;
  /** `shortLimit` applies instead if a sample of the argument is full of problems. */
  readonly hasManyItems?: boolean;
}

const cpuMsMin = 80;
/** The second attempt is short, because a regular expression that backtracks uses up both. */
const fewItemsLimit: TimeLimit = { cpuMs: 500, retryCpuMs: cpuMsMin };

/**
 * This limit also bounds memory, so it is shorter if little heap is free. A schema reports every
 * problem that it finds: for 300 KB of empty objects, zod needs 500 MB to list the ten fields that
 * each one lacks.
 */
function manyItemsLimit(): TimeLimit {
  const affordableMs = Math.floor(getHeapStatistics().total_available_size / heapBytesPerMs);
  const cpuMs = Math.min(Math.max(cpuMsMin, affordableMs), fewItemsLimit.cpuMs);
  return { cpuMs, retryCpuMs: cpuMs, hasManyItems: true };
}

const heapBytesPerMs = 4_000_000;
const shortLimit: TimeLimit = { cpuMs: cpuMsMin };
const sampleLimit: TimeLimit = { cpuMs: cpuMsMin, retryCpuMs: cpuMsMin };
/** Ends the attempts of a schema that waits, and so uses no CPU time. */
const timeoutMsMax = 4_000;
const singleRunLimit: TimeLimit = { cpuMs: timeoutMsMax };
/** How many elements of binary values a schema may list, as it does if it expects an object. */
const listedElementsMax = 8_192;
/** How often a schema is tried without some keys of its argument, to see whether it uses them. */
const triesMax = { untimed: 32, timed: 8, timedForLog: 1 };

/**
 * Returns the argument for the handler: `args` itself, or its schema's output. `isSuspect` means
 * that the schema may have hung another replica, and so is timed however small the argument is.
 * `tokens` is the call that `args` was decoded from. Decoding it again is the cheapest copy.
 */
export function validateArgument(
  handler: Handler,
  args: unknown,
  active: ActiveRelease,
  isSuspect = false,
  tokens?: readonly unknown[],
): unknown {
  checkArgument(handler, args);
  if (handler.schema === undefined) return args;
  const size = new ArgumentSize(args);
  checkSize(handler, size, active.argumentBytesMax);
  const limit = timeLimitFor(size) ?? (isSuspect ? fewItemsLimit : undefined);
  const inspectsKeys =
    active.isOutdated ||
    (active.copies.onStrippedKey !== undefined && handler.sampler.tryPick(size.shape));
  const { watchdog } = active.copies;
  const isWatched = watchdog?.tryBeginCall(handler.name);
  try {
    return inspectsKeys && size.isComplete && typeof args === 'object'
      ? runSchemaAndInspectKeys(handler, args, active, size, limit, tokens)
      : runSchema(handler, args, size, limit, tokens);
  } finally {
    if (isWatched) watchdog?.endCall();
  }
}

function runSchemaAndInspectKeys(
  handler: Handler,
  args: unknown,
  active: ActiveRelease,
  size: ArgumentSize,
  limit: TimeLimit | undefined,
  tokens: readonly unknown[] | undefined,
): unknown {
  const { kind, name, sampler } = handler;
  const isSampled = !active.isOutdated || sampler.tryPick(size.shape);
  const validate = (input: unknown): unknown => {
    if (isSampled) sampler.chargePasses(Math.ceil(size.items / untimedItemsMax));
    return runSchema(handler, input, size, limit, input === args ? tokens : undefined);
  };
  // A schema may delete keys in place. Under a time limit, it already gets a copy.
  const original = limit === undefined ? copyArgument(args) : args;
  const output = validate(args);
  const result = new SchemaResult(validate, original, output);
  const own = active.isOutdated ? active.ownHandlers[kind].find(name) : undefined;
  if (own !== undefined) {
    const tries = limit === undefined ? triesMax.untimed : triesMax.timed;
    const path = result.findStrippedButUsedBy((input) => runSchema(own, input, size, limit), tries);
    if (path !== undefined) throw strippedKeyError(name, path);
  }
  if (!isSampled) return output;
  sampler.onInspected(size.shape);
  try {
    const tries = limit === undefined ? triesMax.untimed : triesMax.timedForLog;
    for (const path of result.findStripped(tries)) active.copies.onStrippedKey?.(name, path);
  } catch {
    // A further run of the schema has timed out. It served only the log, so the call goes on.
  }
  return output;
}

const strippedKeyError = (name: string, path: string): RslError =>
  new RslError(
    'RSL_VERSION_NOT_ACTIVE',
    `the schema of ${name} in the group's release would drop ${path}, which this member's ` +
      'release accepts. If the key is new, retry after the deploy',
  );

function runSchema(
  handler: Handler,
  args: unknown,
  size: ArgumentSize,
  limit?: TimeLimit,
  tokens?: readonly unknown[],
): unknown {
  if (size.binaryBytes > listedElementsMax) checkBinaryIsNotListed(handler, args, limit);
  if (limit === undefined) return applySchema(handler, args);
  return applySchemaInTime(handler, args, limit, tokens ?? tryTokensOf(args));
}

/** Returns undefined for a local caller's value that only its schema turns into plain data. */
function tryTokensOf(args: unknown): unknown[] | undefined {
  try {
    return tokensOf('unused header', args, 'args');
  } catch {
    return undefined;
  }
}

function checkSize({ name }: Handler, { bytes, items }: ArgumentSize, bytesMax: number): void {
  if (items > argumentTokensMax)
    throw new RslError('RSL_UNSUPPORTED_VALUE', `args${tooManyTokensProblem}`);
  if (bytes <= bytesMax) return;
  throw new RslError(
    'RSL_COMMAND_TOO_LARGE',
    `the argument of ${name} has at least ${bytes} bytes, which is larger than commandBytesMax, ` +
      `${bytesMax} bytes; split the call`,
  );
}

function timeLimitFor({ isComplete, items, textCost }: ArgumentSize): TimeLimit | undefined {
  if (items > untimedItemsMax || !isComplete) return manyItemsLimit();
  return textCost > untimedTextCostMax ? fewItemsLimit : undefined;
}

/** Runs the schemas of many calls under one time limit, and returns whether they all finish. */
export function tryAllSchemas(calls: readonly (readonly [Handler, unknown])[]): boolean {
  const applyAll = (): void => {
    for (const [handler, args] of calls) {
      try {
        applySchema(handler, args);
      } catch {
        // `validateArgument` reports the error.
      }
    }
  };
  const [first] = calls.find(([{ schema }]) => schema !== undefined) ?? [];
  return first === undefined || runInTime(first, () => applyAll, shortLimit) !== undefined;
}

/** These limits keep an error small, because a few bytes from a client can cause it. */
const issuesMax = 50;
const issuesLengthMax = 4_000;
const messageLengthMax = 200;
const pathStepsMax = 16;
const keyLengthMax = 64;
/** How many issues the error's message repeats. */
const shownIssuesMax = 5;

type PathStep = PropertyKey | { readonly key: PropertyKey };

interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly PathStep[] | undefined;
}

const keyOf = (step: PathStep): PropertyKey =>
  typeof step === 'object' && step !== null ? step.key : step;

/** Returns the schema's output. Throws RSL_INVALID_ARGUMENT. */
function applySchema({ name, schema }: Handler, args: unknown): unknown {
  let issues: ArgumentIssue[] | undefined;
  try {
    const result = schema?.['~standard'].validate(args) ?? { value: args };
    if (!discardIfPromise(result)) {
      if (result.issues === undefined) return result.value;
      issues = boundedIssuesOf(result.issues);
    }
  } catch (cause) {
    throw schemaFailedError(name, describeException(cause), { cause });
  }
  if (issues === undefined) {
    // Even a synchronous zod schema returns a promise if a transform or a refinement throws.
    const problem =
      'is asynchronous, or one of its functions threw; a schema must be synchronous to keep ' +
      'commands in order, and should report invalid input without throwing';
    throw schemaFailedError(name, problem);
  }
  const shown = issues.slice(0, shownIssuesMax).map(({ message, path }) => {
    const steps = path.map((key) => (typeof key === 'string' ? propertyPath(key) : `[${key}]`));
    return `args${steps.join('')}: ${message}`;
  });
  throw new InvalidArgumentError(`invalid argument for ${name}: ${shown.join('; ')}`, issues);
}

function describeException(cause: unknown): string {
  if (!(types.isNativeError(cause) && cause instanceof GuardError))
    return `threw: ${messageOf(cause).slice(0, messageLengthMax)}`;
  // zod tries again asynchronously if a transform or a refinement throws.
  const isAsync = cause.mistake === 'async';
  return `${isAsync ? 'is asynchronous, or one of its functions ' : ''}threw: ${cause.message}`;
}

function schemaFailedError(name: string, problem: string, options?: ErrorOptions): RslError {
  const message = `the schema of ${name} ${problem}`;
  return new InvalidArgumentError(message, [{ message, path: [] }], options);
}

/** Copies the first issues, in a form that JSON can represent. */
function boundedIssuesOf(found: readonly SchemaIssue[]): ArgumentIssue[] {
  const issues: ArgumentIssue[] = [];
  let length = 0;
  for (const { message, path = [] } of found.slice(0, issuesMax)) {
    const keys = Array.from(path.slice(0, pathStepsMax), (step) => {
      const key = keyOf(step);
      // Adding 0 turns -0 into 0.
      if (typeof key === 'number' && Number.isFinite(key)) return key + 0;
      return String(key).slice(0, keyLengthMax);
    });
    const issue = { message: String(message).slice(0, messageLengthMax), path: keys };
    length += JSON.stringify(issue).length;
    if (length > issuesLengthMax && issues.length > 0) break;
    issues.push(issue);
  }
  return issues;
}

function checkBinaryIsNotListed(handler: Handler, args: unknown, limit?: TimeLimit): void {
  let listedElements = 0;
  const wrap = (tag: number, object: object): object =>
    tag === tags.binary ? standInFor(object, (count) => (listedElements += count)) : object;
  try {
    const tokens = tokensOf(handler.name, args, 'args');
    const prepare = () => {
      // A second attempt counts from zero, but must not reverse a refusal by the first.
      if (listedElements <= listedElementsMax) listedElements = 0;
      const standIn = readValue(tokens, 1, /* isArgument */ true, { ...plainBuilder, wrap });
      return () => applySchema(handler, standIn);
    };
    if (limit === undefined) prepare()();
    else runInTime(handler, prepare, limit);
  } catch {
    // The schema may have recognized a stand-in. Its verdict on the real argument follows.
  }
  if (listedElements > listedElementsMax)
    throw tooExpensiveError(handler, 'would check each byte of binary data as a property');
}

/** The handlers whose schemas have run out of time since the node last did anything else. */
const timedOut = new Set<Handler>();
/** The usual limits of a burst would add up to minutes, on each node that it is sent to. */
const restOfBurstLimit: TimeLimit = { cpuMs: 10 };

function applySchemaInTime(
  handler: Handler,
  args: unknown,
  usualLimit: TimeLimit,
  tokens: readonly unknown[] | undefined,
): unknown {
  let limit = timedOut.has(handler) ? restOfBurstLimit : usualLimit;
  const isCopyable = tokens !== undefined;
  const prepare = () => {
    // A schema may change its argument in place, so each attempt needs its own copy.
    const value = isCopyable ? readValue(tokens, 1, /* isArgument */ true) : args;
    return () => applySchema(handler, value);
  };
  if (isCopyable && limit.hasManyItems && hasMoreProblemsThanItems(handler, args))
    limit = shortLimit;
  const result = runInTime(handler, prepare, isCopyable ? limit : singleRunLimit);
  if (result !== undefined) return result.value;
  timedOut.add(handler);
  void Promise.resolve().then(() => timedOut.clear());
  const task = limit === shortLimit ? ' listing its problems' : '';
  throw tooExpensiveError(handler, `did not finish${task} within ${limit.cpuMs} ms`);
}

/**
 * Runs the schema on a sample. If it reports that many problems, listing them for all rows could
 * cause an election. The sample of a valid argument can have problems too, such as references to
 * rows that it lacks, but rarely more than one for each item or element of a typed array.
 */
function hasMoreProblemsThanItems(handler: Handler, args: unknown): boolean {
  let unused: ArgumentSample | undefined = new ArgumentSample(args);
  if (unused.rows.size === 0) return false;
  const { binaryBytes, items } = new ArgumentSize(unused.rows);
  const countProblems = (sample: ArgumentSample): number => {
    try {
      const result = handler.schema?.['~standard'].validate(sample.value);
      const issues = result === undefined || discardIfPromise(result) ? [] : (result.issues ?? []);
      return issues.filter(({ path = [] }) => sample.isInRow(path.map(keyOf))).length;
    } catch {
      // The schema may rely on a row that the sample lacks.
      return 0;
    }
  };
  const prepare = () => {
    const sample = unused ?? new ArgumentSample(args);
    unused = undefined;
    return () => countProblems(sample);
  };
  return (runInTime(handler, prepare, sampleLimit)?.value ?? 0) > items + binaryBytes;
}

let timed: { readonly script: Script; readonly context: Context } | undefined;

/** `prepare` returns the function of one attempt. Returns undefined if those exceed `limit`. */
function runInTime<T>(
  { schema }: Handler,
  prepare: () => () => T,
  limit: TimeLimit,
): { value: T } | undefined {
  const { context, script } = (timed ??= { script: new Script('run()'), context: createContext() });
  let result: { value: T } | undefined;
  const attemptsMs = [limit.cpuMs, limit.retryCpuMs];
  let cpuMs = attemptsMs.shift();
  let slowdown = 1;
  try {
    while (cpuMs !== undefined && cpuMs * slowdown <= timeoutMsMax) {
      const timeout = cpuMs * slowdown;
      const run = prepare();
      context['run'] = () => {
        result = { value: run() };
      };
      let usageBefore: NodeJS.CpuUsage | undefined;
      try {
        runInterruptibly(schema, () => {
          usageBefore = process.cpuUsage();
          script.runInContext(context, { timeout, displayErrors: false });
        });
      } catch (error) {
        if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      }
      if (result !== undefined) break;
      // The timeout also runs while the process is paused or waits for a processor. If it has lost
      // more than a quarter of its time in that way, the attempt does not count.
      const { system, user } = process.cpuUsage(usageBefore);
      if ((system + user) / 1_000 >= 0.75 * cpuMs) cpuMs = attemptsMs.shift();
      else slowdown *= 2;
    }
  } finally {
    context['run'] = undefined;
  }
  return result;
}

/**
 * Returns a proxy for a binary value that counts its elements instead of listing them. A time
 * limit would not help, because V8 cannot be interrupted while it lists a million keys.
 */
function standInFor(binary: object, onListed: (count: number) => void): object {
  // With `binary` as its target, the proxy would list the elements to check the trap's result.
  return new Proxy(Object.create(Object.getPrototypeOf(binary) as object) as object, {
    get(_, key) {
      const value: unknown = Reflect.get(binary, key);
      return typeof value === 'function' && key !== 'constructor' ? value.bind(binary) : value;
    },
    ownKeys: () => {
      onListed((binary as Partial<Uint8Array>).length ?? 0);
      return [];
    },
  });
}

const tooExpensiveError = ({ name }: Handler, problem: string): RslError =>
  new RslError(
    'RSL_COMMAND_TOO_LARGE',
    `the schema of ${name} ${problem}; check the argument's type, split the call, or look for ` +
      'a regular expression that backtracks',
  );
