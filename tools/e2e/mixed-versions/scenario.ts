/**
 * Takes a group of three from an earlier revision to the working tree and back, under load, as
 * docs/guide/upgrades.md describes. Each step checks that it had the effect that it is there for.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ReplicaStatus } from '@rsl/core';
import pWaitFor from 'p-wait-for';
import { ClusterCertificates } from '../../cluster/certificates.ts';
import { waitOptions } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { createServers, portsPerServer } from '../../cluster/servers.ts';
import { Launcher } from './launcher.ts';
import { Load, type Progress } from './load.ts';
import { Member, type MemberOptions } from './member.ts';
import { type Revision, workingTree } from './revision.ts';
import type { Subject } from './subject.ts';

/** Three initial members, and for each direction a replacement and a restored group of one. */
const memberCount = 7;
/** A busy machine raises these. */
const harmlessAlarms: readonly string[] = ['timeouts-grown', 'disk-stalled'];

type Three = [Member, Member, Member];

export class Scenario {
  readonly #subject: Subject;
  readonly #earlier: Revision;
  readonly #launcher: Launcher;
  readonly #load: Load;
  readonly #startMs = performance.now();
  /** Every member that has been created, including those of restored groups. */
  readonly allMembers: Member[] = [];
  #unusedOptions: MemberOptions[] = [];
  #members: Member[] = [];
  /** The group's application version, which it must keep for a rollback to be possible. */
  #groupVersion: number | undefined;
  /**
   * Whether both revisions make the same release (the stored copy of the machine's code) from the
   * same source. If not, the group switches releases when the last member is moved.
   */
  #isReleaseShared = true;
  /** The group's protocol version while the earlier revision has a voter. */
  #earlierProtocolVersion = 1;

  constructor(subject: Subject, earlier: Revision, directory: string) {
    this.#subject = subject;
    this.#earlier = earlier;
    this.#launcher = new Launcher(directory);
    this.#load = new Load(subject);
  }

