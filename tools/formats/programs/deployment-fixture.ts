/** Writes what an operator keeps: certificates, a users file, and two configuration files. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { unusedAddress, user } from '../node-fixtures.ts';

const program = fileURLToPath(new URL('../../../packages/cli/src/main.ts', import.meta.url));

/** Runs `rsl` in a process of its own, and returns its output. */
export async function runRsl(...args: string[]): Promise<string> {
  const words = [...process.execArgv, program, ...args];
  return (await promisify(execFile)(process.execPath, words)).stdout;
}

const serverSettings = (address: string): string => `id: 1
group: shop
members: 1=${address}
data: data
client: 127.0.0.1:0
timeout-ms: 60000
users-file: users
tls-ca: certs/ca.crt
tls-cert: certs/member-1.crt
tls-key: certs/member-1.key
`;

const commandSettings = (address: string): string => `address: [${address}]
group: shop
tls-ca: certs/ca.crt
tls-cert: certs/client-admin.crt
tls-key: certs/client-admin.key
commands:
  members add:
    timeout: 600
`;

/** Also writes `data`, by starting a server and creating its group with those files. */
export async function writeDeploymentFixture(folder: string, passwordFile: string): Promise<void> {
  const address = await unusedAddress();
  const path = (name: string): string => join(folder, name);
  const lifetime = ['--dir', path('certs'), '--days', '3650'];
  await runRsl('certs', 'init', '--members', `1=${address}`, '--group', 'shop', ...lifetime);
  fs.writeFileSync(passwordFile, user.password);
  const files = ['--users-file', path('users'), '--password-file', passwordFile];
  await runRsl('users', 'add', user.username, '--role', 'admin', ...files);
  fs.writeFileSync(path('server.yaml'), serverSettings(address));
  fs.writeFileSync(path('rsl.yaml'), commandSettings(address));
  const server = new ServerProcess('start', '--config', path('server.yaml'));
  try {
    await server.address();
    await runRsl('create-group', '--config', path('rsl.yaml'));
  } finally {
    server.signal('SIGTERM');
    await server.exitCode;
  }
}
