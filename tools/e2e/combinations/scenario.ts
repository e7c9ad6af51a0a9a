/** The scenario that every supported combination must pass: write, fail over, restart, catch up. */
import assert from 'node:assert/strict';
import { silentLogger } from '@rsl/core';
import { connect } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { type Environment, firstMembers, Group, groupName, joiner, type Member } from './group.ts';
import type { journal } from './journal.ts';
import { type Combination, nameOf, refusedOption } from './list.ts';

const patiently = { timeoutMs: hangTimeoutMs };

/** Runs the scenario, or checks that an unsupported combination is refused. Prints the result. */
export async function checkCombination(
  combination: Combination,
  environment: Environment,
): Promise<'passed' | 'failed'> {
  const group = new Group(combination, environment);
  const option = refusedOption(combination);
  const startedMs = performance.now();
  try {
    if (option === undefined) await new Scenario(group).run();
    else
      await assert.rejects(group.start(1), {
        code: 'RSL_INVALID_OPTION',
        option,
        message: /'inline'/,
      });
    const detail =
      option === undefined ? `${Math.round(performance.now() - startedMs)} ms` : 'refused';
    console.log(`passed ${nameOf(combination)}: ${detail}`);
    return 'passed';
  } catch (error) {
    console.log(`FAILED ${nameOf(combination)}:`, error);
    for (const { replica } of group.running.values())
      console.log(JSON.stringify(replica.status(), withBigInts));
    return 'failed';
  } finally {
    await group.close();
  }
}

const withBigInts = (_: string, value: unknown): unknown =>
  typeof value === 'bigint' ? `${value}` : value;

class Scenario {
  readonly #group: Group;
  readonly #acknowledged: string[] = [];

  constructor(group: Group) {
    this.#group = group;
  }

  async run(): Promise<void> {
    const group = this.#group;
    const { parts, transport } = group.combination;
    const [first] = await Promise.all(firstMembers.map((id) => group.start(id)));
    await first?.replica.createGroup(
      firstMembers.map((id) => group.peerOf(id)),
      patiently,
    );
    await this.#writeAndCheck('first');

    const { id, store } = await this.#findLeader();
    await group.stop(id);
    await this.#writeAndCheck('after the failover');
    if (parts.includes('snapshots')) await Promise.all(this.#members.map(truncateLog));

    const restarted = await group.start(id);
    assert.equal(restarted.replica.status().store, store, 'the store has lost its identity');
    await this.#check(restarted);
    assert.equal(group.downloaders.has(id), parts.includes('snapshots'), 'snapshot download');

    // From here on, no command is decided without the vote of the restarted member.
    const [other = 0, last = 0] = firstMembers.filter((member) => member !== id);
    if (parts.includes('configChange')) {
      await group.start(joiner);
      await restarted.changes.change({ remove: [last], add: [group.peerOf(joiner)] }, patiently);
      await group.stop(last);
    }
    await group.stop(other);
    await this.#writeAndCheck('with a bare quorum');
    if (transport === 'shared endpoint') await this.#checkClient();
  }

  get #members(): readonly Member[] {
    return [...this.#group.running.values()];
  }

  async #findLeader() {
    const statuses = () => this.#members.map(({ replica }) => replica.status());
    let leader = statuses().at(0);
    await pWaitFor(() => {
      leader = statuses().find(({ state }) => state === 'leader');
      return leader !== undefined;
    }, waitOptions('a leader'));
    assert.ok(leader !== undefined);
    return { id: leader.self, store: leader.store };
  }

  async #writeAndCheck(phase: string): Promise<void> {
    for (const { commands, replica } of this.#members) {
      const entry = `${phase}, through member ${replica.id}`;
      assert.equal(await commands.append(entry, patiently), this.#acknowledged.push(entry));
    }
    await Promise.all(this.#members.map((member) => this.#check(member)));
  }

  async #check({ queries }: Pick<Member, 'queries'>): Promise<void> {
    assert.deepEqual(await queries.entries(undefined, patiently), this.#acknowledged);
  }

  async #checkClient(): Promise<void> {
    const addresses = this.#members.map(({ replica }) => this.#group.addressOf(replica.id).client);
    const client = connect<typeof journal>({ group: groupName, addresses, logger: silentLogger });
    try {
      await this.#check(client);
    } finally {
      await client.close();
    }
  }
}

/** Afterwards, a member that has missed a command can catch up only from a snapshot. */
async function truncateLog({ replica, snapshots }: Member): Promise<void> {
  const { meta } = await snapshots.saveNow();
  await pWaitFor(() => replica.status().firstSlot >= meta.slot, waitOptions('log truncation'));
}
