/** The `node:diagnostics_channel` channels; see docs/reference/diagnostics.md. */
import { type Channel, channel, tracingChannel } from 'node:diagnostics_channel';
import type { Alarm } from '../ports/alarm.ts';
import type { ReadLevel } from './api.ts';
import type { RslError } from '../errors/errors.ts';
import type { EventObserver, EventPayload, ReportedEvent } from './events.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';

/** The fields that every message on a diagnostics channel has. */
export interface DiagnosticSource {
  readonly group: string;
  /** The replica that published the message, or undefined if a client did. */
  readonly replica: ReplicaId | undefined;
}

/** A message on the tracing channel `rsl:command`: one call of `propose`. */
export interface CommandMessage extends DiagnosticSource {
  /** The command's name in `defineMachine`. Undefined if the command has no name. */
  readonly name: string | undefined;
  /** The argument of `propose`. Do not modify it. */
  readonly command: unknown;
  /** Either `result` or `error` is set once the call has settled. */
  readonly result?: unknown;
  readonly error?: unknown;
}

/** A message on the tracing channel `rsl:read`: a replica's `barrier` or a client's `query`. */
export interface ReadMessage extends DiagnosticSource {
  /** The query's name in `defineMachine`. Undefined for a barrier or a query without a name. */
  readonly name: string | undefined;
  readonly level: ReadLevel;
  /** Either `result` or `error` is set once the call has settled. */
  readonly result?: unknown;
  readonly error?: unknown;
}

/** A message on `rsl:slot`: the replica has executed a slot. Not published during log replay. */
export interface SlotMessage extends DiagnosticSource {
  readonly slot: Slot;
  /** The number of commands that were executed. */
  readonly commands: number;
  readonly durationMs: number;
}

/** A message on `rsl:leadership`: the replica has emitted `leading`, `recovered` or `following`. */
export interface LeadershipMessage extends DiagnosticSource {
  /** `recovered`: the leader has executed every slot that earlier leaders may have decided. */
  readonly state: 'leading' | 'recovered' | 'following';
  /** Undefined if no leader is known. */
  readonly leader: ReplicaId | undefined;
  /** Undefined while following. */
  readonly ballot: Ballot | undefined;
  /** The leader's `leaderCookie` (application-defined text), if any. Set only while following. */
  readonly cookie?: string | undefined;
}

/** A message on `rsl:membership`: the replica started in a configuration, or entered a new one. */
export interface MembershipMessage extends DiagnosticSource {
  readonly membership: Membership;
}

/** A message on `rsl:alarm`: one of the replica's alarms was raised or cleared. */
export interface AlarmMessage extends DiagnosticSource {
  readonly alarm: Alarm;
  readonly isActive: boolean;
}

/** A message on `rsl:stop`: the replica has stopped. `error` is undefined after a normal close. */
export interface StopMessage extends DiagnosticSource {
  readonly error: RslError | undefined;
}

export const commandChannel = tracingChannel<CommandMessage>('rsl:command');
export const readChannel = tracingChannel<ReadMessage>('rsl:read');
export const slotDiagnostics = channel('rsl:slot');
const leadershipDiagnostics = channel('rsl:leadership');
const membershipDiagnostics = channel('rsl:membership');
const alarmDiagnostics = channel('rsl:alarm');
const stopDiagnostics = channel('rsl:stop');

export const isSameAlarm = (a: Alarm, b: Alarm): boolean =>
  a.kind === b.kind && a.member === b.member;

const without = (alarms: readonly Alarm[], otherAlarms: readonly Alarm[]): readonly Alarm[] =>
  alarms.filter((alarm) => !otherAlarms.some((other) => isSameAlarm(alarm, other)));

/**
 * Publishes a replica's events on the channels. Subscribers must not run while the protocol is
 * handling an input, so `prepare` returns a function that publishes the event later.
 */
export class ReplicaDiagnostics implements EventObserver {
  readonly #source: DiagnosticSource;
  readonly #alarms = { application: [] as readonly Alarm[], engine: [] as readonly Alarm[] };

  constructor(source: DiagnosticSource) {
    this.#source = source;
  }

  prepare({ kind, payload }: ReportedEvent): (() => void) | undefined {
    switch (kind) {
      case 'leading':
      case 'recovered':
        return this.#createPublisher(leadershipDiagnostics, [
          { state: kind, leader: this.#source.replica, ballot: payload.ballot },
        ]);
      case 'following':
        return this.#createPublisher(leadershipDiagnostics, [
          { state: kind, ...payload, ballot: undefined },
        ]);
      case 'configuration':
        return this.#createPublisher(membershipDiagnostics, [payload]);
      case 'alarms':
        return this.#createPublisher(alarmDiagnostics, this.#updateAlarms(payload));
      case 'stopped':
        return this.#createPublisher(stopDiagnostics, [payload]);
      default:
        return undefined;
    }
  }

  #createPublisher(target: Channel, messages: readonly object[]): (() => void) | undefined {
    if (!target.hasSubscribers || messages.length === 0) return undefined;
    return () => {
      for (const message of messages) target.publish({ ...this.#source, ...message });
    };
  }

  /**
   * Returns the alarms that began or ended. The replica's protocol side (`engine`) and state
   * machine side (`application`) report alarms separately. An alarm is active while either side
   * reports it.
   */
  #updateAlarms({ alarms, side }: EventPayload<'alarms'>): readonly object[] {
    const previous = this.#alarms[side];
    const otherAlarms = this.#alarms[side === 'engine' ? 'application' : 'engine'];
    this.#alarms[side] = alarms;
    const raised = without(alarms, [...previous, ...otherAlarms]);
    const cleared = without(previous, [...alarms, ...otherAlarms]);
    return [
      ...raised.map((alarm) => ({ alarm, isActive: true })),
      ...cleared.map((alarm) => ({ alarm, isActive: false })),
    ];
  }
}
