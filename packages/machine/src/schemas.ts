/** Validates the argument of a command with its schema, before the command enters the log. */
import { type Context, createContext, Script } from 'node:vm';
import { InvalidOptionError, RslError } from '@rsl/core';
import { propertyPath } from './values/contents.ts';
import { checkArgument, type Handler } from './handler-table.ts';
import { discardIfPromise } from './synchronous.ts';

/** Checks `args`, and returns the argument to propose: `args` itself, or its schema's output. */
export function validateArgument(handler: Handler, args: unknown): unknown {
  checkArgument(handler, args);
  return handler.schema === undefined ? args : applySchema(handler, args);
}

const shownIssuesMax = 5;

/** Returns the schema's output. Throws RSL_INVALID_ARGUMENT. */
export function applySchema({ name, schema }: Handler, args: unknown): unknown {
  let result;
  try {
    result = schema?.['~standard'].validate(args) ?? { value: args };
  } catch (cause) {
    throw new RslError('RSL_INVALID_ARGUMENT', `the schema of ${name} threw ${String(cause)}`, {
      cause,
    });
  }
  if (discardIfPromise(result)) {
    // Even a synchronous zod schema returns a promise if a transform or a refinement throws.
    const reason =
      'is asynchronous, or one of its functions threw; a schema must be synchronous to keep ' +
      'commands in order, and must report invalid input without throwing';
    throw new InvalidOptionError(`schemas.${name}`, reason);
  }
  if (result.issues === undefined) return result.value;
  const issues = result.issues.slice(0, shownIssuesMax).map(({ message, path = [] }) => {
    const keys = path.map((step) => (typeof step === 'object' ? step.key : step));
    const steps = keys.map((key) =>
      typeof key === 'string' ? propertyPath(key) : `[${String(key)}]`,
    );
    return `args${steps.join('')}: ${message.slice(0, 200)}`;
  });
  throw new RslError('RSL_INVALID_ARGUMENT', `invalid argument for ${name}: ${issues.join('; ')}`);
}

/** An argument of up to this many tokens cannot have enough invalid parts to need a time limit. */
export const untimedSchemaTokensMax = 1_024;
/** Several times what zod needs for the largest valid argument. */
const schemaTimeoutMs = 100;
/** A pause of the process or of the garbage collector can use up one attempt. */
const schemaAttempts = 2;

let timed: { readonly script: Script; readonly context: Context } | undefined;

/**
 * Like `applySchema`, but interrupts a schema that takes too long. A schema reports every problem
 * that it finds, and Standard Schema has no way to stop at the first. For 300 KB of empty objects,
 * zod needs 500 MB to list the ten fields that each one lacks.
 */
export function applySchemaInTime(handler: Handler, args: unknown): unknown {
  const { context, script } = (timed ??= { script: new Script('run()'), context: createContext() });
  context['run'] = () => applySchema(handler, args);
  try {
    for (let attempt = 0; attempt < schemaAttempts; attempt += 1) {
      try {
        return script.runInContext(context, { timeout: schemaTimeoutMs, displayErrors: false });
      } catch (error) {
        if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      }
    }
  } finally {
    context['run'] = undefined;
  }
  throw new RslError(
    'RSL_INVALID_ARGUMENT',
    `the schema of ${handler.name} did not finish within ${schemaTimeoutMs} ms, so the argument ` +
      'is too large or has too many invalid parts; split the call',
  );
}
