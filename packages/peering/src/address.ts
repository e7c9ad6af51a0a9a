/** Parses and formats `host:port` addresses. */
import { isIP, isIPv6 } from 'node:net';

/** A host name or IP address, and a port. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Parses `db1:7001`, `127.0.0.1:7001` or `[::1]:7001`. Returns undefined for anything else. */
export function parseAddress(text: string): HostPort | undefined {
  const match = /^(?:\[([^\]]+)\]|([^:[\]\s/]+)):(\d{1,5})$/.exec(text);
  if (match === null) return undefined;
  const [, bracketed, plain, digits] = match;
  const port = Number(digits);
  if (port > 65_535) return undefined;
  if (bracketed !== undefined) return isIPv6(bracketed) ? { host: bracketed, port } : undefined;
  return plain === undefined ? undefined : { host: plain, port };
}

/** The inverse of `parseAddress`. */
export function formatAddress({ host, port }: HostPort): string {
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

/** True for a loopback IP address or `localhost`. Any other host name could resolve anywhere. */
export function isLoopback(host: string): boolean {
  if (isIP(host) === 0) return host.toLowerCase() === 'localhost';
  const ip = host.toLowerCase().replace(/^::ffff:/, '');
  return ip === '::1' || (isIP(ip) === 4 && ip.startsWith('127.'));
}
