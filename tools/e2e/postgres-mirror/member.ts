/** One member of the bank's group. The argument has its options as JSON. */
import { type NodeOptions, startNode } from '@rsl/node';
import { releases } from './bank.ts';

export interface MemberOptions extends Pick<NodeOptions, 'id' | 'members' | 'snapshots'> {
  readonly release: keyof typeof releases;
  readonly dataDir: string;
}

const { release, ...options } = JSON.parse(process.argv[2] ?? '') as MemberOptions;
await startNode({ ...options, machine: releases[release] });
