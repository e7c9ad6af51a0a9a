/** The order of the roles that a client can have. */
import { PermissionDeniedError } from '../errors/errors.ts';
import type { Role } from './client-transport.ts';

/** Every role. Each one includes the rights of those before it. */
export const roles: readonly Role[] = ['read-only', 'read-write', 'admin'];

export const isRole = (value: unknown): value is Role => roles.includes(value as Role);

/** True if `role` has the rights of `required`. No role has the rights of an unknown one. */
export const hasRole = (role: Role, required: Role): boolean =>
  isRole(required) && roles.indexOf(role) >= roles.indexOf(required);

/** Throws RSL_PERMISSION_DENIED unless `role` suffices. `action` is such as "this query". */
export function checkRole(role: Role, required: Role, action: string): void {
  if (hasRole(role, required)) return;
  throw new PermissionDeniedError(
    `${action} needs the role ${required}, but the client has the role ${role}`,
  );
}
