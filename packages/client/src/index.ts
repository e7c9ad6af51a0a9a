/**
 * Remote clients: `connectClient` connects to a group, and `serveClients` accepts such connections.
 *
 * @module @rsl/client
 */
export type { Credentials } from './protocol/credentials.ts';
export { hashPassword } from './gateway/access/password-hash.ts';
export { createUsers, type User, type Users } from './gateway/access/users.ts';
export {
  type ClientOptions,
  defaultClientLimits,
  type QueryOptions,
} from './client/client-options.ts';
export { type Client, connectClient } from './client/client.ts';
export type { Administer, AdminRequest } from './gateway/admin-requests.ts';
export { machineCalls } from './client/machine-client.ts';
export {
  type ClientServer,
  serveClients,
  type ServeClientsOptions,
} from './gateway/serve-clients.ts';
