/**
 * Records a group's recent events. This member observes elections, membership changes and lost
 * connections directly. It learns of other members' snapshots and alarms from their announcements.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Alarm, MemberStatus, ReplicaId } from '@rsl/core';
import type { SnapshotMessage } from '@rsl/snapshot';
import type { AdminTarget } from '../api.ts';
import type { MemberOverview, TimelineEvent } from '../overview.ts';
import {
  type AnnouncedEvent,
  type Announcement,
  announcedEventsMax,
  sanitizeMessage,
} from './announcement.ts';

type Entry = Omit<TimelineEvent, 'atMs'>;
type Roles = readonly Pick<MemberStatus, 'id' | 'role'>[];

/** A limit per kind of event, so that frequent snapshots do not displace the last election. */
const eventsPerKindMax = 20;

export class Timeline {
  /** This member's snapshot events since the timeline was created, counted for the metrics. */
  readonly snapshotCounts = { saved: 0, 'save-failed': 0, copied: 0, loaded: 0, quarantined: 0 };
  leaderChanges = 0;
  /** This member's latest snapshot and alarm events, which it announces to the other members. */
  announced: readonly AnnouncedEvent[] = [];
  /** Newest first. */
  readonly events: TimelineEvent[] = [];
  readonly #self: ReplicaId;
  #leader: ReplicaId | undefined;
  #configuration: { readonly number: number; readonly members: Roles };
  #alarms: readonly Alarm[] = [];
  #wasReachable = new Map<ReplicaId, boolean>();

