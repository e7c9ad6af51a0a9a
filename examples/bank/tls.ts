/** Reads the `tls` option from a directory that `rsl-server certs` has created. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TlsOptions } from '@rsl/node';

/** Without a directory there is no TLS, and a node then listens only on loopback addresses. */
export function readTls(directory: string | undefined, holder: string): TlsOptions | undefined {
  if (directory === undefined) return undefined;
  const read = (name: string): Buffer => readFileSync(join(directory, name));
  return { key: read(`${holder}.key`), cert: read(`${holder}.crt`), ca: read('ca.crt') };
}
