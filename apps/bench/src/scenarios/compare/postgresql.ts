/** PostgreSQL in `bench compare`: a primary, which waits for either of two standbys. */
import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { accountCount } from '../../typed/machines/bank.ts';
import { waitFor } from '../../wait-for.ts';
import { type Host, runProgram, startProgram } from './hosts.ts';
import { createShop, orderCommandsOf, readTotals, sendReceipts } from './postgresql-shop.ts';
import type { System } from './system.ts';
import { connectionPool } from './transfers.ts';

/**
 * A connection commits one transaction at a time, so the best number of connections depends on the
 * round trip to the standbys and on the cores. Each run therefore tries several.
 */
const pools = [
  { name: '16 connections', connections: 16, callerCounts: [64, 1_000, 1] },
  { name: '64 connections', connections: 64, callerCounts: [64, 1_000] },
  { name: '256 connections', connections: 256, callerCounts: [1_000] },
];

export const forms: System['forms'] = { orders: pools, transfers: pools };

export const warmUpMs = 9_000;

const user = 'bench';

const settings = {
  fsync: 'on',
  synchronous_commit: 'on',
  synchronous_standby_names: 'ANY 1 (*)',
  max_connections: 300,
  unix_socket_directories: '',
  // An index scan locks the two rows in the order of their IDs, which rules out deadlocks.
  enable_bitmapscan: 'off',
  enable_seqscan: 'off',
  plan_cache_mode: 'force_generic_plan',
};

const transferStatement = {
  name: 'transfer',
  text: `UPDATE accounts SET balance = balance + CASE id WHEN $1 THEN -$3::bigint ELSE $3 END
    WHERE id IN ($1, $2)`,
};

/** PostgreSQL refuses to run as root. In a user namespace, root has another ID. */
const asUser = process.getuid?.() === 0 ? ['unshare', '--map-user=65534', '--map-group=65534'] : [];

export const start: System['start'] = async (testbed, hosts, password) => {
  const primary = hosts[0] as Host;
  const directoryOf = ({ port }: Host): string => join(testbed.directory, `postgresql-${port}`);
  const passwordFile = join(testbed.directory, 'password');
  writeFileSync(passwordFile, password);
  const initdb = [...asUser, 'initdb', '--no-sync', '--no-locale', '-D', directoryOf(primary)];
  const login = ['--username', user, '--pwfile', passwordFile, '--auth', 'scram-sha-256'];
  // Logging in is not measured, so it need not be slow.
  await runProgram([...initdb, ...login, '--set', 'scram_iterations=1']);
  for (const [name, value] of Object.entries(settings))
    appendFileSync(join(directoryOf(primary), 'postgresql.conf'), `${name} = '${value}'\n`);
  const rules = ['all', 'replication'].map((database) => `host ${database} all all scram-sha-256`);
  writeFileSync(join(directoryOf(primary), 'pg_hba.conf'), `${rules.join('\n')}\n`);
  const source = `host=${primary.ip} port=${primary.port} user=${user} password=${password}`;
  for (const standby of hosts.slice(1)) {
    const directory = directoryOf(standby);
    cpSync(directoryOf(primary), directory, { recursive: true });
    writeFileSync(join(directory, 'standby.signal'), '');
    writeFileSync(join(directory, 'postgresql.auto.conf'), `primary_conninfo = '${source}'\n`);
  }
  for (const host of hosts) {
    const command = ['postgres', '-D', directoryOf(host), '-h', host.ip, '-p', `${host.port}`];
    // After SIGKILL, the server's other processes and its shared memory would remain.
    startProgram(testbed, [...host.launcher, ...asUser], command, 'SIGQUIT');
    const isReady = [...host.launcher, 'pg_isready', '-h', host.ip, '-p', `${host.port}`];
    await waitFor('PostgreSQL to start', () => runProgram(isReady).catch(() => undefined));
  }
  const version = /[\d.]+/.exec(await runProgram(['postgres', '--version']))?.[0] ?? '';
  return { version, findLeader: async () => primary };
};

export async function connectToPrimary({ ip: host, port }: Host, password: string) {
  const open = async () => {
    const options = { host, port, user, password, database: 'postgres', pipeline: true };
    const client = new pg.Client(options);
    await client.connect();
    return client;
  };
  const admin = await open();
  await waitFor('both standbys to stream', async () => {
    const standbys = "SELECT FROM pg_stat_replication WHERE sync_state = 'quorum'";
    return (await admin.query(`${standbys} AND state = 'streaming'`)).rowCount === 2;
  });
  return { admin, clientsFor: connectionPool(open) };
}

export const openShop: Required<System>['openShop'] = async (primary, password) => {
  const { admin, clientsFor } = await connectToPrimary(primary, password);
  await createShop(admin);
  return {
    connect: async ({ connections }) => (await clientsFor(connections)).map(orderCommandsOf),
    readTotals: () => readTotals(admin),
    sendReceipts: () => sendReceipts(admin),
  };
};

export const openBank: System['openBank'] = async (primary, password) => {
  const { admin, clientsFor } = await connectToPrimary(primary, password);
  // The free space in each page lets an update leave the index unchanged.
  await admin.query(`CREATE TABLE accounts (id integer PRIMARY KEY, balance bigint NOT NULL)
    WITH (fillfactor = 80)`);
  await admin.query(`INSERT INTO accounts SELECT generate_series(0, ${accountCount - 1}), 0`);
  await admin.query('VACUUM ANALYZE accounts');
  return {
    connect: async ({ connections }) =>
      (await clientsFor(connections)).map(
        (client) => (payer, payee, amount) =>
          client.query({ ...transferStatement, values: [payer, payee, amount] }),
      ),
    async readBalances() {
      const select = 'SELECT balance FROM accounts ORDER BY id';
      const { rows } = await admin.query<{ balance: string }>(select);
      return rows.map(({ balance }) => Number(balance));
    },
  };
};
