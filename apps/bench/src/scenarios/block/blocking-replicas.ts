/** Runs the replicas of one child process. A `block` command stalls their state machine. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { type PeerAddress, type Replica, startReplica } from '@rsl/core';
import { defineMachine, type Invocation } from '@rsl/machine';
import { fileLog } from '@rsl/log-file';
import { tcp } from '@rsl/transport-tcp';
import type { MemberSetup } from '../../process-group.ts';
import { measureMaxThroughput } from '../shared/open-loop.ts';
import { LatencyProbe, type ProbeStats } from './client.ts';

export interface BlockingReplicasOptions extends MemberSetup {
  readonly isolation: 'inline' | 'thread';
}

interface BlockingReplicaStatus {
  readonly leader: number | undefined;
  /** The round of the current ballot. It increases with each election. */
  readonly round: number;
  /** The number of log appends. One append may make several votes durable. */
  readonly appends: number;
  readonly framesSent: number;
  readonly executedThrough: number;
}

const sleepCell = new Int32Array(new SharedArrayBuffer(4));

/** `add` increments a counter. `block` stalls the state machine of replica `id` for `ms`. */
const defineCounter = (self: number) =>
  defineMachine({
    state: () => ({ total: 0 }),
    commands: {
      add: (state) => (state.total += 1),
      block(_, { id, ms }: { id: number; ms: number }) {
        // Blocks like a long system call, without taking CPU time from the other processes.
        if (id === self) Atomics.wait(sleepCell, 0, 0, ms);
      },
    },
  });

interface LocalReplica {
  readonly replica: Replica<Invocation, unknown>;
  readonly encodedAdd: Uint8Array;
  probe?: LatencyProbe;
}

/** Holds this process's replica of each group. The parent process calls these methods. */
export class BlockingReplicas {
  readonly #options: BlockingReplicasOptions;
  readonly #groups = new Map<string, LocalReplica>();

  constructor(options: BlockingReplicasOptions) {
    this.#options = options;
  }

  async open(group: string, members: readonly PeerAddress[]): Promise<void> {
    const { dataDir, id, isolation } = this.#options;
    const stateMachine = defineCounter(id).create();
    const replica = await startReplica({
      group,
      self: id,
      isolation,
      stateMachine,
      log: fileLog(mkdtempSync(join(dataDir, group))),
      transport: tcp(String(members.find((member) => member.id === id)?.addresses['tcp'])),
      peers: members.filter((member) => member.id !== id),
    });
    const encodedAdd = stateMachine.codec.encodeCommand({ name: 'add' });
    this.#groups.set(group, { replica, encodedAdd });
  }

  async createGroup(group: string, members: readonly PeerAddress[]): Promise<void> {
    await this.#getLocal(group).replica.createGroup(members);
  }

  status(group: string): BlockingReplicaStatus {
    const { ballot, counters, executedThrough, leader } = this.#getLocal(group).replica.status();
    const { appends = 0, framesSent = 0 } = counters;
    return { leader, round: ballot.round, appends, framesSent, executedThrough };
  }

  leader(group: string): number | undefined {
    return this.status(group).leader;
  }

  startProbe(group: string): void {
    const local = this.#getLocal(group);
    local.probe = new LatencyProbe(local.replica);
  }

  stopProbe(group: string): ProbeStats {
    const { probe } = this.#getLocal(group);
    if (probe === undefined) throw new Error(`group ${group} has no probe; call startProbe first`);
    return probe.stop();
  }

  async block(group: string, ms: number): Promise<void> {
    const command = { name: 'block', args: { id: this.#options.id, ms } };
    await this.#getLocal(group).replica.propose(command, { timeoutMs: ms + 60_000 });
  }

  measureThroughput(group: string, ms: number): Promise<number> {
    const { encodedAdd, replica } = this.#getLocal(group);
    const commands = Array.from({ length: 2_000 }, () => encodedAdd);
    return measureMaxThroughput(replica, commands, { callsInFlight: 20, ms });
  }

  async close(group: string): Promise<void> {
    const { replica } = this.#getLocal(group);
    this.#groups.delete(group);
    await replica.close();
  }

  #getLocal(group: string): LocalReplica {
    const local = this.#groups.get(group);
    if (local === undefined) throw new Error(`group ${group} is not open; call open first`);
    return local;
  }
}
