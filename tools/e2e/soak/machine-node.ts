/**
 * One member of the soak test's application. It takes the flags of `rsl-server start`, so that the
 * same code can start both. On `--client`, it serves the test's operator instead of Redis clients.
 */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { startNode } from '@rsl/node';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { machine } from './machine.ts';

const MiB = 1024 * 1024;
const text = { type: 'string' } as const;
const { values } = parseArgs({
  strict: false,
  options: { id: text, members: text, data: text, client: text, listen: text },
});

const parseMembers = (list: string): Record<string, string> =>
  Object.fromEntries(list.split(',').map((member) => member.split('=') as [string, string]));

const node = await startNode({
  machine,
  id: Number(values.id),
  members: parseMembers(String(values.members)),
  listen: String(values.listen),
  dataDir: String(values.data),
  effects: {
    async runJob(job, { attempt, commands, signal }) {
      if (job % 10 === 0 && attempt === 1) throw new Error('every tenth job fails once');
      await commands.confirmJob(job, { signal });
    },
    async receipt(_, { commands, signal }) {
      await commands.countReceipt(undefined, { signal });
    },
  },
  // Everything that grows up to a bound reaches it within a minute.
  limits: { cacheBytesMax: MiB / 4, streamBytesMax: MiB / 4 },
  log: { segmentBytes: MiB },
  snapshots: { everySlots: 300, retainSlots: 50, retainSlotsMax: 500, compareEverySlots: 2_000 },
  timings: { electionTimeoutMsMin: 3_000, heartbeatMs: 250, diskStallMsMax: hangTimeoutMs },
});
node.on('stopped', ({ error }) => process.exit(error?.code === 'RSL_RETIRED' ? 0 : 1));

const options = { timeoutMs: hangTimeoutMs };
const operations = {
  create: () => node.createGroup(options),
  status: () => node.status(),
  save: () => node.snapshots.saveNow(),
  transfer: (to: number) => node.transferLeadership(to),
  replace: async (remove: number, add: string) =>
    node.members.list().some(({ id }) => id === remove)
      ? node.members.change({ remove, add: parseMembers(add) }, options)
      : null,
};
export type Operation = keyof typeof operations;

const [host, port] = String(values.client).split(':');
createServer((request, response) => {
  json(request)
    .then((body) => {
      const [name, ...args] = body as [Operation, ...unknown[]];
      return (operations[name] as (...args: unknown[]) => unknown)(...args);
    })
    .then((result) => response.end(JSON.stringify(result)))
    .catch((error: unknown) => response.writeHead(500).end(String(error)));
}).listen(Number(port), host);
