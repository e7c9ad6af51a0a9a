/**
 * Checks the argument of a command, query or watch, whether its caller is local or remote. An
 * argument within the limits on size passes through its schema once, under the time limit.
 *
 * During a deploy, it also passes through the schema of the replica's own release. The call is
 * refused if that schema keeps a key which the schema of the group's release would drop.
 */
import { types } from 'node:util';
import { type ArgumentIssue, InvalidArgumentError, RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { checkArgument, type Handler } from '../definition/handler-table.ts';
import { discardIfPromise } from '../definition/synchronous.ts';
import { GuardError } from '../guards/guard-error.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import { argumentTokensMax, tooManyTokensProblem } from '../values/argument-limits.ts';
import { propertyPath } from '../values/contents.ts';
import { ArgumentSize } from './argument-size.ts';
import { copyArgument, keysMissingFrom } from './dropped-keys.ts';

/** Returns the argument for the handler: `args` itself, or its schema's output. */
export function validateArgument(handler: Handler, args: unknown, active: ActiveRelease): unknown {
  checkArgument(handler, args);
  if (handler.schema === undefined) return args;
  const size = new ArgumentSize(args);
  checkSize(handler, size, active.argumentBytesMax);
  const run = (one: Handler, input: unknown): unknown =>
    active.timeLimit.run(one.schemaLabel, () => applySchema(one, input));
  const own = active.isOutdated ? active.ownHandlers[handler.kind].find(handler.name) : undefined;
  if (own === undefined || !size.isComplete) return run(handler, args);
  // A schema may change its argument in place.
  const output = run(handler, copyArgument(args));
  const dropped = keysMissingFrom(output, args);
  if (dropped.size === 0) return output;
  const kept = keysMissingFrom(output, run(own, copyArgument(args)));
  for (const [key, path] of dropped) if (kept.has(key)) throw droppedKeyError(handler, path);
  return output;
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

const droppedKeyError = ({ name }: Handler, path: string): RslError =>
  new RslError(
    'RSL_VERSION_NOT_ACTIVE',
    `the schema of ${name} in the group's release would drop ${path}, which this member's ` +
      'release accepts. If the key is new, retry after the deploy',
  );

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
function applySchema({ name, schema, schemaLabel }: Handler, args: unknown): unknown {
  let issues: ArgumentIssue[] | undefined;
  try {
    const result = schema?.['~standard'].validate(args) ?? { value: args };
    if (!discardIfPromise(result)) {
      if (result.issues === undefined) return result.value;
      issues = boundedIssuesOf(result.issues);
    }
  } catch (cause) {
    throw schemaFailedError(schemaLabel, describeException(cause), { cause });
  }
  if (issues === undefined) {
    // Even a synchronous zod schema returns a promise if a transform or a refinement throws.
    const problem =
      'is asynchronous, or one of its functions threw; a schema must be synchronous to keep ' +
      'commands in order, and should report invalid input without throwing';
    throw schemaFailedError(schemaLabel, problem);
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
  const message = `${name} ${problem}`;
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
