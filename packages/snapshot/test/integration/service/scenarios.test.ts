/** Tests the main use cases of `SnapshotService`: startup, a bounded log, and operator control. */
import { StandaloneLog } from '@rsl/fixtures/core/standalone-machine.ts';
import { DigestMachine, MemorySnapshotDisk } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { KeyValueMachine } from '../../key-value-machine.ts';
import { membershipOf, ServiceFixture, nextTurn } from '../../service-fixture.ts';

describe('starting from a snapshot', () => {
  test('a replica that restarts loads its snapshot and executes the slots after it', async () => {
    const disk = new MemorySnapshotDisk();
    const first = await new ServiceFixture(new KeyValueMachine()).start(disk, { everySlots: 40 });
    await first.run(100);
    await first.until('saved', () => first.slots[0] === 80);
    await first.close();

    const second = await new ServiceFixture(new KeyValueMachine(), first.log).start(disk);
    expect(second.machine.executed).toEqual(Array.from({ length: 20 }, (_, i) => 81 + i));
    expect(second.machine.entries).toEqual(first.machine.entries);
    expect(second.responsesOf('snapshots').at(-1)?.snapshots[0]?.slot).toBe(80);
    await second.close();
  });

  test('a replica restarts from a peer’s snapshot, and skips older log records', async () => {
    const source = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
    await source.run(60);
    const { meta } = await source.service.saveNow();
    await source.run(10);

    // This replica has executed only 7 slots when it installs the snapshot.
    const disk = new MemorySnapshotDisk();
    const log = source.log.copy();
    const lagging = new ServiceFixture(new KeyValueMachine(), new StandaloneLog());
    await lagging.start(disk);
    for (let slot = 1; slot <= 7; slot += 1) lagging.execute(`${slot % 50}=${slot}`);
    await lagging.copyFrom(source, meta);
    const { slot, membership } = await lagging.request({ kind: 'install', meta }, 'installed');
    expect([slot, membership]).toEqual([60, meta.membership]);
    expect(lagging.standalone.state.executedThrough).toBe(60);
    await lagging.close();

    const restarted = await new ServiceFixture(new KeyValueMachine(), log).start(disk);
    expect(restarted.machine.executed).toEqual([61, 62, 63, 64, 65, 66, 67, 68, 69, 70]);
    expect(restarted.machine.entries).toEqual(source.machine.entries);
    for (const fixture of [source, restarted]) await fixture.close();
  });

  test('a replica starts from a snapshot that is ahead of its whole log', async () => {
    const source = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
    await source.run(30);
    const { meta } = await source.service.saveNow();
    const disk = new MemorySnapshotDisk();
    const lagging = await new ServiceFixture(new KeyValueMachine()).start(disk);
    await lagging.copyFrom(source, meta);
    await lagging.close();
    const restarted = await new ServiceFixture(new KeyValueMachine(), new StandaloneLog()).start(
      disk,
    );
    expect(restarted.standalone.state.executedThrough).toBe(30);
    expect(restarted.machine.executed).toEqual([]);
    expect(restarted.machine.entries).toEqual(source.machine.entries);
    for (const fixture of [source, restarted]) await fixture.close();
  });
});

describe('a bounded log', () => {
  test('disk usage and restart work stay bounded under continuous load', async () => {
    const disk = new MemorySnapshotDisk();
    const fixture = await new ServiceFixture(new KeyValueMachine()).start(disk, {
      everySlots: 200,
      keep: 2,
    });
    let peakLogBytes = 0;
    let peakSnapshotBytes = 0;
    for (let i = 0; i < 5_000; i += 1) {
      await fixture.run(1);
      // Truncate up to the oldest retained snapshot, as the protocol would.
      if (fixture.slots.length === 2) fixture.log.truncate((fixture.slots[1] as number) + 1);
      peakLogBytes = Math.max(peakLogBytes, fixture.log.bytes);
      peakSnapshotBytes = Math.max(peakSnapshotBytes, disk.bytes);
    }
    const bytesPerSlot = 32 + 32 + 4 + 8;
    expect(peakLogBytes).toBeLessThan(4 * 200 * bytesPerSlot);
    expect(peakSnapshotBytes).toBeLessThan(4 * 1_000);
    expect(fixture.slots).toEqual([5_000, 4_800]);
    expect(fixture.log.firstSlot).toBe(4_801);
    fixture.execute('last=1');
    await fixture.close();

    const restarted = await new ServiceFixture(new KeyValueMachine(), fixture.log).start(disk);
    expect(restarted.machine.executed).toEqual([5_001]);
    expect(restarted.machine.entries).toEqual(fixture.machine.entries);
    await restarted.close();
  });
});

