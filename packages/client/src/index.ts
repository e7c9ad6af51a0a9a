/**
 * Calls a group from another process with `connect`, and re-exports the few names that such a
 * program needs from other packages. `connectClient` is the underlying client, and `serveClients`
 * accepts its connections.
 *
 * @module @rsl/client
 */
export {
  ApplicationError,
  InvalidArgumentError,
  isRslError,
  RslError,
  silentLogger,
} from '@rsl/core';
// The compiler names these in the declarations of a program that exports a client or its results.
export type { ReplicaStatus } from '@rsl/core';
export type { CommandCalls, Machine, QueryCalls, Watch, WatchCalls } from '@rsl/machine';
export { enableLookupProcess, type TlsOptions } from '@rsl/transport-tcp';
export { connect, type ConnectOptions, type RslClient } from './connect.ts';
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
