/** Rejects non-loopback listen addresses, because traffic is unencrypted and unauthenticated. */
import { InvalidOptionError } from '@rsl/core';
import { formatAddress, type HostPort, isLoopback } from '@rsl/transport-tcp';

export function requireLoopback(
  option: '--client' | '--session-listen' | '--listen',
  address: HostPort,
): void {
  if (isLoopback(address.host)) return;
  throw new InvalidOptionError(
    option,
    `${formatAddress(address)} can be reached from other machines, but traffic is neither ` +
      'encrypted nor authenticated. On a fully trusted network, pass --allow-plaintext; ' +
      'otherwise listen on loopback and use a tunnel (WireGuard or a TLS proxy)',
  );
}
