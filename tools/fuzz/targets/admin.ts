/**
 * What an admin, or a stranger on the admin port, can send: HTTP requests, admin commands and users
 * files. Also what the monitor and the subcommands read from other servers.
 */
import { ok } from 'node:assert';
import { EventEmitter } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AdminTarget } from '@rsl/admin/src/api.ts';
import { Actions } from '@rsl/admin/src/http/actions.ts';
import { authenticateRequest } from '@rsl/admin/src/http/authentication.ts';
import { HttpError } from '@rsl/admin/src/http/reply.ts';
import { Router } from '@rsl/admin/src/http/router.ts';
import {
  createDashboardRoutes,
  createMemberRoutes,
  type Route,
} from '@rsl/admin/src/http/routes.ts';
import { createUsers } from '@rsl/client/src/gateway/access/users.ts';
import { answerAdminRequest } from '@rsl/client/src/gateway/admin-requests.ts';
import { RslError, silentLogger } from '@rsl/core';
import { createAdministration } from '@rsl/node/src/administration/administration.ts';
import { parseReply } from '@rsl/node/src/administration/connect-admin.ts';
import { type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

const bytesOf = (texts: readonly string[]): Buffer[] => texts.map((text) => Buffer.from(text));
const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, length);
const resolving =
  <T>(value: T) =>
  async (): Promise<T> =>
    value;

// The fakes below stand in for everything behind the parsers: the replica, its parts and scrypt.
const members = [{ id: 1, addresses: { tcp: 'db1:7401' } }];
const replica = {
  id: 1,
  ended: new AbortController().signal,
  status: () => ({ members, peers: [], configuration: 0 }),
  ...Object.fromEntries(
    'createGroup campaign canStop setCanLead setElectionTimeout setPriority transferLeadership'
      .split(' ')
      .concat('withholdVotes')
      .map((name) => [name, resolving(1)]),
  ),
};
const changed = resolving({ waitingFor: [2], membership: { members } });
const saved = resolving({ meta: { slot: 1 } });

async function authenticate(name: string, password: Buffer): Promise<object> {
  if (password.toString() !== 'pw') throw new RslError('RSL_AUTH_FAILED', 'wrong password');
  return { role: name === 'ann' ? 'admin' : 'read-only', revoked: replica.ended };
}

const node = {
  replica,
  snapshots: { saveNow: saved },
  members: { add: changed, remove: changed },
  users: { authenticate },
} as unknown as AdminTarget;
const overview = resolving({} as never);
const routes = new Map([
  ...createDashboardRoutes(overview, new Actions(node, overview, silentLogger)),
  ...createMemberRoutes(node.replica, overview, undefined as never),
]);
// These routes take no input, and their cost is that of their output.
for (const [path, { kind }] of routes)
  if (kind === 'scrape' || (kind === 'read' && !/^\/(status|can-stop|api)/.test(path)))
    routes.delete(path);
// The real check takes no input either, and waits between its runs.
routes.set('/readyz', routes.get('/livez') as Route);
const router = new Router(
  routes,
  {
    basePath: '',
    hosts: () => ['rsl.example', 'db1:7401'],
    authenticate: (request, response) => authenticateRequest(request, response, node, {}),
  },
  silentLogger,
);

/**
 * Builds what Node's HTTP parser would pass on. The header `basic` holds Basic credentials as text,
 * so that the fuzzer need not find their base64 form.
 */
function toRequest(input: Uint8Array): IncomingMessage {
  const [head = '', ...chunks] = bufferOf(input).toString('latin1').split('\n\n');
  const [method, url, ...lines] = head.split('\n');
  const headers = Object.fromEntries(lines.map((line) => line.split(/: (.*)/s, 2)));
  if (headers.basic) headers.authorization = `Basic ${btoa(headers.basic)}`;
  const request = Object.assign(new EventEmitter(), {
    method,
    url,
    headers,
    socket: {},
    pause() {},
  });
  const body = chunks.map((chunk) => Buffer.from(chunk, 'latin1'));
  request.once('newListener', () => {
    ok(headers.authorization, 'the handler read the body of an anonymous request');
    const [name] = Buffer.from(headers.authorization.slice(6), 'base64').toString().split(':');
    ok(name === 'ann', 'the handler read the body of a user who is not an admin');
    queueMicrotask(() => {
      for (const chunk of body) request.emit('data', chunk);
      request.emit('end');
    });
  });
  return request as unknown as IncomingMessage;
}

