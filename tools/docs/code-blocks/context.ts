/** Names that many excerpts use without defining them. A context imports them from `#context`. */
import type { ReplicaOptions, StateMachine } from '@rsl/core';
import type { Machine } from '@rsl/machine';
import type { NodeOptions, RslNode } from '@rsl/node';

export { readFileSync } from 'node:fs';
export { startReplica } from '@rsl/core';
export { connect, startNode } from '@rsl/node';
export type { Send } from '@rsl/core/src/paxos/effect.ts';
export type { LogRecord } from '@rsl/core/src/paxos/log-record.ts';
export type { ReplicaId } from '@rsl/core/src/paxos/membership.ts';
export type { DurableMessage, VolatileMessage } from '@rsl/core/src/paxos/messages.ts';

export declare const machine: Machine<{ count: number }>;
export declare const stateMachine: StateMachine;
export declare const node: RslNode<typeof machine>;
export declare const options: NodeOptions<typeof machine>;
export declare const id: number, self: number, group: string, dataDir: string;
export declare const members: Record<number, string>, addresses: string[];
export declare const key: Buffer, cert: Buffer, ca: Buffer;
export declare const log: NonNullable<ReplicaOptions<unknown, unknown>['log']>;
export declare const transport: NonNullable<ReplicaOptions<unknown, unknown>['transport']>;
