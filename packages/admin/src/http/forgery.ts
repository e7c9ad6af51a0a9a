/** Detects forged requests, which a hostile web page sends through an operator's browser. */
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';

/**
 * Returns why a request must be refused with status 403, or undefined if it is allowed.
 * `adminHandler` already calls this function. Call it yourself to protect a proxy or your own
 * routes against the same attacks:
 *
 * - DNS rebinding: without TLS, the Host header must be an IP address, `localhost`, or in `hosts`.
 *   With TLS, the browser has already compared the name with the certificate.
 * - Cross-site requests: unless the method is GET or HEAD, `Sec-Fetch-Site` and `Origin` must not
 *   indicate another origin. Only browsers send these headers. Go's `CrossOriginProtection` uses
 *   the same approach.
 */
export function findRequestForgery(
  { headers, method, socket }: IncomingMessage,
  hosts: readonly string[] = [],
): string | undefined {
  const authority = String(headers[':authority'] ?? headers.host ?? 'localhost');
  const isEncrypted = 'encrypted' in socket && socket.encrypted === true;
  if (!isEncrypted && !isAllowedHost(hostNameOf(authority), hosts)) {
    return (
      `The host name in '${authority.slice(0, 255)}' is not allowed. Use an IP address, or add ` +
      'the name to the hosts option (rsl-server: --admin-host).'
    );
  }
  if (method === 'GET' || method === 'HEAD') return undefined;
  const { origin, 'sec-fetch-site': site } = headers;
  // Prefer `Sec-Fetch-Site`. Comparing `Origin` with `Host` fails if a proxy rewrites `Host`.
  const isSameOrigin =
    site === undefined
      ? origin === undefined || origin.replace(/^https?:\/\//, '') === authority.toLowerCase()
      : site === 'same-origin';
  if (isSameOrigin) return undefined;
  return 'Cross-site requests are not allowed. A proxy must not change the Host header.';
}

/** Removes the port, the brackets of an IPv6 address, and the final dot of an absolute name. */
const hostNameOf = (authority: string): string =>
  authority
    .toLowerCase()
    .replace(/\.?(:\d+)?$/, '')
    .replace(/^\[(.*)\]$/, '$1');

const isAllowedHost = (name: string, hosts: readonly string[]): boolean =>
  name === 'localhost' || isIP(name) !== 0 || hosts.some((host) => hostNameOf(host) === name);