describe('saving without blocking commands', () => {
  test('commands continue during a large save, and do not affect the snapshot', async () => {
    const disk = new MemorySnapshotDisk();
    const fixture = await new ServiceFixture(new KeyValueMachine()).start(disk);
    const large = 'x'.repeat(100);
    for (let slot = 0; slot < 100; slot += 1) {
      fixture.execute(...Array.from({ length: 1_000 }, (_, i) => `${slot}.${i}=${large}`));
    }
    const expected = fixture.machine.entries;
    const saved = fixture.service.saveNow();
    let slotsDuringSave = 0;
    let isSaved = false;
    void saved.then(() => (isSaved = true));
    while (!isSaved) {
      fixture.execute(
        `${slotsDuringSave % 100}.${slotsDuringSave % 1_000}=changed`,
        `new${slotsDuringSave}=1`,
      );
      slotsDuringSave += 1;
      await nextTurn();
    }
    const { meta } = await saved;
    expect(meta.slot).toBe(100);
    expect(meta.bytes).toBeGreaterThan(100_000 * 100);
    // The save yields to the event loop after the chunk that completes each 256 KiB.
    expect(slotsDuringSave).toBeGreaterThan(meta.bytes / (2 * 256 * 1024));
    const other = await new ServiceFixture(new KeyValueMachine(), new StandaloneLog()).start(disk);
    expect(other.machine.entries).toEqual(expected);
    for (const instance of [fixture, other]) await instance.close();
  });

  test('with followersOnly, a leader does not save', async () => {
    const options = { everySlots: 10, followersOnly: true };
    const leader = new ServiceFixture(new DigestMachine());
    leader.membership = membershipOf(3);
    await leader.start(new MemorySnapshotDisk(), options);
    leader.execute();
    leader.sendRequest({ kind: 'leadership-changed', isLeader: true });
    await leader.run(50);
    expect(leader.slots).toEqual([]);
    // It saves once it becomes a follower. A leader that is the only member also saves.
    leader.sendRequest({ kind: 'leadership-changed', isLeader: false });
    await leader.until('saved', () => leader.slots.length === 1);
    const soleMember = await new ServiceFixture(new DigestMachine()).start(
      new MemorySnapshotDisk(),
      options,
    );
    soleMember.execute();
    soleMember.sendRequest({ kind: 'leadership-changed', isLeader: true });
    await soleMember.run(30);
    await soleMember.until('saved', () => soleMember.slots.length > 0);
    for (const fixture of [leader, soleMember]) await fixture.close();
  });
});

