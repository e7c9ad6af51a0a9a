/** The order of the roles that a client can have. */
import { RslError } from '../errors/errors.ts';
import type { Role } from '../ports/client-transport.ts';

/** Every role. Each one includes the rights of those before it. */
export const roles: readonly Role[] = ['read-only', 'read-write', 'admin'];

/** True if `role` has the rights of `required`. False if `required` is not a known role. */
export const hasRole = (role: Role, required: Role): boolean =>
  roles.includes(required) && roles.indexOf(role) >= roles.indexOf(required);

/**
 * Throws RSL_PERMISSION_DENIED unless `role` has the rights of `required`. `action` is the subject
 * of the error message, for example "this query".
 */
export function checkRole(role: Role, required: Role, action: string): void {
  if (!hasRole(role, required)) throw permissionDeniedError(role, required, action);
}

export const permissionDeniedError = (role: Role, required: Role, action: string): RslError =>
  new RslError(
    'RSL_PERMISSION_DENIED',
    `${action} needs the role ${required}, but the client has the role ${role}`,
  );
