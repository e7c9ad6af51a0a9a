/** The replicas of one child process, with a state machine that blocks on request. */
import { join } from 'node:path';
import { type PeerAddress, type Replica, startReplica, typed } from '@rsl/core';
import { fileLog } from '@rsl/log-file';
import { tcp } from '@rsl/transport-tcp';
import { LatencyProbe, type BlockCommand, measureThroughput } from './client.ts';
import type {
  ThroughputResult,
  BlockingReplicaStatus,
  ProbeStats,
  OpenGroupOptions,
  BlockingReplicasOptions,
} from './types.ts';

const nothing = new Int32Array(new SharedArrayBuffer(4));

function sumOfAdds(id: number) {
  let total = 0;
  return typed({
    execute: (command: BlockCommand) => {
      if (command.kind === 'add') return (total += 1);
      // This thread stands still, as in a long call of the operating system, and takes no time of
      // the others' on a machine with few processors.
      if (command.id === id) Atomics.wait(nothing, 0, 0, command.ms);
      return total;
    },
    snapshot: () => total,
    restore: (state: number) => {
      total = state;
    },
  });
}

interface Member {
  readonly replica: Replica<BlockCommand, number>;
  readonly encodedAdd: Uint8Array;
  client?: LatencyProbe;
}

/** One replica per group. The parent process calls these methods. */
export class BlockingReplicas {
  readonly #setup: BlockingReplicasOptions;
  readonly #groups = new Map<string, Member>();

  constructor(setup: BlockingReplicasOptions) {
    this.#setup = setup;
  }

  async open(group: string, { folder, members }: OpenGroupOptions): Promise<void> {
    const { id, isolation } = this.#setup;
    const stateMachine = sumOfAdds(id);
    const replica = await startReplica({
      group,
      self: id,
      isolation,
      stateMachine,
      log: fileLog(join(folder, String(id))),
      transport: tcp(String(members.find((m) => m.id === id)?.addresses['tcp'])),
      peers: members.filter((m) => m.id !== id),
    });
    const encodedAdd = stateMachine.codec.encodeCommand({ kind: 'add' });
    this.#groups.set(group, { replica, encodedAdd });
  }

  async bootstrap(group: string, members: readonly PeerAddress[]): Promise<void> {
    await this.#in(group).replica.bootstrap(members);
  }

  status(group: string): BlockingReplicaStatus {
    const { ballot, counters, executedThrough, leader } = this.#in(group).replica.status();
    const { appends = 0, framesSent = 0 } = counters;
    return { leader, round: ballot.round, appends, framesSent, executedThrough };
  }

  startProbe(group: string): void {
    const member = this.#in(group);
    member.client = new LatencyProbe(member.replica);
  }

  stopProbe(group: string): ProbeStats {
    const { client } = this.#in(group);
    if (client === undefined) throw new Error(`group ${group} has no client; call begin first`);
    return client.stop();
  }

  async block(group: string, ms: number): Promise<void> {
    const command = { kind: 'block', id: this.#setup.id, ms } as const;
    await this.#in(group).replica.propose(command, { timeoutMs: ms + 60_000 });
  }

  measureThroughput(group: string, ms: number): Promise<ThroughputResult> {
    const { encodedAdd, replica } = this.#in(group);
    return measureThroughput(replica, encodedAdd, ms);
  }

  async close(group: string): Promise<void> {
    const { replica } = this.#in(group);
    this.#groups.delete(group);
    await replica.close();
  }

  #in(group: string): Member {
    const member = this.#groups.get(group);
    if (member === undefined) throw new Error(`group ${group} is not open; call open first`);
    return member;
  }
}
