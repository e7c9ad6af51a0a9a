/**
 * TCP transport for traffic between replicas, and between clients and replicas.
 *
 * @module @rsl/transport-tcp
 */
export {
  type TcpTransport,
  type TcpClientListener,
  type TcpClientConnector,
  tcp,
  tcpListener,
  type TcpEndpoint,
  tcpEndpoint,
  tcpConnector,
} from './factories.ts';
export { isFromOtherAccount } from './accounts/other-account.ts';
export {
  bindOptionsOf,
  enableLookupProcess,
  formatAddress,
  type HostPort,
  isLoopback,
  parseAddress,
  withHostLookup,
} from './address.ts';
export type {
  TcpClientOptions,
  TcpConnectorOptions,
  TcpListenerOptions,
} from './client-options.ts';
export { descriptorBudget } from './descriptor-budget.ts';
export type { TcpEndpointOptions, TcpOptions } from './options.ts';
export type * from './tls/api.ts';
export {
  type AcceptedConnection,
  checkMemberTls,
  type DialTlsOptions,
  dialTls,
  type TlsAcceptor,
  type TlsAcceptorOptions,
  tlsAcceptor,
} from './tls/standalone.ts';
