/** Changes the log store as in docs/guide/swapping-parts.md, and makes its listed mistakes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { nvmLog } from '@rsl/log-nvm';
import { connect } from '@rsl/node';
import { expect, onTestFinished, test, vi } from 'vitest';

const ids = [1, 2, 3];
const eventually = { timeout: patiently.timeoutMs };
/** The log is truncated often, so a new log needs a snapshot. */
const common = { snapshots: { everySlots: 50, retainSlots: 20 } };

const onNvm = ({ folder }: TestGroup, id: number) => ({
  dataDir: join(folder, `${id}-nvm`),
  log: nvmLog(join(folder, `${id}.log`), { bytes: 32 * 2 ** 20 }),
});
const onFiles = ({ folder }: TestGroup, id: number) => ({ dataDir: join(folder, `${id}-files`) });

function isVoter(group: TestGroup, id: number): boolean {
  const { members, store } = group.node(id).status();
  return members.some((member) => member.store === store && member.role === 'voter');
}

/** Adds unique tags from several callers. Any failed call fails the test. */
function startLoad(group: TestGroup) {
  const client = connect<typeof bank>({ addresses: ids.map((id) => group.address(id)) });
  onTestFinished(() => client.close());
  const acknowledged: string[] = [];
  let isStopped = false;
  const callers = Array.from({ length: 8 }, async (_, caller) => {
    for (let i = 0; !isStopped; i += 1) {
      const tag = `${caller}-${i}`;
      await client.commands.tag({ id: 'alice', tag }, patiently);
      await client.commands.deposit({ id: 'alice', amount: 1n }, patiently);
      acknowledged.push(tag);
    }
  });
  const ended = Promise.all(callers);
  ended.catch(() => {}); // `stop` reports the failure.
  const stop = (): Promise<unknown> => {
    isStopped = true;
    return ended;
  };
  return { acknowledged, stop };
}

test.each([true, false])(
  'a group moves to NVM and back under load, and loses no write (renewsLostStores: %s)',
  async (renewsLostStores) => {
    const group = await TestGroup.create(3);
    const options = { ...common, renewsLostStores };
    await group.startWithAccount(ids, options);
    const { acknowledged, stop } = startLoad(group);
    await expect.poll(() => group.node(1).status().firstSlot, eventually).toBeGreaterThan(1);
    for (const storageOf of [onNvm, onFiles]) {
      for (const id of ids) {
        const canStop = async () => (await group.node(id).replica.canStop()).canStop;
        await expect.poll(canStop, eventually).toBe(true);
        await group.stop(id);
        const node = await group.start(id, ids, { ...options, ...storageOf(group, id) });
        await node.members.renew(id);
        expect(isVoter(group, id)).toBe(true);
        expect(node.status().log.mode.startsWith('nvm')).toBe(storageOf === onNvm);
        const count = acknowledged.length;
        await expect.poll(() => acknowledged.length, eventually).toBeGreaterThan(count);
      }
    }
    await stop();
    for (const id of ids) {
      const account = await group.node(id).queries.account('alice', patiently);
      expect(account?.tags).toEqual(new Set(acknowledged));
      expect(account?.balance).toBe(5n + BigInt(acknowledged.length));
    }
  },
);

test('a node refuses a changed log option with its old data directory', async () => {
  const group = await TestGroup.create(3);
  await group.startWithAccount(ids, common);
  const { dataDir, log } = onNvm(group, 1);
  const refusal = (text: string) => ({
    code: 'RSL_WRONG_STORE',
    message: expect.stringContaining(text),
  });
  await group.stop(1);
  await expect(group.start(1, ids, { ...common, log })).rejects.toMatchObject(
    refusal('docs/guide/swapping-parts.md'),
  );
  expect(existsSync(String(log.location))).toBe(false);

  await group.start(1, ids, { ...common, dataDir, log });
  await group.stop(1);
  await expect(group.start(1, ids, { ...common, dataDir })).rejects.toMatchObject(
    refusal(`this node's log is in ${log.location}`),
  );
});

test('a group that lost its quorum to two moves at once resumes with an old log', async () => {
  const group = await TestGroup.create(3);
  await group.startWithAccount(ids, common);
  await group.stop(1, 2);
  for (const id of [1, 2]) await group.start(id, ids, { ...common, ...onNvm(group, id) });
  const advice = () => group.warnings.find((text) => text.startsWith('2: member 2 does not vote'));
  await expect.poll(advice, eventually).toContain('restart this member with the original data');
  expect((await group.node(3).replica.canStop()).canStop).toBe(false);

  await group.stop(2);
  await group.start(2, ids, common);
  await vi.waitUntil(() => isVoter(group, 1), eventually);
  for (const id of ids) expect(await group.balanceOn(id)).toBe(5n);
});

test('a member that returns to a log that it has left catches up, and is renewed', async () => {
  const group = await TestGroup.create(3);
  await group.startWithAccount(ids, common);
  const { log } = onNvm(group, 1);
  // The last start has the outdated NVM log, without the snapshots that belonged to it.
  const storages = [onNvm(group, 1), {}, { ...onFiles(group, 1), log }];
  for (const [round, storage] of storages.entries()) {
    await group.stop(1);
    await group.node(2).commands.deposit({ id: 'alice', amount: 1n }, patiently);
    const node = await group.start(1, ids, { ...common, ...storage });
    expect(await group.balanceOn(1)).toBe(6n + BigInt(round));
    await node.members.renew(1);
    expect(isVoter(group, 1)).toBe(true);
  }
});