const post = (action: string, body: object): string =>
  `POST\n/api/${action}\nhost: db1\norigin: http://db1\nbasic: ann:pw\n` +
  `content-type: application/json\n\n${JSON.stringify(body)}`;

const httpRequests: Decoder = {
  seeds: () =>
    bytesOf([
      'GET\n/livez\ncontent-length: 0',
      'HEAD\n/readyz',
      'GET\n/can-stop?id=2\nhost: db1\nbasic: bob:pw',
      `GET\n/status\nhost: [::1]:9401\nauthorization: Basic ${btoa('bob:pw')}`,
      'GET\n/api/dashboard?x=%41\nhost: rsl.example.:80\nbasic: bob:pw',
      post('save-snapshot', {}).replace('origin: http://db1', 'sec-fetch-site: same-origin'),
      post('transfer-leadership', { to: 2 }),
      post('add-member', { id: 4, address: 'db4:7401', role: 'observer' }),
      post('remove-member', { id: 3 }),
    ]),
  async run(input, measure) {
    const [request, response] = [toRequest(input), new EventEmitter() as ServerResponse];
    await measure(() => router.answer(request, response));
  },
};

const administer = createAdministration(
  {
    replica,
    members: { change: changed, list: () => members, configChange: {} },
    snapshots: { list: [] },
    setAside: { list: resolving([]), retry: resolving(0), drop: resolving(0) },
    unblock: resolving([]),
    failingEffects: { list: resolving([]), drop: resolving(0) },
  } as never,
  [],
  silentLogger,
);

/** The input holds the name of an operation, a space, and its arguments. */
const adminRequests: Decoder = {
  seeds: () =>
    bytesOf([
      'members.list {}',
      'members.change {"remove":[2,3],"add":{"4":"db4:1"},"force":true}',
      'leader.transfer {"to":2}',
      'leader.configure {"priority":-3,"canLead":false,"withholdFrom":[1,2]}',
      'set-aside.list {"after":0}',
      'set-aside.retry {"items":[1]}',
    ]),
  async run(input, measure) {
    const [name = ''] = bufferOf(input).toString('latin1').split(' ');
    // The fakes lack what the other operations need.
    const operation = /^(group|log|snapshot|node)\./.test(name) ? 'snapshot.read' : name;
    const client = { user: 'ann', role: 'admin', isNonMember: false } as const;
    const request = { ...client, operation, timeoutMs: 1, signal: replica.ended };
    const bytes = input.subarray(name.length + 1);
    await measure(() => answerAdminRequest(administer, request, { bytes, pendingCount: 1 }));
  },
};

const hash = `$scrypt-sha256$ln=15,r=8,p=1$${'A'.repeat(22)}$${'B'.repeat(43)}`;

const usersFiles: Decoder = {
  seeds: () => bytesOf([`# users\nann admin ${hash} # a\r\n\n b.c@d\tread-only ${hash}`]),
  run: (input, measure) => void measure(() => createUsers(input)),
};

const replies: Decoder = {
  seeds: () => bytesOf(['{"members":[{"id":1}]}']),
  run: (input, measure) => void measure(() => parseReply(input)),
};

export const target: FuzzTarget = {
  isBeforeLogin: true,
  files: [
    ...['actions', 'authentication', 'body', 'forgery', 'router'].map(
      (name) => `packages/admin/src/http/${name}.ts`,
    ),
    'packages/client/src/gateway/access/users-file.ts',
    'packages/client/src/gateway/admin-requests.ts',
    'packages/node/src/administration/administration.ts',
  ],
  inputBytesMax: 16 * 1024,
  isRefusal: (error) =>
    (error instanceof HttpError && error.reply.status !== 500) ||
    hasCode('RSL_FRAME_INVALID')(error) ||
    hasCode('RSL_INVALID_OPTION')(error),
  ...oneOf(httpRequests, adminRequests, usersFiles, replies),
};
