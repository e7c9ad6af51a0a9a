/** Runs a group with default settings on slow links and disks, and measures how it copes. */
import { expect } from 'vitest';
import { withSimulatedSystem } from '../../src/system/system-calls.ts';
import { ScriptFixture } from '../scripts/fixture.ts';

export interface Delays {
  readonly roundTripMs: number;
  readonly writeMs: number;
}

export interface DelayResults {
  /** How many elections it took until a leader stayed, after the delays had begun suddenly. */
  readonly onsetElections: number;
  /** The time from the leader's loss of power to the next acknowledged command. */
  readonly failoverMs: number;
  /** The same, a minute after the delays have ended. */
  readonly laterFailoverMs: number;
}

const noDelays: Delays = { roundTripMs: 0.1, writeMs: 0.1 };
const observationMs = 60_000;
const waitMsMax = 180_000;

class DelayedGroup extends ScriptFixture {
  #commandCount = 0;

  constructor(members: number, seed: number) {
    super(members, { limits: {}, timings: {}, seed, timeoutMs: waitMsMax });
  }

  get leader() {
    return this.processes.find(({ isLeader }) => isLeader);
  }

  /** The highest round that any replica has promised, which grows with each campaign. */
  get round(): number {
    return Math.max(...this.processes.map(({ replica }) => replica?.status().ballot.round ?? 0));
  }

  /** Proposes a command twice a second until one of them is acknowledged. Returns the time. */
  async write(): Promise<number> {
    const startMs = this.world.nowMs;
    const texts: string[] = [];
    let nextAtMs = startMs;
    await this.until('a command is acknowledged', () => {
      if (this.world.nowMs >= nextAtMs) texts.push(this.#proposeNext());
      if (this.world.nowMs >= nextAtMs) nextAtMs += 500;
      return texts.some((text) => this.outcomes.get(text) === 'done');
    });
    return Math.round(this.world.nowMs - startMs);
  }

  async keepWriting(forMs: number): Promise<void> {
    for (const endMs = this.world.nowMs + forMs; this.world.nowMs < endMs; await this.wait(500))
      this.#proposeNext();
  }

  #proposeNext(): string {
    const running = this.processes.filter(({ node }) => node !== undefined);
    const text = String((this.#commandCount += 1));
    this.propose(running[this.#commandCount % running.length]?.id ?? 0, text);
    return text;
  }

  /** Expects no campaign for a minute, half of it idle, and a verdict of health on every member. */
  async expectStableLeader(): Promise<void> {
    await this.until('all members are healthy', () => this.#isHealthy, /* stepMs */ 250);
    const [leader, round] = [this.leader?.id, this.round];
    await this.keepWriting(observationMs / 2);
    expect(this.#isHealthy).toBe(true);
    await this.wait(observationMs / 2);
    expect(this.#isHealthy).toBe(true);
    const verdict = this.process(1).call(({ replica }) => replica.canStop());
    expect(await this.finish('canStop answers', verdict)).toMatchObject({ canStop: true });
    await this.write();
    expect([this.leader?.id, this.round]).toEqual([leader, round]);
  }

  /** True if every verdict is `healthy`, or would be without the alarm about the delays. */
  get #isHealthy(): boolean {
    return this.processes.every(({ replica }) => {
      const { kind = 'unavailable', members = [] } = replica?.status().health ?? {};
      const faults = members.flatMap(({ alarms, problem }) => [...alarms, problem ?? []].flat());
      return kind !== 'unavailable' && faults.every((fault) => fault === 'timeouts-grown');
    });
  }

  /** Cuts the leader's power, which closes no connection, and restarts it after the failover. */
  async failOver(): Promise<number> {
    const leader = this.process(this.leader?.id ?? 0);
    leader.losePower();
    const tookMs = await this.write();
    leader.start();
    return tookMs;
  }

  get hasTimeoutAlarms(): boolean[] {
    return this.processes.map(({ id }) =>
      this.replica(id)
        .status()
        .alarms.some(({ kind }) => kind === 'timeouts-grown'),
    );
  }
}

/** Fails unless a leader stays after the delays begin, after a failover, and after they end. */
export function runWithSuddenDelays(delays: Delays, members = 3, seed = 0): Promise<DelayResults> {
  return withSimulatedSystem(async () => {
    const group = new DelayedGroup(members, seed);
    group.setDelays(noDelays);
    await group.createGroup();
    await group.write();
    await group.keepWriting(2_000);
    const { electionCount } = group;
    group.setDelays(delays);
    await group.keepWriting(5_000 + 5 * (delays.roundTripMs + delays.writeMs));
    await group.expectStableLeader();
    const onsetElections = group.electionCount - electionCount;
    // The alarm begins at twice the configured timeout, which four times 150 ms reaches.
    const voteMs = delays.roundTripMs + delays.writeMs;
    if (voteMs < 100 || voteMs > 300) expect(group.hasTimeoutAlarms).not.toContain(voteMs < 100);
    const failoverMs = await group.failOver();
    await group.expectStableLeader();
    group.setDelays(noDelays);
    await group.wait(observationMs);
    expect(group.hasTimeoutAlarms).not.toContain(true);
    return { onsetElections, failoverMs, laterFailoverMs: await group.failOver() };
  });
}

/** Fails unless a group that is slow from its creation on elects a leader that stays. */
export function runWithDelaysFromStart(delays: Delays, members = 3, seed = 0): Promise<void> {
  return withSimulatedSystem(async () => {
    const group = new DelayedGroup(members, seed);
    group.setDelays(delays);
    await group.createGroup();
    await group.expectStableLeader();
  });
}

/** The longest election timeout, and a second one in case the first campaigns collide. */
export const fastFailoverMsMax = 1_300;
