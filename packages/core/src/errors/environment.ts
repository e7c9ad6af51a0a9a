/** Errors and advice for problems that are caused by how, or on what, the program runs. */
import { messageOf, RslError } from './errors.ts';

/** `forbidden` completes the sentence "Node's permission model forbids". */
export const permissionError = (forbidden: string, options?: ErrorOptions): RslError =>
  new RslError(
    'RSL_UNSUPPORTED_ENVIRONMENT',
    `Node's permission model forbids ${forbidden}; start this process without --permission or ` +
      '--experimental-permission, and confine it with a user account or a container instead',
    options,
  );

/** Explains `cause` if Node's permission model has thrown it. Otherwise returns undefined. */
export function explainAccessDenied(cause: unknown): RslError | undefined {
  const { code, permission, resource } = (cause ?? {}) as Record<string, unknown>;
  if (code !== 'ERR_ACCESS_DENIED') return undefined;
  const action = [permission, resource].filter(Boolean).join(' of ');
  return permissionError(`an operation (${action || messageOf(cause)})`, { cause });
}

/** `problem` says why a worker thread cannot load its module. */
export const bundleError = (problem: string): RslError =>
  new RslError(
    'RSL_UNSUPPORTED_ENVIRONMENT',
    `cannot start a worker thread, because ${problem}; if you use a bundler, mark the @rsl ` +
      'packages and any custom adapters as external (esbuild: --external:@rsl/*)',
  );
