/** Validates the argument of a command with its schema, before the command enters the log. */
import { type Context, createContext, Script } from 'node:vm';
import { type ArgumentIssue, InvalidArgumentError, RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { tags } from '../values/tokens.ts';
import { plainBuilder } from '../values/value-reader.ts';
import { propertyPath } from '../values/contents.ts';
import { readValue } from '../values/value-codec.ts';
import { checkArgument, type Handler } from '../definition/handler-table.ts';
import { discardIfPromise } from '../definition/synchronous.ts';
import { runningCodeKind, withPatchedGlobals } from '../guards/global-patches.ts';

/** Checks `args`, and returns the argument to propose: `args` itself, or its schema's output. */
export function validateArgument(handler: Handler, args: unknown): unknown {
  checkArgument(handler, args);
  return handler.schema === undefined ? args : applySchema(handler, args);
}

/** These limits keep an error small, because a few bytes from a client can cause it. */
const issuesMax = 50;
const issuesLengthMax = 4_000;
const messageLengthMax = 200;
const pathStepsMax = 16;
const keyLengthMax = 64;
/** How many issues the error's message repeats. */
const shownIssuesMax = 5;

interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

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
    throw schemaFailedError(name, `threw: ${messageOf(cause).slice(0, messageLengthMax)}`, {
      cause,
    });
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
      const key = typeof step === 'object' && step !== null ? step.key : step;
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

/**
 * Like `applySchema`, for an untrusted argument that was decoded from the call `tokens`. Throws
 * RSL_COMMAND_TOO_LARGE if the schema would be too expensive. A schema reports every problem that
 * it finds, and Standard Schema has no way to stop at the first. For 300 KB of empty objects, zod
 * needs 500 MB to list the ten fields that each one lacks.
 */
export function applySchemaWithinLimits(
  handler: Handler,
  args: unknown,
  tokens: readonly unknown[],
): unknown {
  const apply = tokens.length > untimedTokensMax ? applySchemaInTime : applySchema;
  let binaryBytes = 0;
  for (const token of tokens) if (token instanceof Uint8Array) binaryBytes += token.length;
  if (binaryBytes > listedElementsMax) {
    let listedElements = 0;
    const wrap = (tag: number, object: object): object =>
      tag === tags.binary ? standInFor(object, (count) => (listedElements += count)) : object;
    try {
      apply(handler, readValue(tokens, 1, /* isArgument */ true, { ...plainBuilder, wrap }));
    } catch {
      // The schema may have recognized a stand-in. Its verdict on the real argument follows.
    }
    if (listedElements > listedElementsMax)
      throw tooExpensiveError(handler, 'would check each byte of binary data as a property');
  }
  return apply(handler, args);
}

/** The schema of an argument with up to this many tokens runs without a time limit. */
const untimedTokensMax = 1_024;
/** Several times what zod needs for the largest valid array of records. */
const schemaTimeoutMs = 80;
/** A pause of the process or of the garbage collector can use up one attempt. */
const schemaAttempts = 2;
/** How many elements of binary values a schema may list, as it does if it expects an object. */
const listedElementsMax = 8_192;

let timed: { readonly script: Script; readonly context: Context } | undefined;

function applySchemaInTime(handler: Handler, args: unknown): unknown {
  const { context, script } = (timed ??= { script: new Script('run()'), context: createContext() });
  context['run'] = () => applySchema(handler, args);
  try {
    for (let attempt = 0; attempt < schemaAttempts; attempt += 1) {
      try {
        // A timeout skips the schema's `finally` blocks, so restore the globals from out here.
        return withPatchedGlobals(runningCodeKind(), () =>
          script.runInContext(context, { timeout: schemaTimeoutMs, displayErrors: false }),
        );
      } catch (error) {
        if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      }
    }
  } finally {
    context['run'] = undefined;
  }
  throw tooExpensiveError(handler, `did not finish within ${schemaTimeoutMs} ms`);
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
    `the schema of ${name} ${problem}; check the argument's type, or split the call`,
  );
