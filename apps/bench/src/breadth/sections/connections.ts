/** Short connections to a group of three nodes, and the cost of TLS. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import tls from 'node:tls';
import { connect, type ConnectOptions, hashPassword, type RslClient } from '@rsl/node';
import { rslCommandPath } from '../../rsl-command.ts';
import { loopback, ping, serveEcho } from '../echo-server.ts';
import { makeRow } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { findMembers, patient, startGroup, thenClose } from '../nodes.ts';
import { startProgram } from '../programs.ts';
import type { Section } from '../section.ts';
import { type Meter, repeat } from '../timing.ts';

type Client = RslClient<typeof table>;

export async function run(section: Section): Promise<void> {
  const [secureMembers, openMembers] = [await findMembers(3), await findMembers(3)];
  const credentialsOf = await createCertificates(section, secureMembers);
  const auth = { username: 'app', password: randomUUID() };
  const users = `app read-write ${await hashPassword(auth.password)}\n`;
  const optionsOf = (id: number) => ({ tls: credentialsOf(`member-${id}`), users });
  await startGroup(section, table, secureMembers, optionsOf);
  await startGroup(section, table, openMembers);
  const app = credentialsOf('client-app');
  const secure = { addresses: Object.values(secureMembers), tls: app };
  const open = { addresses: Object.values(openMembers) };

  const tcpPort = await serveEcho(net.createServer());
  const tlsServer = tls.createServer({ ...credentialsOf('member-1'), requestCert: true });
  const tlsPort = await serveEcho(tlsServer);
  const tcpEcho = pingAndClose(() => net.connect(tcpPort, loopback));
  const tlsEcho = pingAndClose(() => tls.connect(tlsPort, loopback, app));
  for (const [title, options, floor] of [
    ['3 nodes (floor: TCP echo)', open, tcpEcho],
    ['with TLS (floor: TLS echo)', secure, tlsEcho],
    ['with a repeated login (floor: TLS echo)', { ...secure, tls: { ca: app.ca }, auth }, tlsEcho],
  ] as const)
    await section.measure(`connect, query, close, ${title}`, {
      rsl: queryAndClose(options),
      floor,
      expected: 0,
    });

  const [withTls, without] = [connect<typeof table>(secure), connect<typeof table>(open)];
  const row = { ...makeRow(1), name: 'x'.repeat(100_000) };
  for (const [name, width, call] of [
    ['small commands', 256, ({ commands }: Client) => commands.add(1, patient)],
    ['commands of 100 kB', 4, ({ commands }: Client) => commands.put(row, patient)],
  ] as const)
    await section.measure(`${name} over TLS, 3 nodes (floor: without TLS)`, {
      rsl: repeat(() => call(withTls), { width, rounds: 12 }),
      floor: repeat(() => call(without), { width, rounds: 8 }),
    });
}

async function createCertificates(section: Section, members: Record<number, string>) {
  const directory = section.newPath();
  const list = Object.entries(members).map((member) => member.join('='));
  const args = ['certs', `--members=${list.join()}`, `--dir=${directory}`];
  await startProgram(section, [rslCommandPath(), ...args]).exited;
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
  return (name: string) => ({
    ca: read('ca.crt'),
    key: read(`${name}.key`),
    cert: read(`${name}.crt`),
  });
}

const queryAndClose = (options: ConnectOptions<typeof table>): Meter =>
  repeat(() => {
    const client = connect<typeof table>(options);
    return thenClose(client, client.queries.size(undefined, patient));
  });

const pingAndClose = (connectSocket: () => net.Socket): Meter =>
  repeat(async () => {
    const socket = connectSocket();
    await ping(socket);
    await once(socket.end(), 'close');
  });
