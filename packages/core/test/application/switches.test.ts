/** Tests what a switch of releases does to the settings, the checksums and pending commands. */
import { Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import { withReleases } from '@rsl/fixtures/core/with-releases.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { StateMachineRunner } from '../../src/application/state-machine-runner.ts';
import { type OpenedPosition, StoredState } from '../../src/application/stored-state.ts';
import { sealBatch } from '../../src/codec/batch.ts';
import { encodeSubBatch } from '../../src/codec/sub-batch.ts';
import { ReleaseMonitor } from '../../src/engine/members/release-monitor.ts';
import { defaultLimits as limits } from '../../src/limits.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { encodeControl } from '../../src/sessions/control.ts';
import { ballot } from '../paxos/fixture.ts';

function batchWithSwitch(timeMs: number, number: number, id: string) {
  const header = { origin: 0, runId: 0, firstSequence: 0, isControl: true };
  const control = encodeControl({ kind: 'switch', number, id, version: 1 });
  return sealBatch(timeMs, ballot(1, 1), [encodeSubBatch(header, [control])]);
}

/** Executes one switch per slot. Each is given as its number and its release. */
function executeSwitches(switches: [number, string][], { failing = '', skip = 0 } = {}) {
  const attempted: string[] = [];
  const machine = withReleases('a');
  machine.releases.switchTo = (id) => (attempted.push(id), id === failing ? 'it threw' : undefined);
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const runner = new StateMachineRunner(machine, 1, proposals, { skip: new Set([skip]) });
  for (const [i, [number, id]] of switches.entries())
    runner.execute(i + 1, batchWithSwitch(i, number, id), true);
  return { attempted, release: runner.settings.release, checksums: runner.checksums.latest };
}

const fromAToB: [number, string][] = [
  [0, 'a'],
  [1, 'b'],
];

test('a skipped switch runs no code, and marks its release as failed', () => {
  const { attempted, release } = executeSwitches(fromAToB, { skip: 2 });
  expect(attempted).toEqual(['a']);
  expect(release).toEqual({ number: 2, slot: 2, id: 'a', failedId: 'b' });
});

test('a switch that another has overtaken has no effect', () => {
  const { release } = executeSwitches([...fromAToB, [1, 'c']]);
  expect(release).toEqual({ number: 2, slot: 2, id: 'b', failedId: undefined });
});

test('the checksums reveal a switch that fails on one replica, even if it writes nothing', () => {
  const failed = executeSwitches(fromAToB, { failing: 'b' });
  expect(failed.checksums).not.toEqual(executeSwitches(fromAToB).checksums);
});

test('the end of a session does not overtake the commands that a switch makes stale', async () => {
  let own = 'a';
  const cluster = await new Cluster({ machine: () => withReleases(own, ['a', 'b']) }).createGroup();
  onTestFinished(() => cluster.close());
  await cluster.replica(1).propose(Uint8Array.of(0));
  own = 'b';
  for (const id of [1, 2]) {
    await cluster.stop(id);
    await cluster.start(id);
    await cluster.replica(id).barrier('linearizable');
  }
  await (await cluster.leader()).transferLeadership(1);
  const leader = await cluster.leader();
  const session = await leader.openSession();
  const slot = leader.executedThrough;
  cluster.latencyMs = 40;
  await cluster.stop(3);
  await until('the proposal of the switch', () => leader.status().proposedThrough > slot);
  expect(leader.status().release?.active).toBe('a');
  await Promise.all([session.propose(Uint8Array.of(1)), session.close()]);
  expect(leader.status().release?.active).toBe('b');
});

test('a release stays missing until a snapshot covers the switch to it', () => {
  // The protocol may reach the switch before the engine has handled the install that precedes it.
  const deps = { self: 1, installed: withReleases('a'), application: { onReleaseMissing() {} } };
  const monitor = new ReleaseMonitor({ ...deps, alarms: { set() {} } } as never);
  expect(monitor.tryAdmit(8, batchWithSwitch(0, 1, 'b'))).toBe(false);
  monitor.onSnapshotInstalled(7);
  expect(monitor.missing).toBe('b');
  monitor.onSnapshotInstalled(8);
  expect(monitor.missing).toBeUndefined();
});

describe('a state on disk, of which only release b hashes the writes,', () => {
  const ids = ['a', 'a', 'b', 'b', 'b', 'b'];

  function start(position: OpenedPosition = { slot: 0 }, differsIn = 0) {
    const machine = withReleases('b');
    const activate = (id?: string) =>
      void Object.assign(machine.releases, { hashesStore: id === 'b' });
    const member = { position };
    Object.assign(machine.releases, { activate, switchTo: activate });
    Object.assign(machine, { endSlot: (context: OpenedPosition) => (member.position = context) });
    const stored = new StoredState('group', position);
    if (position.slot > 0) stored.status = 'trusted';
    const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
    const runner = new StateMachineRunner(machine, 1, proposals, { stored });
    const runThrough = (last: number) => {
      for (let slot = runner.executedThrough + 1; slot <= last; slot += 1) {
        Object.assign(machine.releases, { slotChecksum: Number(slot === differsIn) });
        runner.execute(slot, batchWithSwitch(slot, slot - 1, ids[slot - 1] as string), false);
      }
      return { checksums: runner.checksums, position: member.position };
    };
    return runThrough;
  }

  test.each([1, 2, 3, 4, 5])('has the common checksums after a restart at slot %i', (slot) => {
    const expected = start()(6);
    const restarted = start(start()(slot).position)(6);
    expect(expected.checksums.latest).toBeDefined();
    expect(restarted.checksums.latest).toEqual(expected.checksums.latest);
    expect(restarted.position.history).toBe(expected.position.history);
  });

  test('keeps the format of its history, and raises no alarm, until the switch', () => {
    const before = start()(2);
    expect(before.position.history).toMatch(/^group\/2\/[\da-f]{8}$/);
    expect(before.checksums.compare(start()(3).checksums)).toBeUndefined();
  });

  test('cannot hide a difference at any point of a restart', () => {
    const runThrough = start(start({ slot: 0 }, 4)(5).position);
    for (const slot of [1, 4, 5, 6])
      expect(runThrough(slot).checksums.compare(start()(6).checksums)?.difference).toBeDefined();
  });
});