describe('operator control', () => {
  test('saveNow saves the current state and returns its location', async () => {
    const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
    await fixture.run(7);
    const { meta, location } = await fixture.service.saveNow();
    expect([meta.slot, location]).toEqual([7, 'memory, slot 7']);
    expect(meta.membership).toEqual(membershipOf(1));
    // Nothing was executed in the meantime, so the existing snapshot is returned.
    expect(await fixture.service.saveNow()).toEqual({ meta, location });
    const early = new ServiceFixture(new DigestMachine());
    await early.start(new MemorySnapshotDisk());
    const pendingSave = early.service.saveNow();
    early.execute('a');
    expect((await pendingSave).meta.slot).toBe(1);
    for (const instance of [fixture, early]) await instance.close();
  });

  test('saveNow calls during a save share the next snapshot, of the latest slot', async () => {
    const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk());
    await fixture.run(3);
    const first = fixture.service.saveNow();
    fixture.execute('4');
    const [a, b] = [fixture.service.saveNow(), fixture.service.saveNow()];
    expect((await first).meta.slot).toBe(3);
    expect((await a).meta.slot).toBe(4);
    expect((await b).meta.slot).toBe(4);
    await fixture.close();
  });

  test('pauseSaving and resumeSaving control automatic saves', async () => {
    const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk(), {
      everySlots: 5,
    });
    fixture.service.pauseSaving();
    await fixture.run(30);
    expect(fixture.slots).toEqual([]);
    expect((await fixture.service.saveNow()).meta.slot).toBe(30);
    fixture.service.resumeSaving();
    await fixture.run(5);
    await fixture.until('saved', () => fixture.slots[0] === 35);
    await fixture.close();
  });

  test('pauseSaving aborts a running save, unless saveNow requested it', async () => {
    const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk(), {
      everySlots: 5,
    });
    await fixture.run(4);
    fixture.execute('5');
    fixture.service.pauseSaving();
    await fixture.run(3);
    expect(fixture.slots).toEqual([]);
    const pendingSave = fixture.service.saveNow();
    fixture.service.pauseSaving();
    expect((await pendingSave).meta.slot).toBe(8);
    await fixture.close();
  });

  test('retains the newest `keep` snapshots', async () => {
    const fixture = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk(), {
      keep: 3,
    });
    const seen: number[][] = [];
    for (let i = 0; i < 5; i += 1) {
      await fixture.run(2);
      await fixture.service.saveNow();
      seen.push(fixture.slots);
    }
    expect(seen).toEqual([[2], [4, 2], [6, 4, 2], [8, 6, 4], [10, 8, 6]]);
    await fixture.close();
  });

  test('members save at staggered offsets within the interval', async () => {
    const savedSlots: (number | undefined)[][] = [];
    for (const self of [1, 2, 3]) {
      const fixture = new ServiceFixture(new DigestMachine());
      fixture.membership = membershipOf(3);
      await fixture.start(new MemorySnapshotDisk(), { self, everySlots: 30, keep: 9 });
      await fixture.run(95);
      await fixture.until('saved', () => fixture.slots.length >= 3);
      savedSlots.push(fixture.slots);
      await fixture.close();
    }
    expect(savedSlots).toEqual([
      [90, 60, 30],
      [70, 40, 10],
      [80, 50, 20],
    ]);
  });

  test('everyBytes triggers saves by bytes', async () => {
    const byBytes = await new ServiceFixture(new DigestMachine()).start(new MemorySnapshotDisk(), {
      everyBytes: 1_000,
      keep: 9,
    });
    await byBytes.run(100, () => 'x'.repeat(32));
    // Per slot: batch header (32), sub-batch header (32), command end offset (4), command (32).
    const slotsPerSnapshot = 1_000 / (32 + 32 + 4 + 32);
    await byBytes.until('saved', () => byBytes.slots.length === 9);
    expect(byBytes.slots).toEqual(
      [9, 8, 7, 6, 5, 4, 3, 2, 1].map((n) => (n + 1) * slotsPerSnapshot),
    );
    await byBytes.close();
  });

  test('reports the progress of saves and loads', async () => {
    const disk = new MemorySnapshotDisk();
    const fixture = await new ServiceFixture(new DigestMachine()).start(disk);
    await fixture.run(3);
    const { meta } = await fixture.service.saveNow();
    expect(fixture.progress.map(({ kind }) => kind)).toEqual(['saving', 'saved']);
    await fixture.close();
    const restarted = await new ServiceFixture(new DigestMachine(), fixture.log).start(disk);
    expect(restarted.progress).toEqual([
      { kind: 'loading', meta, bytes: 0 },
      { kind: 'loaded', meta },
    ]);
    await restarted.close();
  });
});
