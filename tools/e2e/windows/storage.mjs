/** Rotates and deletes log files, and saves, backs up, restores and deletes groups. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { inspectLog } from '@rsl/log-file/inspect';
import { nvmLog } from '@rsl/log-nvm';
import { defineMachine, startHost, startNode } from '@rsl/node';
import { probeRdma } from '@rsl/transport-rdma';

const machine = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, text) => (state.total += text.length) },
  queries: { total: (state) => state.total },
});
const base = { id: 1, members: { 1: '127.0.0.1:7001' } };
const log = { segmentBytes: 1024 * 1024 };
const snapshots = { everySlots: 20, keep: 1, retainSlots: 0 };
const text = 'x'.repeat(100_000);
const patiently = { timeoutMs: 120_000 };
const options = { ...base, machine, dataDir: 'node', log, snapshots };

let node = await startNode(options);
await node.createGroup(patiently);
assert.equal(node.status().log.mode, 'file, FlushFileBuffers, writer thread');
await assert.rejects(startNode(options), { code: 'RSL_STORAGE_LOCKED' });
assert.equal((await inspectLog('node/log')).usedBy, 'another process');
for (let i = 0; i < 300; i++) await node.commands.add(text, patiently);
const backup = await node.backup('backups', patiently);
await node.close();
assert.equal((await inspectLog('node/log')).usedBy, undefined);
assert.ok(!readdirSync('node/log').includes('0000000001.log'), 'old log files are deleted');

node = await startNode({ ...options, isolation: 'thread' });
assert.equal(await node.commands.add('x', patiently), 300 * text.length + 1);
await node.close();

const host = await startHost({ ...base, dataDir: 'host' });
for (let round = 0; round < 2; round++) {
  await host.restoreBackup({ group: 'nul', backup: backup.location });
  node = await host.startNode({ group: 'nul', machine });
  await node.createGroup(patiently);
  assert.equal(await node.queries.total(undefined, patiently), 300 * text.length);
  await node.close();
  await host.deleteGroup('nul');
}
await host.close();

await assert.rejects(startNode({ ...options, dataDir: 'nvm', log: nvmLog('nvm.log') }), {
  message: /@rsl\/log-nvm needs Linux/,
});
assert.match(probeRdma().message, /@rsl\/transport-rdma needs Linux/);
