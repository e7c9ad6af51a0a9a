/** One member of the group, with an HTTP API. Prints the URL of that API. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { ApplicationError, type MemberAddresses, RslError, startNode } from '@rsl/node';
import { store } from './store.ts';

const [id = '', members = '', dataDir = '', action] = process.argv.slice(2);
const node = await startNode({
  machine: store,
  id: Number(id),
  members: JSON.parse(members) as MemberAddresses,
  dataDir,
  // The defaults suit production. These values truncate the log after only a few commands.
  snapshots: { everySlots: 20, retainSlots: 0 },
});
if (action === 'create-group') await node.createGroup(); // Only once for each group.

async function route(request: IncomingMessage): Promise<unknown> {
  const [, resource, key = ''] = (request.url ?? '').split('/');
  switch (`${request.method} ${resource}`) {
    case 'PUT keys':
      return node.commands.put({ key, value: await text(request) });
    case 'GET keys':
      return node.queries.get(key);
    default:
      throw new ApplicationError('not-found', `no route ${request.method} ${request.url}`);
  }
}

/** `outcome` tells the caller whether the command may have executed, and so whether to retry. */
function describeError(error: unknown): [status: number, body: object, headers?: object] {
  if (error instanceof ApplicationError) return [404, { code: error.code, message: error.message }];
  if (!(error instanceof RslError)) return [500, { message: String(error) }];
  const { code, message, outcome } = error;
  if (code === 'RSL_OVERLOADED') return [503, { code, message, outcome }, { 'retry-after': 1 }];
  const isInvalid = /^RSL_(INVALID_|COMMAND_TOO_LARGE)/.test(code);
  return [isInvalid ? 400 : 503, { code, message, outcome }];
}

const server = createServer((request, response) => {
  void route(request)
    .then((result) => [200, result ?? null, {}] as const, describeError)
    .then(([status, body, headers]) => {
      response.writeHead(status, { 'content-type': 'application/json', ...headers });
      response.end(JSON.stringify(body));
    });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

// The node stops after `close`, after its removal from the group, and after a failure.
process.once('SIGTERM', () => void node.close());
node.once('stopped', ({ error }) => {
  server.close();
  if (error === undefined || error.code === 'RSL_RETIRED') return;
  console.error(error);
  process.exitCode = 1;
});
