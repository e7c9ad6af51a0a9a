/** Operates the application through the library calls that each of its members offers over HTTP. */
import { fileURLToPath } from 'node:url';
import { deserialize } from 'node:v8';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import type { Operations } from './application-process.ts';
import { expectedApplicationState } from './application-workload.ts';
import type { Member } from './member.ts';
import type { Subject } from './subject.ts';

async function call<Name extends keyof Operations>(
  member: Member,
  name: Name,
  ...args: Parameters<Operations[Name]>
): Promise<Awaited<ReturnType<Operations[Name]>>> {
  const request = { method: 'POST', body: JSON.stringify(args) };
  const response = await fetch(`http://${member.clientAddress}/${name}`, request);
  if (!response.ok) throw new Error(`${name} failed on ${member.label}: ${await response.text()}`);
  return deserialize(Buffer.from(await response.arrayBuffer()));
}

export const applicationSubject: Subject = {
  name: 'application',
  programOf: () => fileURLToPath(new URL('application-process.ts', import.meta.url)),
  usesTls: true,
  hasMigration: true,
  expectedState: expectedApplicationState,
  async readState(member, writer) {
    const isIdle = async (): Promise<boolean> => {
      const { effects, timers } = await call(member, 'status');
      return [...effects, ...timers].every(({ pending }) => pending === 0);
    };
    await pWaitFor(isIdle, waitOptions(`the timers and effects of ${member.label}`, 100));
    return call(member, 'state', writer);
  },
  status: (member) => call(member, 'status'),
  createGroup: (member) => call(member, 'createGroup'),
  waitUntilCanStop(member) {
    const canStop = async (): Promise<boolean> => (await call(member, 'canStop')).canStop;
    return pWaitFor(canStop, waitOptions(`a quorum without ${member.label}`, 100));
  },
  transferLeadership: (via, to) => call(via, 'transferLeadership', to.id),
  replace: (via, removed, added) => call(via, 'replace', removed.id, added.server.memberSpec),
  saveSnapshot: (member) => call(member, 'saveSnapshot'),
  backUp: (member, directory) => call(member, 'backUp', directory),
};
