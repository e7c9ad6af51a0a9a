/**
 * Runs one member of the application. It takes the arguments of `rsl-server start` or `rsl-server
 * restore`, so that the test can launch both programs alike. It serves `operations` at `--client`.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { json } from 'node:stream/consumers';
import { inspect, parseArgs } from 'node:util';
import { serialize } from 'node:v8';
import { adminHandler } from '@rsl/admin';
import { type MemberAddresses, restoreBackup, startNode } from '@rsl/node';
import { hangTimeoutMs } from '../../cluster/deadline.ts';

const text = { type: 'string', default: '' } as const;
const { positionals, values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    id: text,
    members: text,
    data: text,
    listen: text,
    client: text,
    admin: text,
    'retain-slots': text,
    'tls-cert': text,
    'tls-key': text,
    'tls-ca': text,
    // This one is ignored.
    'group-version-max': text,
  },
});
if (positionals[0] === 'restore') {
  await restoreBackup({ backup: positionals[1] ?? '', dataDir: flags.data });
  process.exit(0);
}

/** Parses `1=ADDRESS,…`. */
const parseMembers = (list: string): MemberAddresses =>
  Object.fromEntries(list.split(',').map((member) => member.split('=')));

const logAt = (level: number) => (fields: object, msg: string) => {
  const replacer = (_: string, value: unknown): unknown =>
    value instanceof Error ? inspect(value) : value;
  console.log(JSON.stringify({ level, ...fields, msg }, replacer));
};

const { journal } = await (process.env['MIXED_MACHINE_VERSION'] === '2'
  ? import('./journal-2.ts')
  : import('./journal-1.ts'));
const ownEntry = `${flags.id}=${flags.listen}`;
const node = await startNode({
  machine: journal,
  id: Number(flags.id),
  members: parseMembers(`${flags.members},${ownEntry}`),
  dataDir: flags.data,
  tls: {
    cert: readFileSync(flags['tls-cert']),
    key: readFileSync(flags['tls-key']),
    ca: readFileSync(flags['tls-ca']),
  },
  effects: {
    async confirm(receipt, { attempt, commands, signal }) {
      if (attempt === 1 && receipt.round % 5 === 0) throw new Error('a planned failure');
      await commands.confirm(receipt, { signal });
    },
  },
  snapshots: { retainSlots: Number(flags['retain-slots']) },
  // A member that cannot use its data must not get away with starting afresh.
  renewsLostStores: false,
  logger: { debug() {}, info: logAt(30), warn: logAt(40), error: logAt(50) },
});
logAt(30)({ event: 'open', executedThrough: node.status().executedThrough }, 'log opened');
process.on('SIGTERM', () => void node.close().then(() => process.exit(0)));
node.on('stopped', ({ error }) => {
  if (error?.code === 'RSL_RETIRED') process.exit(0);
  if (error !== undefined) throw error;
});

const options = { timeoutMs: hangTimeoutMs };
const operations = {
  status: async () => node.status(),
  state: (writer: string) => node.queries.state(writer, options),
  createGroup: async () => {
    await node.createGroup(options);
  },
  canStop: () => node.replica.canStop(),
  transferLeadership: (to: number) => node.transferLeadership(to, options),
  replace: (remove: number, add: string) =>
    node.members.change({ remove, add: parseMembers(add) }, options),
  saveSnapshot: async () => {
    await node.snapshots.saveNow();
  },
  backUp: (directory: string) => node.backup(directory, options),
};
export type Operations = typeof operations;

async function listen(address: string, listener: RequestListener): Promise<void> {
  const [host, port] = address.split(':');
  await once(createServer(listener).listen(Number(port), host), 'listening');
}

await listen(flags.client, (request, response) => {
  const operation = operations[request.url?.slice(1) as keyof Operations];
  response.setHeader('connection', 'close');
  void json(request)
    .then((args) => Reflect.apply(operation, undefined, args as unknown[]))
    .then((result) => response.end(serialize(result)))
    .catch((error: unknown) => response.writeHead(500).end(inspect(error)));
});
await listen(flags.admin, adminHandler(node));
