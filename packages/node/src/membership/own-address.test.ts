/** Tests when a node's entry in `members`, or its `listen` option, replaces its stored address. */
import { EventEmitter } from 'node:events';
import fs, { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { type Replica, silentLogger } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { checkAddressFormat, chooseOwnAddresses, OwnAddressUpdater } from './own-address.ts';

afterEach(() => void vi.restoreAllMocks());

const at = (tcp: string, listen = tcp) => ({ listed: { tcp }, listen });
const unlisted = (listen: string) => ({ listed: {}, listen });
const any = '0.0.0.0:1';

// The columns are this start, the stored address, the last start, and the address to store.
test.each([
  ['a changed entry', at('b:1'), 'a:1', at('a:1'), 'b:1'],
  ['a changed entry, with all interfaces bound', at('b:1', any), 'a:1', at('a:1', any), 'b:1'],
  ['a return to an earlier address', at('old:1'), 'a:1', at('a:1'), 'old:1'],
  ['an unchanged entry after a move to a proxy', at('a:1'), 'proxy:1', at('a:1'), undefined],
  ['an outdated entry, with the stored one bound', at('c:1', 'b:1'), 'b:1', at('a:1'), undefined],
  ['an earlier entry that is not bound', at('old:1', any), 'a:1', at('a:1', any), undefined],
  ['a loopback entry in a group of several hosts', at('127.0.0.1:1'), 'a:1', at('a:1'), undefined],
  ['no entry, and a changed `listen`', unlisted('b:1'), 'a:1', unlisted('a:1'), 'b:1'],
  ['no entry, and a stored host name', unlisted('b:1'), 'name:1', unlisted('a:1'), undefined],
  ['no entry, and all interfaces bound', unlisted(any), 'a:1', unlisted('a:1'), undefined],
  ['no entry, and any free port', unlisted('b:0'), 'a:1', unlisted('a:1'), undefined],
])('%s', (_, own, stored, last, expected) => {
  const history = { ...last, former: ['old:1', 'a:1'] };
  expect(chooseOwnAddresses(own, { tcp: stored }, history, [{ tcp: 'c:2' }])?.tcp).toBe(expected);
});

interface Start {
  readonly listed?: string;
  readonly listen?: string;
  readonly stored: string;
  /** How the node learns of its membership. By default, it has it in its log. */
  readonly joinsAs?: 'new member' | 'wiped member';
  /** The stored address after catching up, if it differs. */
  readonly latest?: string;
  readonly hasQuorum?: boolean;
  readonly stopsDuringMove?: boolean;
  /** Runs just before the start. */
  readonly prepare?: (dataDir: string) => void;
}

/** Starts a node once for each entry. Returns the addresses that the last start requests. */
async function requestsAfter(...starts: Start[]): Promise<unknown[]> {
  const dataDir = mkdtempSync(join(tmpdir(), 'rsl-own-address-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }));
  const requests: unknown[] = [];
  for (const start of starts) {
    const { listed, listen, stored, joinsAs, latest = stored, hasQuorum = true, prepare } = start;
    prepare?.(dataDir);
    const store = joinsAs === 'wiped member' ? 'old' : 'own';
    const member = { id: 1, store, addresses: { tcp: stored } };
    const members = joinsAs === undefined ? [member] : [];
    const stop = new AbortController();
    const replica = Object.assign(new EventEmitter(), {
      id: 1,
      ended: stop.signal,
      status: () => ({ members, store: 'own' }),
      async barrier() {
        if (!hasQuorum) await new Promise(() => {});
        member.addresses = { tcp: latest };
      },
    });
    const change = async (edit: unknown): Promise<never> => {
      requests.push(edit);
      return (start.stopsDuringMove === true ? new Promise(() => {}) : undefined) as never;
    };
    const listedMembers = listed === undefined ? [] : [{ id: 1, addresses: { tcp: listed } }];
    const options = { members: listedMembers, listen, dataDir, logger: silentLogger };
    requests.length = 0;
    new OwnAddressUpdater(replica as unknown as Replica, { change }, options).start();
    members[0] = member;
    replica.emit('configuration');
    await setImmediate(); // Runs the promise callbacks, which are all that the updater waits for.
    stop.abort();
  }
  return requests;
}

const moveTo = (tcp: string) => [{ move: [{ id: 1, addresses: { tcp } }] }];

test('a member stores its new address even if address.json was never written', async () => {
  expect(await requestsAfter({ listed: 'b:1', stored: 'a:1' })).toEqual(moveTo('b:1'));
});

test('a new member keeps the address that it was added with, also after a restart', async () => {
  const start = { listed: 'a:1', stored: 'proxy:1' };
  expect(await requestsAfter({ ...start, joinsAs: 'new member' })).toEqual([]);
  expect(await requestsAfter({ ...start, joinsAs: 'new member' }, start)).toEqual([]);
});

test('a wiped member that restarts before it has stored its new address tries again', async () => {
  const start = { listed: 'b:1', stored: 'a:1' };
  const interrupted = { ...start, joinsAs: 'wiped member', hasQuorum: false } as const;
  expect(await requestsAfter(interrupted, start)).toEqual(moveTo('b:1'));
});

test.each(['a:1', 'c:1'])('a move to %s overrides an interrupted earlier move', async (listed) => {
  const requests = await requestsAfter(
    { listed: 'a:1', stored: 'a:1' },
    { listed: 'b:1', stored: 'a:1', hasQuorum: false },
    { listed, stored: 'a:1', latest: 'b:1' },
  );
  expect(requests).toEqual(moveTo(listed));
});

test.each([
  ['c:1', 'b:1', moveTo('c:1')],
  ['a:1', 'b:1', moveTo('a:1')],
  ['c:1', 'a:1', moveTo('c:1')],
  ['c:1', 'proxy:1', []],
])(
  'with no entry, after an interrupted move: listen %s, stored %s',
  async (listen, latest, expected) => {
    const requests = await requestsAfter(
      { listen: 'a:1', stored: 'a:1' },
      { listen: 'b:1', stored: 'a:1', stopsDuringMove: true },
      { listen, stored: 'a:1', latest },
    );
    expect(requests).toEqual(expected);
  },
);

test.each(['b:1', 'c:1'])(
  'with no entry, replaces %s after two interrupted moves',
  async (stored) => {
    const requests = await requestsAfter(
      { listen: 'a:1', stored: 'a:1' },
      { listen: 'b:1', stored: 'a:1', stopsDuringMove: true },
      { listen: 'c:1', stored: 'b:1', stopsDuringMove: true },
      { listen: 'd:1', stored },
    );
    expect(requests).toEqual(moveTo('d:1'));
  },
);

test('without a data directory, an outdated entry does not undo a move', async () => {
  const prepare = (dataDir: string) => rmSync(dataDir, { recursive: true });
  expect(await requestsAfter({ listed: 'a:1', stored: 'proxy:1', prepare })).toEqual([]);
});

const failOnce = (call: 'readFileSync' | 'writeFileSync', code: string) => (): void => {
  vi.spyOn(realTimers, 'sleep').mockResolvedValue(undefined);
  vi.spyOn(fs, call).mockImplementationOnce(() => {
    throw Object.assign(new Error(code), { code });
  });
};

test.each([
  ['a:1', []],
  ['b:1', moveTo('b:1')],
])('a failed read of address.json is repeated, with %s listed', async (listed, expected) => {
  const requests = await requestsAfter(
    { listed: 'a:1', stored: 'a:1' },
    { listed, stored: 'proxy:1', prepare: failOnce('readFileSync', 'EIO') },
  );
  expect(requests).toEqual(expected);
});

test('a move is recorded as pending even if the first write fails', async () => {
  const requests = await requestsAfter(
    { listed: 'a:1', stored: 'a:1' },
    {
      listed: 'b:1',
      stored: 'a:1',
      hasQuorum: false,
      prepare: failOnce('writeFileSync', 'ENOSPC'),
    },
    { listed: 'a:1', stored: 'a:1', latest: 'b:1' },
  );
  expect(requests).toEqual(moveTo('a:1'));
});

test('no flipped bit in address.json undoes a move, or is taken for a newer format', async () => {
  const start = { listed: 'a:1', stored: 'proxy:1' };
  let [file, intact] = ['', Buffer.alloc(0)];
  const read = (dataDir: string) => void (intact = fs.readFileSync(join(dataDir, 'address.json')));
  await requestsAfter({ ...start, stored: 'a:1' }, { ...start, prepare: read });
  for (let at = 0; at < intact.length; at += 1) {
    const prepare = (dataDir: string): void => {
      file = join(dataDir, 'address.json');
      fs.writeFileSync(file, intact.with(at, intact.readUInt8(at) ^ 2));
      checkAddressFormat(dataDir);
    };
    expect(await requestsAfter({ ...start, prepare }), `byte ${at}`).toEqual([]);
    expect(fs.readFileSync(file)).toEqual(intact);
  }
});
