// One member of a group, composed from its parts. It answers each line of its input with JSON.
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { configChange } from '@rsl/config-change';
import { processHeap, startReplica } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { keepReleases } from '@rsl/releases';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { rdma } from '@rsl/transport-rdma';
import { tcp } from '@rsl/transport-tcp';
import { counter } from './counter.mjs';

const text = (value) => ({ type: 'string', default: value });
const options = { id: text('1'), data: text('data'), log: text('file'), transport: text('tcp') };
const { values: flags, positionals } = parseArgs({ options, allowPositionals: true });
const [self, dataDir] = [Number(flags.id), [flags.data, flags.id].join('/')];
const parseMember = (word) => {
  const [id, address] = word.split('=');
  return { id: Number(id), addresses: { [flags.transport]: address } };
};
const members = positionals.map(parseMember);
const listen = members.find(({ id }) => id === self)?.addresses[flags.transport];
const logs = { file: () => fileLog(`${dataDir}/log`), nvm: () => nvmLog(`${dataDir}/log.nvm`) };
const transports = {
  tcp: () => tcp(listen),
  rdma: () => rdma({ listen, sharedKey: process.env.KEY }),
};
const usage = '--id 1 [--data DIR] [--log file|nvm] [--transport tcp|rdma] 1=HOST:PORT 2=…';
assert.ok(listen && flags.log in logs && flags.transport in transports, `usage: ${usage}`);

mkdirSync(dataDir, { recursive: true });
const stateMachine = (await keepReleases(counter, { dataDir })).create();
const changes = configChange({ renewsLostStores: true });
const replica = await startReplica({
  group: 'counter',
  self,
  peers: members.filter(({ id }) => id !== self),
  stateMachine,
  log: logs[flags.log](),
  transport: transports[flags.transport](),
  snapshots: snapshots({ store: fileSnapshots(`${dataDir}/snapshots`) }),
  configChange: changes,
  heap: processHeap(),
});
stateMachine.runEffects(replica, { handlers: {} });

const patiently = { timeoutMs: 120_000 };
const actions = {
  create: () => replica.createGroup(members, patiently),
  command: (name, json) => stateMachine.commands(replica)[name](JSON.parse(json), patiently),
  total: () => stateMachine.queries(replica).total(undefined, patiently),
  replace: (id, member) =>
    changes.change({ remove: [Number(id)], add: [parseMember(member)] }, patiently),
  'can-stop': () => replica.canStop(),
  status: () => replica.status(),
};
const run = async (action, ...words) => actions[action](...words);
for await (const line of createInterface({ input: process.stdin })) {
  const answer = await run(...line.split(' ')).catch((error) => ({ error: String(error) }));
  console.log(
    JSON.stringify(answer, (_, value) => (typeof value === 'bigint' ? `${value}` : value)),
  );
}
await replica.close();