  /** The short form omits snapshot transfers, backups, replacements and the full rollback. */
  async run(form: 'short' | 'full'): Promise<void> {
    const earlier = this.#earlier;
    await this.#createGroup();
    await this.#abortUpgrade();
    if (form === 'short') await this.#deployMigration([workingTree, workingTree, workingTree]);
    else {
      await this.#moveGroup(earlier, workingTree);
      const canRollBack = await this.#tryRollback();
      if (canRollBack) await this.#moveGroup(workingTree, earlier);
      // Both revisions can execute the migration only if they agree on its release.
      const second = this.#isReleaseShared && canRollBack ? earlier : workingTree;
      if (this.#subject.hasMigration)
        await this.#deployMigration([workingTree, second, workingTree]);
    }
    await this.#load.stop();
    await this.#checkAlarms();
    const writers = [...this.#load.progress.values()];
    for (const member of this.#members) {
      for (const { name, rounds } of writers) {
        const where = { member: member.label, writer: name };
        const state = await this.#subject.readState(member, name);
        assert.deepEqual({ where, state }, { where, state: this.#subject.expectedState(rounds) });
      }
    }
    for (const member of this.#members) await member.stop();
    const rounds = writers.reduce((sum, writer) => sum + writer.rounds, 0);
    this.#log(`every member has exactly the ${rounds} rounds of the ${writers.length} writers`);
    this.#log(`all ${this.#launcher.checkModules()} processes ran the intended revision`);
  }

  async #createGroup(): Promise<void> {
    const launcher = this.#launcher;
    const { programOf } = this.#subject;
    const firstPort = await freePortRange(memberCount * (portsPerServer + 1));
    const firstAdminPort = firstPort + memberCount * portsPerServer;
    const { directory } = launcher;
    const hosts = localHosts(memberCount);
    const certificates = this.#subject.usesTls
      ? new ClusterCertificates(directory, hosts)
      : undefined;
    const cluster = { hosts, directory, firstPort, certificates };
    const options = createServers({ ...cluster, initialMemberIds: [1, 2, 3] }).map((server, i) => ({
      ...server.options,
      adminPort: firstAdminPort + i,
      launcher,
      programOf,
    }));
    this.#unusedOptions = [...options];
    this.#members = [1, 2, 3].map(() => this.#createMember(this.#earlier));
    await this.#startGroup(this.#members);
    // Members 6 and 7 belong to the restored groups.
    const addresses = options.slice(0, 5).map(({ peerPort }) => `127.0.0.1:${peerPort}`);
    const clientOptions = { addresses, ...(certificates && { tls: certificates.application }) };
    for (const revision of [this.#earlier, workingTree])
      this.#load.startClients(launcher, revision, clientOptions);
    for (const member of this.#members) await this.#load.attach(member);
    await this.#load.waitForRounds();
    const { settings } = await this.#subject.status(this.#members[0] as Member);
    this.#groupVersion = settings.applicationVersion;
    this.#log(`created a group on ${this.#earlier.name}, with clients of both revisions`);
  }

  /** Upgrades one member, has each revision lead the other, and rolls that member back. */
  async #abortUpgrade(): Promise<void> {
    const [first, second] = this.#members as Three;
    await this.#restart(first, workingTree);
    const { release, settings } = await this.#subject.status(first);
    this.#earlierProtocolVersion = settings.protocolVersion;
    this.#isReleaseShared = release?.own === release?.active;
    if (!this.#isReleaseShared) this.#log('the revisions make different releases of the machine');
    await this.#lead(second);
    await this.#lead(first);
    await this.#restart(first, this.#earlier);
  }

  /**
   * Returns whether the earlier revision can run the upgraded group. It may refuse only a higher
   * protocol version, or a release that it would not have made itself. The member must then start
   * again with the working tree.
   */
  async #tryRollback(): Promise<boolean> {
    const [member] = this.#members as Three;
    const { protocolVersion } = (await this.#subject.status(member)).settings;
    if (this.#isReleaseShared && protocolVersion === this.#earlierProtocolVersion) return true;
    await this.#subject.waitUntilCanStop(member);
    await this.#load.detach(member);
    await member.stop();
    const hasStarted = await member.tryStart(this.#earlier, this.#groupVersion);
    this.#log(`${member.label} ${hasStarted ? 'runs' : 'refused'} the upgraded group`);
    if (hasStarted) await member.stop();
    member.start(workingTree, this.#groupVersion);
    await member.waitFor('/readyz');
    await this.#load.attach(member);
    return hasStarted;
  }

  /** Restarts each member with its revision in `revisions`, and with the second machine, if any. */
  async #deployMigration(revisions: readonly Revision[]): Promise<void> {
    for (const [i, member] of this.#members.entries()) {
      member.machineVersion = 2;
      await this.#restart(member, revisions[i] as Revision);
    }
    if (!this.#subject.hasMigration) return;
    await this.#waitForSwitch();
    for (const { settings } of await this.#statusesOf(this.#members))
      assert.equal(settings.applicationVersion, 2);
    this.#log(`${this.#members.map(({ label }) => label).join(', ')} ran the migration`);
  }

  async #waitForSwitch(): Promise<void> {
    const hasSwitched = async (): Promise<boolean> =>
      (await this.#statusesOf(this.#members)).every(
        ({ release }) => release?.own === release?.active,
      );
    await pWaitFor(hasSwitched, waitOptions('the group to switch to the new release', 100));
    await this.#load.waitForRounds();
  }

  /** Moves each member from one revision to the other. */
  async #moveGroup(from: Revision, to: Revision): Promise<void> {
    const [first, second, third] = this.#members as Three;
    // Both of its peers still run `from`, so the snapshot that it installs is from that revision.
    await this.#restart(first, to, () => this.#truncateLogs(first));
    await this.#lead(first);
    await this.#lead(second);
    await this.#restart(second, to);
    await this.#lead(third);
    await this.#checkBackup(third, to);
    // A new member has only its own release, so it can serve only a group that runs that release.
    if (this.#isReleaseShared) await this.#lead(await this.#replace(third, first, to));
    await this.#restart(third, to);
    await this.#waitForSwitch();
    if (!this.#isReleaseShared) await this.#replace(third, first, to);
    assert(this.#members.every(({ revision }) => revision === to));
    this.#log(`the group has moved from ${from.name} to ${to.name}`);
  }

  /**
   * Restarts a member with another revision, which must load the member's snapshot and log. If
   * given, `fallBehind` runs while the member is down, and returns a slot that it must install.
   */
  async #restart(member: Member, to: Revision, fallBehind?: () => Promise<number>): Promise<void> {
    const subject = this.#subject;
    const from = member.revision;
    const { executedThrough: savedSlotMin, store } = await subject.status(member);
    await subject.saveSnapshot(member);
    await this.#load.waitForRounds();
    await subject.waitUntilCanStop(member);
    await this.#load.detach(member);
    const { executedThrough: stoppedSlotMin } = await subject.status(member);
    await member.stop();
    await this.#load.waitForRounds();
    const missedSlot = await fallBehind?.();
    member.start(to, this.#groupVersion);
    await member.waitFor('/readyz');
    await this.#load.attach(member);
    await this.#load.waitForRounds();

    assert.equal((await subject.status(member)).store, store, `${member.label} has a new log`);
    const [own = 0, installed = 0] = member.loadedSnapshots();
    assert(
      own >= savedSlotMin && own < (missedSlot ?? Infinity),
      `${member.label} loaded slot ${own}`,
    );
    const replayed = member.replayedThrough();
    assert(
      replayed >= stoppedSlotMin,
      `${member.label} replayed ${replayed} of ${stoppedSlotMin} slots`,
    );
    this.#log(`${member.label} started from ${from.name}'s data, of slots ${own} to ${replayed}`);
    if (missedSlot !== undefined) {
      assert(
        installed >= missedSlot,
        `${member.label} installed no snapshot with slot ${missedSlot}`,
      );
      this.#log(`${member.label} installed ${from.name}'s snapshot of slot ${installed}`);
    }
    await this.#checkAlarms();
  }

  /** Makes the other members drop a slot that `stopped` lacks from their logs, and returns it. */
  async #truncateLogs(stopped: Member): Promise<number> {
    const peers = this.#members.filter((member) => member !== stopped);
    const statuses = await this.#statusesOf(peers);
    const missedSlot = Math.max(...statuses.map((status) => status.executedThrough)) + 1;
    const isTruncated = async (): Promise<boolean> => {
      await Promise.all(peers.map((peer) => this.#subject.saveSnapshot(peer)));
      await this.#load.waitForRounds();
      return (await this.#statusesOf(peers)).every(({ firstSlot }) => firstSlot > missedSlot);
    };
    await pWaitFor(isTruncated, waitOptions(`the logs to drop slot ${missedSlot}`));
    // A leader can resend its own proposals from memory, so another member has to take over.
    const index = (await this.#statusesOf(peers)).findIndex(({ state }) => state !== 'leader');
    await this.#transferLeadership(peers[index] as Member, peers[index] as Member);
    return missedSlot;
  }

  /** Has `leader` decide rounds of every writer, and serve the clients of both revisions. */
  async #lead(leader: Member): Promise<void> {
    const via = this.#members.find(({ revision }) => revision !== leader.revision) as Member;
    await this.#transferLeadership(via, leader);
    const followers = this.#members.filter((member) => member !== leader);
    this.#log(`${leader.label} led ${followers.map(({ label }) => label).join(' and ')}`);
  }

  async #transferLeadership(via: Member, leader: Member): Promise<void> {
    // The clients take a while to move. On a busy machine, a transfer can also fail, or be
    // followed by an election.
    const hasLed = async (): Promise<boolean> => {
      const before = await this.#subject.status(leader);
      if (before.state !== 'leader') {
        await this.#subject.transferLeadership(via, leader).catch((error: Error) => {
          const refusal = /cannot make member \d+ the leader.*/.exec(error.message);
          if (refusal === null) throw error;
          this.#log(`${refusal[0]}; trying again`);
        });
        return false;
      }
      const hadClients = this.#load.areClientsAt(leader);
      await this.#load.waitForRounds();
      const { ballot, state } = await this.#subject.status(leader);
      return hadClients && state === 'leader' && isDeepStrictEqual(ballot, before.ballot);
    };
    await pWaitFor(hasLed, waitOptions(`${leader.label} to lead, with clients of both revisions`));
  }

  async #replace(via: Member, removed: Member, revision: Revision): Promise<Member> {
    const members = this.#members.map(({ server }) => server.memberSpec).join(',');
    const added = this.#createMember(revision, { members });
    added.start(revision, this.#groupVersion);
    await added.waitFor('/livez');
    await this.#load.detach(removed);
    removed.isRemoved = true;
    await this.#subject.replace(via, removed, added);
    this.#members = [...this.#members.filter((member) => member !== removed), added];
    await added.waitFor('/readyz');
    await this.#load.attach(added);
    await this.#load.waitForRounds();
    for (const status of await this.#statusesOf(this.#members)) {
      const ids = status.members.map(({ id }) => id);
      assert.deepEqual(new Set(ids), new Set(this.#members.map(({ id }) => id)));
    }
    await pWaitFor(
      () => !removed.server.isRunning,
      waitOptions(`${removed.label} to stop by itself`),
    );
    this.#log(`${via.label} replaced ${removed.label} with ${added.label}`);
    return added;
  }

  /** Restores a backup of `source` with another revision, as a new group of one. */
  async #checkBackup(source: Member, revision: Revision): Promise<void> {
    const subject = this.#subject;
    const backup = join(this.#launcher.directory, `backup-${this.allMembers.length}`);
    const before = [...this.#load.progress.values()];
    await subject.backUp(source, backup);
    await this.#load.waitForRounds();
    const after = new Map(this.#load.progress);

    const options = this.#unusedOptions.pop() as MemberOptions;
    const members = new Member(options, revision).server.memberSpec;
    const restored = new Member({ ...options, members }, revision);
    this.allMembers.push(restored);
    const args = ['restore', backup, '--data', options.directory];
    await this.#launcher.start(revision, subject.programOf(revision), args).exit;
    await this.#startGroup([restored]);
    for (const { name, rounds: roundsMin } of before) {
      const { rounds: roundsMax } = after.get(name) as Progress;
      const candidates = Array.from({ length: roundsMax - roundsMin + 1 }, (_, i) =>
        subject.expectedState(roundsMin + i),
      );
      // The backup may have been taken in the middle of a round, so compare each part separately.
      for (const [part, value] of Object.entries(await subject.readState(restored, name))) {
        const isExpected = candidates.some((state) => isDeepStrictEqual(state[part], value));
        assert(isExpected, `The backup's ${part} of ${name} is not from round ${roundsMin} on.`);
      }
    }
    await restored.stop();
    this.#log(`${revision.name} restored a backup of ${source.label}`);
  }

  #createMember(revision: Revision, overrides: Partial<MemberOptions> = {}): Member {
    const options = this.#unusedOptions.shift() as MemberOptions;
    const member = new Member({ ...options, ...overrides }, revision);
    this.allMembers.push(member);
    return member;
  }

  async #startGroup(members: readonly Member[]): Promise<void> {
    for (const member of members) member.start(member.revision);
    for (const member of members) await member.waitFor('/livez');
    await this.#subject.createGroup(members[0] as Member);
    for (const member of members) await member.waitFor('/readyz');
  }

  async #checkAlarms(): Promise<void> {
    const alarms = (await this.#statusesOf(this.#members)).flatMap((status) => status.alarms);
    const unexpected = alarms.filter(({ kind }) => !harmlessAlarms.includes(kind));
    assert.deepEqual(unexpected, []);
  }

  #statusesOf(members: readonly Member[]): Promise<ReplicaStatus[]> {
    return Promise.all(members.map((member) => this.#subject.status(member)));
  }

  #log(message: string): void {
    const seconds = ((performance.now() - this.#startMs) / 1_000).toFixed(0).padStart(3);
    console.log(`${seconds} s  ${this.#subject.name}: ${message}`);
  }
}
