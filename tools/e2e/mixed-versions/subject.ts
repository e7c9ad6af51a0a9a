/** What the test needs from a program under test: rsl-server, or an application of the library. */
import type { Credentials } from '@rsl/certificates';
import type { ReplicaStatus } from '@rsl/core';
import type { Member } from './member.ts';
import type { Revision } from './revision.ts';

/**
 * A *writer* is a client that has its own part of the state, and runs numbered *rounds* of calls on
 * it. No round is idempotent, so the results show whether each earlier call executed exactly once.
 */
export interface Writer {
  /** Runs round 1, 2, … and throws if a call fails or has an unexpected result. */
  runRound(round: number): Promise<void>;
  /** Returns the ID of the member that the writer is connected to. */
  connectedMember(): Promise<number>;
  close(): Promise<void>;
}

export interface WriterOptions {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly connectTo: 'any' | 'leader';
  readonly tls?: Credentials;
}

/** One writer's state, as named parts. */
export type WriterState = Readonly<Record<string, unknown>>;

export interface Subject {
  readonly name: 'rsl-server' | 'application';
  /** The program takes the arguments of `rsl-server start` and `rsl-server restore`. */
  readonly programOf: (revision: Revision) => string;
  readonly usesTls: boolean;
  /** Whether the program has a second version of its machine; see `Member.machineVersion`. */
  readonly hasMigration: boolean;
  /** Creates a writer that is tied to one member, if the subject has such clients. */
  createPinnedWriter?(name: string, member: Member): Promise<Writer>;
  expectedState(rounds: number): WriterState;
  /** Reads the member's own copy of the state, linearizably, once no work is pending. */
  readState(member: Member, writer: string): Promise<WriterState>;
  status(member: Member): Promise<ReplicaStatus>;
  createGroup(member: Member): Promise<unknown>;
  waitUntilCanStop(member: Member): Promise<unknown>;
  transferLeadership(via: Member, to: Member): Promise<unknown>;
  replace(via: Member, removed: Member, added: Member): Promise<unknown>;
  saveSnapshot(member: Member): Promise<unknown>;
  backUp(member: Member, directory: string): Promise<unknown>;
}