  constructor(replica: AdminTarget['replica']) {
    const { configuration, group, leader, members, self } = replica.status();
    this.#self = self;
    this.#configuration = { number: configuration, members };
    this.#onLeader(leader);
    replica.on('leading', () => this.#onLeader(self));
    replica.on('following', (event) => this.#onLeader(event.leader));
    replica.on('configuration', ({ membership }) =>
      this.#onConfiguration(membership.number, membership.members),
    );
    const onSnapshot = (published: unknown): void => {
      const message = published as SnapshotMessage;
      if (message.group === group && message.replica === self) this.#onSnapshot(message);
    };
    const hasStopped = replica.ended.aborted;
    if (hasStopped) return;
    subscribe('rsl:snapshot', onSnapshot);
    replica.ended.addEventListener('abort', () => unsubscribe('rsl:snapshot', onSnapshot));
  }

  onAlarms(alarms: readonly Alarm[]): void {
    for (const { kind } of subtractAlarms(this.#alarms, alarms))
      this.#announce('alarm', 'info', `cleared the alarm ${kind}`);
    for (const { kind, message } of subtractAlarms(alarms, this.#alarms))
      this.#announce('alarm', 'warning', `raised the alarm ${kind}: ${message}`);
    this.#alarms = alarms;
  }

  onMembers(members: readonly MemberOverview[]): void {
    // Skip members that have never replied, so that their startup is not recorded as an outage.
    const responders = members.filter(({ executedThrough }) => executedThrough !== undefined);
    for (const { id, isReachable } of responders) {
      if (isReachable === (this.#wasReachable.get(id) ?? true)) continue;
      const message = `Member ${id} ${isReachable ? 'is reachable again' : 'became unreachable'}.`;
      this.#add({ kind: 'connection', severity: isReachable ? 'info' : 'warning', message });
    }
    this.#wasReachable = new Map(responders.map(({ id, isReachable }) => [id, isReachable]));
  }

  /** Adds the events that are new in a peer's latest announcement, which is `ageMs` old. */
  onAnnouncement(latest: Announcement, previous: Announcement | undefined, ageMs: number): void {
    // A peer numbers its events from 1 again after a restart.
    const isSameProcess = previous?.report.startedAtMs === latest.report.startedAtMs;
    const lastKnownNumber = (isSameProcess ? previous.events.at(-1)?.number : undefined) ?? 0;
    for (const { number, uptimeMs, ...entry } of latest.events) {
      const ageWhenAnnouncedMs = Math.max(0, latest.uptimeMs - uptimeMs);
      if (number > lastKnownNumber) this.#add(entry, ageMs + ageWhenAnnouncedMs);
    }
  }

  #onLeader(leader: ReplicaId | undefined): void {
    const previous = this.#leader;
    if (leader === previous) return;
    this.#leader = leader;
    if (leader === undefined) {
      const message =
        previous === this.#self
          ? `Member ${previous} stepped down as the leader.`
          : `Member ${this.#self} stopped following member ${previous}.`;
      return this.#add({ kind: 'election', severity: 'warning', message });
    }
    // Say "is" for the first leader that this member sees, which may have been elected long ago.
    const verb = this.leaderChanges++ === 0 ? 'is' : 'became';
    const message = `Member ${leader} ${verb} the leader.`;
    this.#add({ kind: 'election', severity: 'info', message });
  }

  #onConfiguration(number: number, members: Roles): void {
    const previous = this.#configuration;
    if (number <= previous.number) return;
    this.#configuration = { number, members };
    const changes = previous.number === 0 ? [] : describeChanges(previous.members, members);
    const ids = members.map(({ id }) => id).join(', ');
    const message = [...changes, `Configuration ${number} has the members ${ids}.`].join(' ');
    this.#add({ kind: 'membership', severity: 'info', message });
  }

  #onSnapshot(event: SnapshotMessage): void {
    const { kind } = event;
    if (kind === 'saved' || kind === 'copied' || kind === 'loaded' || kind === 'quarantined') {
      this.snapshotCounts[kind]++;
      const severity = kind === 'quarantined' ? 'warning' : 'info';
      this.#announce('snapshot', severity, `${kind} a snapshot of slot ${event.meta.slot}`);
    } else if (kind === 'save-failed') {
      this.snapshotCounts[kind]++;
      // Omit the error's message, which could quote the application's state.
      const { code = event.error.name } = event.error as { code?: string };
      this.#announce('snapshot', 'warning', `failed to save a snapshot (${code}); see its log`);
    } else if (kind === 'no-source') {
      const phrase = `could not fetch a snapshot of slot ${event.neededSlot} or later`;
      this.#announce('snapshot', 'warning', phrase);
    }
  }

  #announce(kind: 'alarm' | 'snapshot', severity: Entry['severity'], phrase: string): void {
    const entry = { kind, severity, message: sanitizeMessage(`Member ${this.#self} ${phrase}.`) };
    const number = (this.announced.at(-1)?.number ?? 0) + 1;
    const event = { ...entry, number, uptimeMs: Math.round(performance.now()) };
    this.announced = [...this.announced, event].slice(-announcedEventsMax);
    this.#add(entry);
  }

  #add(entry: Entry, ageMs = 0): void {
    const { events } = this;
    const atMs = Math.max(0, Date.now() - ageMs);
    const index = ageMs === 0 ? 0 : events.findIndex((event) => event.atMs <= atMs);
    events.splice(index < 0 ? events.length : index, 0, { ...entry, atMs });
    const ofSameKind = events.filter(({ kind }) => kind === entry.kind);
    const overLimit = ofSameKind[eventsPerKindMax];
    if (overLimit !== undefined) events.splice(events.indexOf(overLimit), 1);
  }
}

const subtractAlarms = (alarms: readonly Alarm[], others: readonly Alarm[]): readonly Alarm[] =>
  alarms.filter((a) => !others.some((b) => a.kind === b.kind && a.member === b.member));

function describeChanges(before: Roles, after: Roles): string[] {
  const removed = before.filter(({ id }) => !after.some((member) => member.id === id));
  const changed = after.flatMap(({ id, role }) => {
    const previous = before.find((member) => member.id === id);
    if (previous?.role === role) return [];
    const verb = previous === undefined ? 'was added as' : 'became';
    return [`Member ${id} ${verb} ${role === 'voter' ? 'a voter' : 'an observer'}.`];
  });
  return [...changed, ...removed.map(({ id }) => `Member ${id} was removed.`)];
}
