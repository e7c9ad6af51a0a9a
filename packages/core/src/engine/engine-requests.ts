/**
 * Passes the requests that bypass the protocol to the components that serve them: the application's
 * calls, and the messages that engines exchange.
 */
import type { EngineCalls } from '../boundary.ts';
import type { EngineMessage } from '../codec/engine-codec.ts';
import type { StatusRequest } from '../codec/status-codec.ts';
import type { PeerIdentity } from '../ports/transport.ts';
import type { EngineComponents } from './components.ts';
import { readExecutedLog } from './execution/executed-log.ts';

/** The calls that must not wake an idle group, because they are made periodically. */
export const nonWakingCalls: ReadonlySet<keyof EngineCalls> = new Set([
  'peerReports',
  'sendReport',
  'setHeapReport',
]);

export function createCalls(components: EngineComponents): EngineCalls {
  const { groupCreator, clock, election, health, heapRelay, lifecycle, outcomeWriter } = components;
  const { poller, releases, send, skipAgreement, transferCalls, userData } = components;
  return {
    transfer: (call) => transferCalls.add(call),
    cancelTransfer: async (id) => transferCalls.cancel(id),
    transferBeforeClose: () => transferCalls.transferBeforeClose(),
    prepareToClose: () => outcomeWriter.prepareToClose(),
    createGroup: (members, timeoutMs) =>
      groupCreator.createGroup(members, clock.nowMs() + timeoutMs),
    setElectionPolicy: (policy) => election.setPolicy(policy),
    awaitTakeoverRequest: () => election.awaitTakeoverRequest(),
    setUserData: async (values) => void Object.assign(userData, values),
    sendReport: async (to, message) => (lifecycle.isStopped ? undefined : send(to, message)),
    setHeapReport: async (report, isUrgent) => {
      heapRelay.ownReport = report;
      if (isUrgent) poller.requestAll();
    },
    checkHealth: () => health.check(),
    migrationAfterStop: async (member) => releases.migrationAfterStop(member),
    peerReports: async () => poller.peerReports(),
    skipSlot: async (slot, without) => skipAgreement.request(slot, new Set(without)),
    readLog: (range) => readExecutedLog(components, range),
    readSlot: async (slot) => {
      const { log } = components;
      if (slot < log.info().firstSlot) return undefined;
      return (await log.read(slot, slot, /* bytesMax */ 1))[0]?.value;
    },
  };
}

/** Throws RSL_FRAME_INVALID, which the transport handles, if a `forward` message is malformed. */
export function handleEngineMessage(
  from: PeerIdentity,
  message: EngineMessage,
  components: EngineComponents,
): void {
  const { application, batcher, groupCreator, inbox, lifecycle, links, quiescence } = components;
  const { memberMonitor, readGate, rollbackDetector, starter } = components;
  switch (message.kind) {
    case 'forward':
      batcher.onMessage(from.id, message);
      return quiescence.wake();
    case 'forward-ack':
      batcher.onMessage(from.id, message);
      return inbox.scheduleTurn();
    case 'quiesce':
    case 'quiesce-ack':
    case 'wake':
      quiescence.onQuiescenceMessage(from, message);
      return inbox.scheduleTurn();
    case 'link-probe':
    case 'link-echo':
    case 'link-progress':
      links.onMessage(from.id, message);
      return inbox.scheduleTurn();
    case 'status-request':
      return lifecycle.runOrFail(() => onStatusRequest(from, message, components));
    case 'status-reply':
      lifecycle.runOrFail(() => {
        memberMonitor.onReply(from.id, message);
        readGate.release();
      });
      return inbox.scheduleTurn();
    case 'confirm-request':
      return components.confirmResponder.onRequest(from.id, message.through);
    case 'confirm-reply':
      return components.agreement.onConfirmReply(from.id, message);
    case 'report-request':
    case 'report-reply':
      return application.emit('report', { from: from.id, text: message.text });
    case 'store-version':
      return lifecycle.runOrFail(() => rollbackDetector.onStoreVersion(from, message));
    case 'store-version-reply':
      return lifecycle.runOrFail(() => {
        const outcome = rollbackDetector.onStoreVersionReply(from, message);
        starter.onRollbackCheck(outcome, message.position);
      });
    default:
      return lifecycle.runOrFail(() => starter.perform(groupCreator.onMessage(from, message)));
  }
}

function onStatusRequest(
  from: PeerIdentity,
  request: StatusRequest,
  components: EngineComponents,
): void {
  const { divergence, health, heapRelay, poller, responder } = components;
  if (request.wantsNewEvidence) health.renewOwnEvidence();
  const evidence = health.ownEvidence();
  if (request.heap !== undefined) heapRelay.onReport(from.id, request.heap);
  poller.onRequest(from.id);
  responder.reply(from.id, request, evidence);
  divergence.onRequest(from, request);
}
