import { type Limits, PeerRefusedError } from '@rsl/core';
import type { Lane, LocalIdentity } from '@rsl/core/protocol';
import type { TransportBackend } from '../connection/transport-backend.ts';
import type { Connection } from '../connection/connection.ts';
import {
  encodeHandshake,
  flagsMustUnderstand,
  type Handshake,
  type HandshakeKind,
  type RefusalReason,
  refusalReasons,
  protocolVersion,
} from '../connection/handshake.ts';
import type { JoinIdentity, JoinRequest } from './join-codec.ts';
import type { TransportContext } from '../connection/context.ts';

/** What every link of a transport needs. */
export interface LinkDeps {
  readonly backend: TransportBackend;
  readonly context: TransportContext;
  readonly limits: Limits;
}

/** What this process says of itself. */
export function createHandshake(
  { processId }: TransportContext,
  { frameBytesMax }: Limits,
  about: { kind: HandshakeKind; lane: Lane; link: number },
): Handshake {
  return {
    ...about,
    versionMin: protocolVersion,
    versionMax: protocolVersion,
    flags: 0,
    frameBytesMax,
    reason: 0,
    processId: processId(),
  };
}

/** Why a hello cannot be for this process, whoever is connected already; undefined if it can. */
export function checkHello(hello: Handshake, process: string): RefusalReason | undefined {
  if (hello.versionMin > protocolVersion || hello.versionMax < protocolVersion) return 'version';
  if ((hello.flags & flagsMustUnderstand) !== 0) return 'flags';
  return hello.processId === process ? 'own-process' : undefined;
}

/** Why a welcome is not the answer to our hello; undefined if it is. */
export function checkWelcome(
  welcome: Handshake,
  hello: { readonly lane: Lane; readonly number: number },
): string | undefined {
  if (welcome.kind !== 'welcome') return 'it answered a hello with a hello';
  if (welcome.versionMin !== protocolVersion || welcome.versionMax !== protocolVersion) {
    return 'version';
  }
  if ((welcome.flags & flagsMustUnderstand) !== 0) return 'flags';
  if (welcome.link !== hello.number || welcome.lane !== hello.lane) return 'no-such-link';
  return undefined;
}

/** Why a join cannot be for this replica, whoever has joined already; undefined if it can. */
export function checkJoin(join: JoinIdentity, local: LocalIdentity): RefusalReason | undefined {
  if (join.id === 0 || (join.targetId !== 0 && join.targetId !== local.id)) return 'wrong-id';
  return join.id === local.id ? 'own-id' : undefined;
}

/** What happens when two dial or join at once; nobody has to do anything about it. */
const harmless: ReadonlySet<string> = new Set<RefusalReason>(['connected', 'busy']);

/** Says no to a connection, says why, and closes once the answer has left. */
export function refuseConnection(
  connection: Connection,
  { lane, link }: Handshake,
  reason: RefusalReason,
  { context, limits }: LinkDeps,
): void {
  context.counters.increment(`refused.${reason}`);
  const { remote } = connection;
  const error = new PeerRefusedError(
    `refused ${remote}: ${reason}, ${refusalReasons[reason].description}`,
  );
  const fields = { code: error.code, remote, reason };
  if (harmless.has(reason)) context.log.debug(fields, error.message);
  else context.log.rateLimited('warn', `${hostOf(remote)} ${reason}`, fields, error.message);
  const answer = createHandshake(context, limits, { kind: 'refusal', lane, link });
  connection.closeGracefully(encodeHandshake({ ...answer, reason: refusalReasons[reason].code }));
}

/** A join was refused by us: counts it and logs it. */
export function reportJoinRefused(
  { group, id, store }: JoinRequest,
  remote: string,
  reason: RefusalReason,
  around: TransportContext,
): void {
  around.counters.increment(`refused.${reason}`);
  const subject = `${group} ${id} ${reason}`;
  // Whoever joins in vain again and again costs no more than the answer.
  if (around.log.shouldSuppress(subject)) return;
  const error = new PeerRefusedError(
    `refused replica ${id} of group '${group}' at ${remote}: ${reason}, ` +
      refusalReasons[reason].description,
  );
  const fields = { code: error.code, group, peer: id, store, remote, reason };
  if (harmless.has(reason)) around.log.debug(fields, error.message);
  else around.log.rateLimited('warn', subject, fields, error.message);
}

/** Our own hello, or the join of a group, was refused or not answered as asked. */
export function reportRefusedByPeer(
  remote: string,
  reason: string,
  around: TransportContext,
  of?: { readonly group: string; readonly peer: number },
): void {
  around.counters.increment(`refusedBy.${reason}`);
  const who = of === undefined ? remote : `replica ${of.peer} of group '${of.group}' at ${remote}`;
  const error = new PeerRefusedError(`${who} refused: ${reason}`);
  const fields = { code: error.code, ...of, remote, reason };
  if (harmless.has(reason)) around.log.debug(fields, error.message);
  else around.log.rateLimited('warn', `${who} ${reason}`, fields, error.message);
}

/** Without the port, which every connection of a stranger has anew. */
const hostOf = (remote: string): string => remote.slice(0, remote.lastIndexOf(':'));
