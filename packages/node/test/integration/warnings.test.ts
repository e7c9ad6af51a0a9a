/** Ignored options and peers of other groups are logged, and a correct node logs no warning. */
import fs from 'node:fs';
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { type BankOptions, patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { MemoryNetwork, memoryTransport } from '@rsl/testing';
import { expect, onTestFinished, test, vi } from 'vitest';

const three = [1, 2, 3];
const authority = await createAuthority();
const transport = memoryTransport(new MemoryNetwork(), 'memory:1');
const bytesMachine: unknown = { execute() {}, save() {}, load() {} };
const machine = bytesMachine as NonNullable<BankOptions['machine']>;

test.each<[string, BankOptions]>([
  ['users', { clients: false, users: '' }],
  [
    'clients',
    { members: { 1: { memory: 'memory:1' } }, transport, clients: { connectionsMax: 9 } },
  ],
  ['store', { machine, store: () => ({}), clients: false }],
  ['allowPlaintext', { transport, clients: false, allowPlaintext: true }],
  ['moved', { log: { segmentBytes: 256 * 1024, moved: true } }],
])('warns that it ignores %s', async (option, options) => {
  const group = await TestGroup.create(1);
  await group.start(1, [1], options);
  expect(group.warnings).toContainEqual(expect.stringContaining(`ignoring \`${option}\``));
});

test.each([
  ['in memory', 0x01021994],
  ['on a network file system', 0x6969],
])('warns that the data directory is %s', async (problem, type) => {
  const group = await TestGroup.create(1);
  const stats = Object.assign(fs.statfsSync('.'), { type });
  const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue(stats);
  onTestFinished(() => statfs.mockRestore());
  await group.start(1, [1]);
  expect(group.warnings).toContainEqual(expect.stringContaining(`directory is ${problem}`));
});

test.each(['plaintext', 'TLS'])('both sides warn of a peer of another group (%s)', async (mode) => {
  const group = await TestGroup.create(2);
  const start = async (id: number, name: string, ids: readonly number[]): Promise<void> => {
    const tls = await issueMemberCertificate(authority, { group: name, id });
    await group.start(id, ids, { group: name, ...(mode === 'TLS' && { tls }) });
  };
  await start(2, 'billing', [2]);
  await start(1, 'orders', [1, 2]); // Only this node dials.
  const warnings = expect.poll(() => group.warnings.join('\n'), { timeout: 60_000 });
  await warnings.toMatch(/^1: .*group/m);
  await warnings.toMatch(/^2: .*orders/m);
});

test('a start, and a restart with a list that was updated meanwhile, log no warning', async () => {
  const group = await TestGroup.create();
  const first = await group.startWithAccount(three);
  await group.balanceOn(3);
  await group.stop(3);
  await group.start(4, [1, 2, 3, 4]);
  await first.members.add(group.members(4), { role: 'observer', ...patiently });
  await group.start(3, [1, 2, 3, 4]);
  expect(await group.balanceOn(3)).toBe(5n);
  // On a busy machine, the nodes may warn that they are slow, or that they wait for each other.
  // Node 4 is rightly refused until it has been added. The temporary directory may be in memory.
  const isExpected = (line: string): boolean => /slow|waiting for|replica 4|in memory/.test(line);
  expect(group.warnings.filter((line) => !isExpected(line))).toEqual([]);
});
