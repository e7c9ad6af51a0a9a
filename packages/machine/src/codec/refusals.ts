/**
 * Defers the refusal of a call while a replica runs other code than its own. The group may already
 * have switched to code that accepts the call. So the replica proposes a *refusal* in its place: a
 * command whose result is the error. If a switch comes first, the call is checked again instead.
 */
import { type ArgumentIssue, InvalidArgumentError, isRslError, RslError } from '@rsl/core';
import type { ActiveRelease } from '../releases/active-release.ts';
import { packTokens } from '../values/tokens.ts';
import { tokensOf } from '../values/value-codec.ts';

/** Takes the place of the call's name. No handler may have it. */
export const refusalName = '';

/** An invalid argument if it has `issues`, and otherwise an unknown command. */
export interface Refusal {
  readonly message: string;
  readonly issues?: readonly ArgumentIssue[] | undefined;
}

export const isDeferred = (error: unknown, active: ActiveRelease): error is RslError =>
  active.isOutdated &&
  (error instanceof InvalidArgumentError || isRslError(error, 'RSL_VERSION_NOT_ACTIVE'));

export function encodeRefusal(error: RslError): Uint8Array {
  const issues = error instanceof InvalidArgumentError ? error.issues : undefined;
  const refusal: Refusal = { message: error.message, issues };
  return packTokens(tokensOf(refusalName, refusal, 'args'));
}

export function errorOfRefusal(refusal: unknown): RslError {
  const { issues, message } = (refusal ?? {}) as Partial<Refusal>;
  const text = typeof message === 'string' ? message : 'the call was refused';
  return Array.isArray(issues)
    ? new InvalidArgumentError(text, issues)
    : new RslError('RSL_VERSION_NOT_ACTIVE', text);
}
