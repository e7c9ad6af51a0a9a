/** Recognizes library errors by code, because `instanceof` fails if a package is loaded twice. */
import type { RslError } from '@rsl/core';

export function isRslError(error: unknown): error is RslError {
  const code: unknown = error instanceof Error && 'code' in error ? error.code : undefined;
  return typeof code === 'string' && code.startsWith('RSL_');
}
