/** The two programs that the soak test runs, and how it operates a group of each. */
import { fileURLToPath } from 'node:url';
import type { ReplicaStatus } from '@rsl/core';
import type { SavedSnapshot } from '@rsl/snapshot';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import { createGroup, type ServerProcess, serverProgramPath } from '../../cluster/servers.ts';
import type { Operation } from './machine-node.ts';

export interface Program {
  readonly name: 'machine' | 'server';
  readonly path: string;
  readonly nodeOptions: string;
  extraArgs(adminPort: number): string[];
  create(first: ServerProcess): Promise<unknown>;
  status(member: ServerProcess): Promise<ReplicaStatus>;
  save(member: ServerProcess): Promise<SavedSnapshot>;
  transfer(member: ServerProcess, to: number): Promise<unknown>;
  /** May be repeated after a failure. */
  replace(kept: ServerProcess[], removed: ServerProcess, added: ServerProcess): Promise<unknown>;
}

const MiB = 1024 * 1024;

export const machineProgram: Program = {
  name: 'machine',
  path: fileURLToPath(new URL('./machine-node.ts', import.meta.url)),
  nodeOptions: `--import=${new URL('../../repo/build/run-sources.mjs', import.meta.url).href}`,
  extraArgs: () => [],
  create: (first) => callNode(first, 'create'),
  status: (member) => callNode(member, 'status'),
  save: (member) => callNode(member, 'save'),
  transfer: (member, to) => callNode(member, 'transfer', to),
  replace: ([first], removed, added) =>
    callNode(first as ServerProcess, 'replace', removed.id, added.memberSpec),
};

export const serverProgram: Program = {
  name: 'server',
  path: serverProgramPath('production'),
  nodeOptions: '',
  extraArgs: (adminPort) =>
    [
      `--admin 127.0.0.1:${adminPort} --snapshot-every-bytes ${8 * MiB} --retain-slots 50`,
      `--election-timeout-ms 3000 --timeout-ms ${hangTimeoutMs} --disk-stall-ms ${hangTimeoutMs}`,
    ].flatMap((flags) => flags.split(' ')),
  create: (first) => createGroup([first]),
  status: (member) => member.call('node.status'),
  save: (member) => member.call('snapshot.save'),
  transfer: (member, to) => member.call('leader.transfer', { to }, { timeoutMs: 30_000 }),
  replace: (kept, removed, added) =>
    new MembershipOperator([...kept, removed, added]).changeMembers(
      [...kept, added].map(({ id }) => id),
    ),
};

async function callNode<T>(member: ServerProcess, ...call: [Operation, ...unknown[]]): Promise<T> {
  const { host, port } = member.endpoint;
  const request = { method: 'POST', body: JSON.stringify(call) };
  const response = await fetch(`http://${host}:${port}`, request);
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as T;
}
