/** Tests how a client learns the members' addresses, and when it dials them. */
import type { FakeReplica } from '@rsl/fixtures/client/fake-replica.ts';
import { bytes, createFixture } from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';

const groupId = 'g';
const identityOf = (configuration: number, ids: number[]) => ({
  groupId,
  members: { configuration, ids },
});

function answerStatus(server: FakeReplica, configuration: number, ids: number[]): void {
  const requests = server.takeReceived('request');
  expect(requests.map(({ body }) => body.what)).toEqual(['status']);
  const members = ids.map((id) => ({ id, addresses: { client: `member-${id}` } }));
  const status = bytes(JSON.stringify({ groupId, configuration, members }));
  server.send({ kind: 'response', number: requests[0]?.number ?? 0, slot: 0, bytes: status });
}

/** Connects to member 1 through the address `first`, and then replaces member 1 with 3. */
async function replaceMember() {
  const fixture = createFixture(['first'], 60_000);
  const { replicas, turn, wait } = fixture;
  await turn();
  const first = replicas.last;
  first.acceptConnection('', 1, identityOf(1, [1, 2]));
  await turn();
  // The change arrives before the answer to the client's first request.
  first.send({ kind: 'leader', address: '', condition: 'is up', ...identityOf(2, [2, 3]) });
  await turn();
  answerStatus(first, 1, [1, 2]);
  await turn();
  answerStatus(first, 2, [2, 3]);
  await wait(100);
  expect([replicas.all.length, first.takeReceived('request')]).toEqual([1, []]);
  first.on.closed(undefined);

  /** Lets time pass, and has `answers` handle each new dial. An address without one is silent. */
  const run = async (ms: number, answers: Record<string, (server: FakeReplica) => void>) => {
    for (let left = ms, seen = replicas.all.length; left > 0; left -= 20) {
      await wait(20);
      for (; seen < replicas.all.length; seen += 1) {
        const server = replicas.all[seen] as FakeReplica;
        answers[server.address]?.(server);
      }
    }
  };
  const dialed = (): string[] => replicas.all.slice(1).map(({ address }) => address);
  return { ...fixture, dialed, run };
}

const close = ({ on }: FakeReplica) => on.closed(undefined);
const refuse = (server: FakeReplica) => server.send({ kind: 'refused', reason: 'another group' });
const welcome = (server: FakeReplica) => server.acceptConnection('', 3, identityOf(2, [2, 3]));

test.each<[string, (server: FakeReplica) => void]>([
  ['is silent', () => undefined],
  ['is closed', close],
  ['now belongs to another group', refuse],
  ['has a node without a group', (server) => server.acceptConnection('', 1)],
  ['has a removed member', (server) => server.acceptConnection('', 1, { groupId })],
])('finds a new member if the configured address %s', async (_, first) => {
  const { dialed, dispatcher, outcomes, propose, run } = await replaceMember();
  propose('x');
  await run(1_000, { first, 'member-3': welcome });
  expect([dispatcher.connectedTo, outcomes]).toEqual(['member-3', []]);
  expect(dialed()).not.toContain('member-1');
});

test('dials no member while its load balancer works', async () => {
  const { dialed, run } = await replaceMember();
  await run(1_000, { first: welcome });
  expect(dialed()).toEqual(['first']);
});

test('unreachable members do not delay the return to the configured address', async () => {
  const { dialed, dispatcher, run } = await replaceMember();
  await run(100, { first: close });
  await run(100, { first: close });
  expect(dialed()).toContain('member-2');
  await run(400, { first: welcome });
  expect(dispatcher.connectedTo).toBe('first');
});

test('unreachable members do not hide a refusal', async () => {
  const { outcomes, propose, run } = await replaceMember();
  propose('x');
  await run(5_000, { first: refuse });
  expect(outcomes).toEqual(['x: RSL_CLIENT_REFUSED']);
});

test('does not follow a restore to an address that it has only learned', async () => {
  const { dialed, dispatcher, run } = await replaceMember();
  const restored = { groupId: 'copy', restoredFrom: groupId };
  await run(1_000, { 'member-2': (server) => server.acceptConnection('', 2, restored) });
  expect(dialed()).toContain('member-2');
  expect(dispatcher.connectedTo).toBeUndefined();
});

test('sends no hello to a learned address whose certificate is of a removed member', async () => {
  const { replicas, run } = await replaceMember();
  const connect = replicas.connect.bind(replicas);
  replicas.connect = (address, on) => ({ ...connect(address, on), memberIdsIn: () => [1] });
  await run(1_000, { 'member-2': ({ on }) => on.open() });
  const server = replicas.all.find(({ address }) => address === 'member-2');
  expect([server?.isClosed, server?.received]).toEqual([true, []]);
});
