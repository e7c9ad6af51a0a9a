/** Address helpers, redeclared here so that the published types do not import @rsl/peering. */
import type { LookupFunction, Socket } from 'node:net';
import * as peering from '@rsl/peering';

/** A host name or IP address, and a port. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Parses `db1:7001`, `127.0.0.1:7001` or `[::1]:7001`. Returns undefined for anything else. */
export const parseAddress: (text: string) => HostPort | undefined = peering.parseAddress;
/** Formats an address as `host:port`, with brackets around an IPv6 host. */
export const formatAddress: (address: HostPort) => string = peering.formatAddress;
/** Whether `host` is a loopback IP address or `localhost`. Other names are not resolved. */
export const isLoopback: (host: string) => boolean = peering.isLoopback;
/**
 * Returns the `host` option of `server.listen` for `host`. Without that option, Node listens on
 * `::` for both IPv4 and IPv6, but falls back to `0.0.0.0` if the kernel has no IPv6.
 */
export const bindOptionsOf = (host: string): { readonly host?: string } =>
  host === '::' ? {} : { host };
/**
 * Calls `connect` and returns the socket that it creates. `connect` receives a DNS lookup function
 * to use as the socket's `lookup` option. Unlike Node's default lookup, it is canceled when the
 * socket closes. After `enableLookupProcess`, the lookup runs in a child process.
 */
export const withHostLookup: <S extends Socket>(connect: (lookup: LookupFunction) => S) => S =
  peering.withHostLookup;
/**
 * Makes the TCP and RDMA transports resolve host names in a child process named `rsl-dns`, so that
 * an unresponsive name server neither occupies Node's thread pool nor delays the process's exit.
 * Applies to this thread and to the threads that it starts later, so call it before opening a node.
 */
export const enableLookupProcess: () => void = peering.enableLookupProcess;
