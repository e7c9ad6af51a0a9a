/**
 * Remote clients: `connectClient` connects to a group, and `serveClients` accepts such connections.
 *
 * @module @rsl/client
 */
export type { Credentials } from './access/credentials.ts';
export { hashPassword } from './access/password-hash.ts';
export { createUsers, type User, type Users } from './access/users.ts';
export {
  type ClientOptions,
  defaultClientLimits,
  type QueryOptions,
} from './client-options.ts';
export { type Client, connectClient } from './client.ts';
export type { Administer, AdminRequest } from './gateway/admin-requests.ts';
export { machineCalls } from './machine-client.ts';
export { type ClientServer, serveClients, type ServeClientsOptions } from './serve-clients.ts';
