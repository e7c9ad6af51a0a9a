/** Creates the certificates of a test cluster with `rsl-server certs`, as an operator would. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Credentials } from '@rsl/certificates';
import type { Host } from './hosts.ts';

const program = fileURLToPath(
  new URL('../../apps/server/dist/production/main.js', import.meta.url),
);

export class ClusterCertificates {
  /** The certificates of two clients, with the roles `admin` and `read-write`. */
  readonly admin: Credentials;
  readonly application: Credentials;
  readonly #directory: string;

  /** The member on `hosts[i]` has the ID `i + 1`. */
  constructor(parentDirectory: string, hosts: readonly Host[]) {
    this.#directory = join(parentDirectory, 'certs');
    // A certificate names no ports, so any will do.
    const members = hosts.map(({ address }, i) => `${i + 1}=${address}:${i + 1}`).join(',');
    const args = ['certs', '--dir', this.#directory, '--members', members];
    execFileSync(process.execPath, [program, ...args]);
    this.admin = this.#read('client-admin');
    this.application = this.#read('client-app');
  }

  serverArgs(id: number): string[] {
    const files = { cert: `member-${id}.crt`, key: `member-${id}.key`, ca: 'ca.crt' };
    return Object.entries(files).flatMap(([flag, file]) => [
      `--tls-${flag}`,
      join(this.#directory, file),
    ]);
  }

  #read(name: string): Credentials {
    const read = (file: string): string => readFileSync(join(this.#directory, file), 'utf8');
    return { cert: read(`${name}.crt`), key: read(`${name}.key`), ca: read('ca.crt') };
  }
}
