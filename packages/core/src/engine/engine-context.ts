/**
 * Creates what the engine's components share: the options, and the components that schedule turns
 * (passes of the event loop), send messages, write the log and hold the alarms.
 */
import { PeerTable } from './admission/peer-table.ts';
import { ComponentList } from './component.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import { GroupCommit } from './group-commit.ts';
import { AlarmList } from '../metrics/alarm-list.ts';
import { WriteMonitor } from './health/write-monitor.ts';
import { Inbox } from './inbox.ts';
import { Lifecycle } from './lifecycle.ts';
import { LinkMonitor } from './links/link-monitor.ts';
import { MembershipTracker } from './membership-tracker.ts';
import { Outbound } from './outbound.ts';
import { Quiescence } from './quiescence.ts';
import { AppendQueue, createPersist } from './space/append-queue.ts';
import { DiskSpaceMonitor } from './space/disk-space-monitor.ts';
import { TickTimer } from './tick-timer.ts';

export type EngineContext = Readonly<ReturnType<typeof createContext>>;

export function createContext(options: LocalEngineOptions) {
  const { application, clock, limits, log, logger, metrics, self, timings } = options;
  const lifecycle = new Lifecycle(logger);
  const inbox = new Inbox(clock, lifecycle);
  const timer = new TickTimer(clock, metrics, inbox, timings);
  const tracker = new MembershipTracker(self);
  const identity = { id: self, store: options.recovered.info.store };
  const peers = new PeerTable(identity, tracker);
  const outbound = new Outbound({ self, application, lifecycle, inbox, peers });
  const send = outbound.sendEngineMessage;
  const links = new LinkMonitor({ clock, logger, timings, timer, peers, send });
  const base = { ...options, lifecycle, inbox, timer, tracker, peers, outbound, send, links };
  const quiescence = new Quiescence(base);
  const appends = new AppendQueue(log, quiescence);
  return {
    ...base,
    identity,
    all: new ComponentList(),
    alarms: new AlarmList('engine', logger, options.application.emit),
    quiescence,
    appends,
    persist: createPersist(appends, lifecycle),
    disk: new DiskSpaceMonitor(limits.logReserveBytes),
    groupCommit: new GroupCommit(appends, limits, outbound.deliver, lifecycle.fail, metrics),
    writes: new WriteMonitor({ log, clock, timings, appends, lifecycle, quiescence }),
  };
}
