/** The sorted page of `bench tracker` in PostgreSQL, which is set up as for `bench compare`. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { sum } from '../../math.ts';
import type { Testbed } from '../../testbed.ts';
import { createHosts } from '../compare/hosts.ts';
import { connectToPrimary, start } from '../compare/postgresql.ts';
import type { PageServer } from './calls.ts';
import { type Card, createIssue, pageSize } from './issues.ts';

const connectionCount = 8;

const pageStatement = {
  name: 'page',
  text: `SELECT id, title, priority, assignee, "updatedAt" FROM issues
    WHERE project = $1 AND $2 = ANY (labels) AND ("updatedAt", id) < ($3, $4)
    ORDER BY "updatedAt" DESC, id DESC LIMIT ${pageSize}`,
};

export async function startPostgresql(testbed: Testbed, issueCount: number): Promise<PageServer> {
  const password = randomUUID();
  const running = await start(testbed, await createHosts(testbed, 0), password, 'orders');
  const { admin, clientsFor } = await connectToPrimary(await running.findLeader(), password);
  await admin.query(`CREATE TABLE issues (id integer PRIMARY KEY, project integer, title text,
    status text, priority integer, assignee text, "updatedAt" integer, labels text[],
    comments jsonb)`);
  await admin.query('INSERT INTO issues SELECT * FROM json_populate_recordset(NULL::issues, $1)', [
    JSON.stringify(Array.from({ length: issueCount }, (_, id) => createIssue(id))),
  ]);
  await admin.query('CREATE INDEX ON issues (project, "updatedAt", id)');
  await admin.query('VACUUM ANALYZE issues');

  const clients = await clientsFor(connectionCount);
  // The testbed stops the server while these are open. Any earlier failure also rejects a query.
  for (const client of [admin, ...clients]) client.on('error', () => {});
  const pids: number[] = [];
  for (const client of clients)
    pids.push((await client.query('SELECT pg_backend_pid() AS pid')).rows[0].pid);
  let callCount = 0;
  return {
    async readPage({ before, label, project }) {
      callCount += 1;
      const client = clients[callCount % connectionCount] as typeof admin;
      const values = [project, label, before.updatedAt, before.id];
      return (await client.query<Card>({ ...pageStatement, values })).rows;
    },
    // Each connection has a server process. Its `schedstat` starts with its CPU time in ns.
    cpuMs: async () =>
      sum(pids.map((pid) => parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10))) / 1e6,
  };
}
