/** etcd in `bench compare`: three members with default options, and optimistic transactions. */
import { join } from 'node:path';
import { Etcd3, type IKeyValue, type ITxnResponse, type KVClient } from 'etcd3';
import { accountCount } from '../../typed/machines/bank.ts';
import { waitFor } from '../../wait-for.ts';
import { addressOf, type Host, runProgram, startProgram } from './hosts.ts';
import type { System } from './system.ts';

export const forms: System['forms'] = {
  transfers: [{ name: 'one client', connections: 1, callerCounts: [64, 1_000, 1] }],
  orders: [],
};

export const warmUpMs = 9_000;

/** With 1,000 callers, a request waits for seconds, and on a busy machine etcd times it out. */
export const smallCallersMax = 64;

/** The number of accounts that one transaction creates. */
const accountsPerLoad = 500;

const keyOf = (n: number): Buffer => Buffer.from(`${n}`.padStart(6, '0'));
const put = (key: Buffer, balance: number) => ({
  request_put: { key, value: Buffer.from(`${balance}`) },
});
const balanceOf = ({ value }: IKeyValue): number => Number(value.toString());

export const start: System['start'] = async (testbed, hosts) => {
  const peerUrlOf = ({ ip, peerPort }: Host): string => `http://${ip}:${peerPort}`;
  for (const host of hosts) {
    const flags = {
      name: host.port,
      'data-dir': join(testbed.directory, `etcd-${host.port}`),
      'listen-client-urls': `http://${addressOf(host)}`,
      'advertise-client-urls': `http://${addressOf(host)}`,
      'listen-peer-urls': peerUrlOf(host),
      'initial-advertise-peer-urls': peerUrlOf(host),
      'initial-cluster': hosts.map((member) => `${member.port}=${peerUrlOf(member)}`).join(),
      'max-txn-ops': accountsPerLoad,
      logger: 'zap',
      'log-level': 'error',
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    startProgram(testbed, host.launcher, ['etcd', ...args]);
  }
  const isLeader = async (host: Host): Promise<boolean> => {
    const command = ['etcdctl', '--endpoints', addressOf(host), 'endpoint', 'status'];
    const status = await runProgram([...host.launcher, ...command]).catch(() => '');
    return status.split(', ')[4] === 'true'; // The column "is leader".
  };
  const pollLeader = async () => hosts[(await Promise.all(hosts.map(isLeader))).indexOf(true)];
  const findLeader = () => waitFor('etcd to elect a leader', pollLeader, { intervalMs: 200 });
  const version = /[\d.]+/.exec(await runProgram(['etcd', '--version']))?.[0] ?? '';
  return { version, findLeader };
};

/**
 * Without a conflict, this takes two requests, and only the second involves the other members. The
 * read may be stale, because the write compares the revisions. A write that fails returns the
 * current values, so each retry takes one request.
 */
async function transfer(kv: KVClient, payer: number, payee: number, amount: number): Promise<void> {
  const keys = [keyOf(payer), keyOf(payee)];
  const reads = keys.map((key) => ({ request_range: { key, serializable: true } }));
  let reply: ITxnResponse = await kv.txn({ success: reads });
  do {
    const accounts = reply.responses.map(({ response_range }) => response_range.kvs[0]);
    const [from, to] = accounts as [IKeyValue, IKeyValue];
    reply = await kv.txn({
      compare: [from, to].map(({ key, mod_revision }) => {
        return { key, target: 'Mod', result: 'Equal', mod_revision };
      }),
      success: [put(from.key, balanceOf(from) - amount), put(to.key, balanceOf(to) + amount)],
      failure: reads,
    });
  } while (!reply.succeeded);
}

export const openBank: System['openBank'] = async (leader) => {
  const grpcOptions = { 'grpc.max_receive_message_length': -1, 'grpc.enable_http_proxy': 0 };
  const { kv } = new Etcd3({ hosts: addressOf(leader), grpcOptions });
  const loads = Array.from({ length: accountCount / accountsPerLoad }, (_, load) => {
    const create = (_: unknown, i: number) => put(keyOf(load * accountsPerLoad + i), 0);
    return { success: Array.from({ length: accountsPerLoad }, create) };
  });
  // Send a few at a time, so that none exceeds the server's timeout.
  while (loads.length > 0) await Promise.all(loads.splice(0, 8).map((load) => kv.txn(load)));
  return {
    connect: async () => [(payer, payee, amount) => transfer(kv, payer, payee, amount)],
    readBalances: async () =>
      (await kv.range({ key: keyOf(0), range_end: keyOf(accountCount) })).kvs.map(balanceOf),
  };
};
