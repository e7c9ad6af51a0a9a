/** Operates rsl-server through its command line, always that of the server's other revision. */
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { connect } from '../../cluster/connection.ts';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { Member } from './member.ts';
import { createRedisWriter, expectedRedisState, readRedisState } from './redis-workload.ts';
import { type Revision, workingTree } from './revision.ts';
import type { Subject } from './subject.ts';

const seconds = `${hangTimeoutMs / 1_000}`;
const timeout = ['--timeout', seconds];

const programOf = ({ root }: Revision): string => join(root, 'apps/server/dist/production/main.js');

async function withRedis<T>(member: Member, use: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = await connect(member.server.endpoint, hangTimeoutMs);
  return use(redis).finally(() => redis.disconnect());
}

export function createServerSubject(earlier: Revision): Subject {
  const cli = (member: Member, ...args: string[]): Promise<string> => {
    const revision = member.revision === earlier ? workingTree : earlier;
    const allArgs = [...args, '--address', member.server.address];
    return member.options.launcher.start(revision, programOf(revision), allArgs).exit;
  };
  return {
    name: 'rsl-server',
    programOf,
    usesTls: false,
    hasMigration: false,
    createPinnedWriter: async (name, { id, server }) =>
      createRedisWriter(name, await connect(server.endpoint, hangTimeoutMs), id),
    expectedState: expectedRedisState,
    readState: (member, writer) => withRedis(member, (redis) => readRedisState(redis, writer)),
    status: (member) => member.server.status(),
    createGroup: (member) => cli(member, 'create-group', ...timeout),
    waitUntilCanStop: (member) => cli(member, 'can-stop', '--wait', seconds),
    transferLeadership: (via, to) => cli(via, 'leader', 'transfer', `${to.id}`, ...timeout),
    async replace(via, removed, added) {
      await cli(via, 'members', 'replace', `${removed.id}`, added.server.memberSpec, ...timeout);
      await cli(via, 'members', 'list');
    },
    saveSnapshot: (member) => cli(member, 'snapshot', 'save'),
    backUp: (member, directory) => cli(member, 'backup', '--to', directory),
  };
}
