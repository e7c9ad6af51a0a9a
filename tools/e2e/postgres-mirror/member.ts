/** One member of the bank's group. The argument has its options as JSON. */
import { type MemberAddresses, startNode } from '@rsl/node';
import { releases } from './bank.ts';

export interface MemberOptions {
  readonly id: number;
  readonly release: keyof typeof releases;
  readonly members: MemberAddresses;
  readonly dataDir: string;
}

const { release, ...options } = JSON.parse(process.argv[2] ?? '') as MemberOptions;
await startNode({ ...options, machine: releases[release] });
