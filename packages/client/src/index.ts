/**
 * Remote clients: `connectClient` connects to a group, and `serveClients` accepts such connections.
 *
 * @module @rsl/client
 */
export type { Credentials } from './access/credentials.ts';
export { hashPassword } from './access/password-hash.ts';
export { type AuthenticateOptions, createUsers, type User, type Users } from './access/users.ts';
export {
  type ClientLimits,
  type ClientOptions,
  type ClientTimings,
  defaultClientLimits,
  defaultClientTimings,
  type QueryOptions,
} from './client-options.ts';
export { type Client, connectClient } from './client.ts';
export { machineCalls } from './machine-client.ts';
export { type ClientServer, serveClients, type ServeClientsOptions } from './serve-clients.ts';
export type {
  ClientConnection,
  ClientConnectionEvents,
  ClientConnector,
  ClientListener,
  ClientTransportLimits,
  Role,
} from '@rsl/core';
