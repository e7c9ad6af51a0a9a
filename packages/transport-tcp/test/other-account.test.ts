/** Finding the account at the other end of a connection. */
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { findOtherListener, isFromOtherAccount } from '../src/accounts/other-account.ts';

const hasIpv6 =
  fs.existsSync('/proc/net/if_inet6') &&
  /^0{31}1 /m.test(fs.readFileSync('/proc/net/if_inet6', 'latin1'));
const isRoot = process.geteuid?.() === 0;

/** A socket belongs to the account that creates it. */
async function asAccount<T>(uid: number | undefined, create: () => Promise<T>) {
  if (uid === undefined) return create();
  process.seteuid?.(uid);
  try {
    return await create();
  } finally {
    process.seteuid?.(0);
  }
}

async function listen(host = '127.0.0.1', uid?: number) {
  const server = net.createServer({ allowHalfOpen: true, pauseOnConnect: true });
  onTestFinished(() => void server.close());
  await asAccount(uid, () => once(server.listen(0, host), 'listening'));
  return async (target = host, callerUid?: number) => {
    const caller = new net.Socket();
    const { port } = server.address() as net.AddressInfo;
    const [[accepted]] = await asAccount(callerUid, () =>
      Promise.all([once(server, 'connection'), once(caller.connect(port, target), 'connect')]),
    );
    onTestFinished(() => [caller, accepted].forEach((socket) => socket.destroy()));
    return { accepted, caller };
  };
}

describe('on Linux', () => {
  beforeEach(({ skip }) => {
    if (process.platform !== 'linux') skip('needs Linux');
  });

  const ipv6 = [
    ['::1', '::1'],
    ['::', '::1'],
    ['::', '127.0.0.1'],
    ['127.0.0.1', '::ffff:127.0.0.1'],
  ];
  const routes = [['127.0.0.1', '127.0.0.1'], ['0.0.0.0', '127.0.0.2'], ...(hasIpv6 ? ipv6 : [])];

  test.each(routes)('admits its own account on %s, dialed at %s', async (host, target) => {
    const { accepted, caller } = await (await listen(host))(target);
    expect(await isFromOtherAccount(accepted)).toBe(false);
    expect(await findOtherListener(caller)).toBeUndefined();
  });

  test.for(routes)('finds another on %s, dialed at %s', async ([host, target], { skip }) => {
    if (!isRoot) skip('needs root');
    const { accepted, caller } = await (await listen(host, 1_001))(target, 1_001);
    expect(await isFromOtherAccount(accepted)).toBe(true);
    expect(await findOtherListener(caller)).toBe(1_001);
  });

  test.for([
    [0, false],
    [1_001, false],
    [1_002, true],
  ] as const)('for account 1001, account %i is another: %s', async ([uid, isOther], { skip }) => {
    if (!isRoot) skip('needs root');
    const { accepted } = await (await listen())(undefined, uid);
    expect(await asAccount(1_001, () => isFromOtherAccount(accepted))).toBe(isOther);
  });

  // The kernel lists a closed socket under root, or not at all.
  test.each(['destroy', 'resetAndDestroy'] as const)(
    'trusts no caller after its %s',
    async (method) => {
      const { accepted, caller } = await (await listen())();
      await once(caller[method](), 'close');
      expect(await isFromOtherAccount(accepted)).toBe(true);
    },
  );

  test('admits a caller that has closed only its sending side', async () => {
    const { accepted, caller } = await (await listen())();
    await once(caller.end(), 'finish');
    expect(await isFromOtherAccount(accepted)).toBe(false);
  });

  test('checks many connections in one pass over the tables', async () => {
    const connect = await listen();
    const sockets = [];
    for (let i = 0; i < 200; i++) sockets.push((await connect()).accepted);
    const open = vi.spyOn(fs, 'open');
    onTestFinished(() => open.mockRestore());
    expect(await Promise.all(sockets.map(isFromOtherAccount))).not.toContain(true);
    // There are two tables, and a row that was skipped is looked up twice more.
    expect(open.mock.calls.length).toBeLessThanOrEqual(6);
  });

  test.each(['127.0.0.1', ...(hasIpv6 ? ['::1'] : [])])(
    'reads only the table that lists a caller on %s',
    async (host) => {
      const connect = await listen(host);
      const open = vi.spyOn(fs, 'open');
      onTestFinished(() => open.mockRestore());
      for (let i = 0; i < 5; i++)
        expect(await isFromOtherAccount((await connect()).accepted)).toBe(false);
      // A row that the kernel has skipped causes further reads, but rarely.
      expect(open.mock.calls.length).toBeLessThan(10);
    },
  );

  test('does not search on for a caller that is listed as closed', async () => {
    const connect = await listen();
    const open = vi.spyOn(fs, 'open');
    onTestFinished(() => open.mockRestore());
    for (let i = 0; i < 5; i++) {
      const { accepted, caller } = await connect();
      await once(caller.destroy(), 'close');
      expect(await isFromOtherAccount(accepted)).toBe(true);
    }
    expect(open.mock.calls.length).toBeLessThan(15);
  });

  test.each([
    ['EACCES', false],
    ['EMFILE', 'rejected'],
  ])('if opening the tables fails with %s, the result is %s', async (code, expected) => {
    const { accepted } = await (await listen())();
    const error = Object.assign(new Error(code), { code });
    const open = vi
      .spyOn(fs, 'open')
      .mockImplementation((...args) => (args.at(-1) as (error: Error) => void)(error));
    onTestFinished(() => open.mockRestore());
    expect(await isFromOtherAccount(accepted).catch(() => 'rejected')).toBe(expected);
  });
});
