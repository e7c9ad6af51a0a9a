/** One server: a node of the group, and its HTTP API. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { adminHandler } from '@rsl/admin';
import { enableLookupProcess, startNode } from '@rsl/node';
import { createApi } from './api.ts';
import { createEffects } from './effects.ts';
import { settings } from './settings.ts';
import { theater } from './theater.ts';

// Listen before the node starts, so that a signal during the start also closes it in order.
const signalled = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
// A DNS lookup that hangs then cannot delay the connections to the other members.
enableLookupProcess();

const id = settings.NODE_ID;
const readCertificates = (folder: string) => ({
  ca: readFileSync(join(folder, 'ca.crt')),
  cert: readFileSync(join(folder, `member-${id}.crt`)),
  key: readFileSync(join(folder, `member-${id}.key`)),
});

// Never call `createGroup` here. A node with an empty folder cannot tell a first start from a lost
// disk, so it must wait for its group. An operator runs `rsl create-group` once.
const node = await startNode({
  machine: theater,
  effects: createEffects(settings.MAIL_URL, settings.MAIL_KEY),
  id,
  members: JSON.parse(settings.MEMBERS),
  listen: settings.LISTEN,
  dataDir: settings.DATA_DIR ?? `data/${id}`,
  tls: settings.CERTS_DIR === undefined ? undefined : readCertificates(settings.CERTS_DIR),
});

const app = createApi(node, settings.HOLD_MS);
const admin = adminHandler(node, { basePath: '/rsl' });
app.get('/rsl/*', ({ raw }, reply) => admin(raw, reply.hijack().raw));
const url = await app.listen({ host: settings.HTTP_HOST, port: settings.HTTP_PORT ?? 8_000 + id });
console.log(`node ${id} serves ${url}`);

// If the node fails, its error ends the process.
await signalled;
// Requests get 2 s to finish. Watches would go on.
await Promise.race([app.close(), setTimeout(2_000)]);
await node.close(); // A leader first hands over to another node.
process.exit(0);
