/** The order of the roles that a client can have. */
import type { Role } from '../../ports/client-transport.ts';

/** Every role. Each one includes the rights of those before it. */
export const roles: readonly Role[] = ['read-only', 'read-write', 'admin'];

export const isRole = (value: unknown): value is Role => roles.includes(value as Role);

/** True if `role` has the rights of `required`. No role has the rights of an unknown one. */
export const hasRole = (role: Role, required: Role): boolean =>
  isRole(required) && roles.indexOf(role) >= roles.indexOf(required);
