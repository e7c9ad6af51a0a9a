/**
 * Validates the two handshakes between peers, and counts and logs refusals. A `hello` and its
 * reply, `welcome`, open one of the two connections (lanes) that form a link between two processes.
 * A `join` then asks to use the link for one replica group.
 *
 * Warnings that unauthenticated peers can trigger go to `untrustedPeerLog`, which has its own rate
 * limit.
 */
import { type Limits, RslError } from '@rsl/core';
import type { Lane, LocalIdentity } from '@rsl/core/protocol';
import type { TransportBackend } from '../connection/transport-backend.ts';
import type { Connection } from '../connection/connection.ts';
import { escapeText } from '../connection/dial-failure.ts';
import {
  encodeHandshake,
  requiredFlagsMask,
  type Handshake,
  type RefusalReason,
  refusalReasons,
  protocolVersion,
} from '../connection/handshake.ts';
import type { JoinIdentity, JoinRequest, Responder } from './join-codec.ts';
import type { TransportContext } from '../connection/context.ts';

export interface LinkDeps {
  readonly backend: TransportBackend;
  readonly context: TransportContext;
  readonly limits: Limits;
}

export function createHandshake(
  { processId, processSecret }: TransportContext,
  { frameBytesMax }: Limits,
  fields: Pick<Handshake, 'kind' | 'lane' | 'link'>,
): Handshake {
  return {
    ...fields,
    versionMin: protocolVersion,
    versionMax: protocolVersion,
    flags: 0,
    frameBytesMax,
    reason: 0, // Only a refusal has a reason code.
    // Our process ID is public: it is the hash of `processSecret`. A hello proves that the ID is
    // ours by carrying the secret instead. We send hellos only to peers that we dial.
    processId: fields.kind === 'hello' ? processSecret : processId,
  };
}

/** Returns the reason to refuse a hello, if any. The caller checks for duplicate connections. */
export function checkHello(hello: Handshake, ownProcessId: string): RefusalReason | undefined {
  if (hello.versionMin > protocolVersion || hello.versionMax < protocolVersion) return 'version';
  if ((hello.flags & requiredFlagsMask) !== 0) return 'flags';
  return hello.processId === ownProcessId ? 'own-process' : undefined;
}

/** Returns the reason that `welcome` is not a valid reply to our hello, if any. */
export function checkWelcome(
  welcome: Handshake,
  hello: { readonly lane: Lane; readonly number: number }, // `number` identifies the link.
): string | undefined {
  if (welcome.kind !== 'welcome') return 'unexpected-hello';
  if (welcome.versionMin !== protocolVersion || welcome.versionMax !== protocolVersion) {
    return 'version';
  }
  if ((welcome.flags & requiredFlagsMask) !== 0) return 'flags';
  if (welcome.link !== hello.number || welcome.lane !== hello.lane) return 'no-such-link';
  return undefined;
}

/** Returns the reason to refuse a join, if any. The caller checks for duplicate joins. */
export function checkJoin(join: JoinIdentity, local: LocalIdentity): RefusalReason | undefined {
  // 0 is not a valid replica ID. As a `targetId`, it means any replica.
  if (join.id === 0 || (join.targetId !== 0 && join.targetId !== local.id)) return 'wrong-id';
  return join.id === local.id ? 'own-id' : undefined;
}

/** Names the protocol versions of both sides, when they have none in common. */
export function describeVersions({ versionMax, versionMin }: Handshake): string {
  const theirs = versionMin === versionMax ? `${versionMin}` : `${versionMin} to ${versionMax}`;
  const older = versionMax < protocolVersion ? 'the peer' : 'this replica';
  const problem = `the peer has protocol version ${theirs}`;
  return `${problem}, but this replica has ${protocolVersion}; upgrade RSL on ${older}`;
}

/** Refusals that are normal when both sides dial or join at once. Logged at the debug level. */
const benignReasons: ReadonlySet<string> = new Set<RefusalReason>(['connected', 'busy']);

/** Sends a refusal and closes the connection. */
export function refuseConnection(
  connection: Connection,
  hello: Handshake,
  reason: RefusalReason,
  { context, limits }: LinkDeps,
): void {
  context.counters.increment(`refused.${reason}`);
  const { remote } = connection;
  const { lane, link } = hello;
  const description =
    reason === 'version' ? describeVersions(hello) : refusalReasons[reason].description;
  const error = new RslError('RSL_PEER_REFUSED', `refused ${remote}: ${reason} (${description})`);
  const fields = { code: error.code, remote, reason };
  if (benignReasons.has(reason)) context.log.debug(fields, error.message);
  else
    context.untrustedPeerLog.writeLimited(
      'warn',
      `${hostOf(remote)} ${reason}`,
      fields,
      error.message,
    );
  const reply = createHandshake(context, limits, { kind: 'refusal', lane, link });
  connection.closeGracefully(encodeHandshake({ ...reply, reason: refusalReasons[reason].code }));
}

/**
 * Explains a peer's refusal in words. `reason` may be unknown to this version of the library.
 * `responder` says which replica answered at the peer's address.
 */
export function describeRefusal(reason: string, responder?: Responder): string {
  if (reason === 'client-port')
    return "an RSL client-only port answered; use the replica's peer address";
  if (reason === 'own-process') return 'the address leads back to this process';
  if (reason === 'wrong-id' && responder) return `answered as replica ${responder.id}`;
  if (reason === 'no-such-group') {
    if (responder === undefined) return 'answered, but its replica is starting or stopping';
    const { group, groupCount, id } = responder;
    if (group === '')
      return 'answered, but does not serve this group; see its log for the group that it serves';
    const others = groupCount > 1 ? `, one of ${groupCount} groups in that process` : '';
    return `answered as group '${escapeText(group)}' (replica ${id})${others}`;
  }
  const knownReason = Object.entries(refusalReasons).find(([name]) => name === reason);
  return `refused this replica: ${knownReason?.[1].description ?? reason}`;
}

/**
 * Returns the log level for a refusal. 'no-such-group' without a `responder` is not a warning: the
 * refusing process has no groups at all, which means that it is starting or stopping.
 */
const logLevelOf = (reason: string, responder: Responder | undefined): 'info' | 'warn' =>
  reason === 'no-such-group' && responder === undefined ? 'info' : 'warn';

/** Counts and logs a join that we refused. `responder` describes a replica in this process. */
export function reportJoinRefused(
  { group, id, store, targetId }: JoinRequest,
  remote: string,
  reason: RefusalReason,
  context: TransportContext,
  responder?: Responder,
): void {
  context.counters.increment(`refused.${reason}`);
  const level = logLevelOf(reason, responder);
  const key = `${group} ${id} ${reason} ${level}`;
  // Return early so that a flood of bad joins does not build an error for each.
  if (context.untrustedPeerLog.suppressIfRepeated(key)) return;
  const { description } = refusalReasons[reason];
  const peer = `replica ${id} of group '${escapeText(group)}' at ${remote}`;
  const reached = responder && `replica ${responder.id} of group '${responder.group}'`;
  const detail = reached ? `; it expected replica ${targetId} and reached ${reached}` : '';
  const error = new RslError(
    'RSL_PEER_REFUSED',
    `refused ${peer}: ${reason} (${description})${detail}`,
  );
  const fields = { code: error.code, group, peer: id, store, remote, reason };
  if (benignReasons.has(reason)) context.log.debug(fields, error.message);
  else context.untrustedPeerLog.writeLimited(level, key, fields, error.message);
}

/**
 * Checks that the certificate on `connection` belongs to replica `id` of `group`. If it does not,
 * counts and logs the refusal, and returns the problem.
 */
export function checkCertificate(
  { remote, security }: Connection,
  group: string,
  id: number,
  { counters, log }: TransportContext,
): { readonly reason: RefusalReason; readonly detail: string } | undefined {
  const problem = security?.checkMember(group, id);
  if (problem === undefined) return undefined;
  const { detail, reason } = problem;
  counters.increment(`refused.${reason}`);
  const fields = { code: 'RSL_PEER_REFUSED', group, peer: id, remote, reason };
  const message = `refused ${remote}: ${escapeText(detail)}`;
  log.writeLimited('warn', `${security?.fingerprint} ${reason}`, fields, message);
  return problem;
}

interface RefusalDetails {
  /** Set if the peer was answering our join rather than our hello. */
  readonly join?: { readonly group: string; readonly peer: number };
  readonly responder?: Responder | undefined;
  readonly description?: string;
}

/** Counts and logs a refusal or an invalid reply from a peer. */
export function reportRefusedByPeer(
  remote: string,
  reason: string,
  context: TransportContext,
  { join, responder, description = describeRefusal(reason, responder) }: RefusalDetails = {},
): void {
  // An unknown reason has the form `reason N`, where the peer chose N. Replace it with a fixed
  // name, so that a peer cannot create many different counters and log keys.
  const name = reason.startsWith('reason ') ? 'unknown' : reason;
  context.counters.increment(`refusedBy.${name}`);
  const source = join ? `replica ${join.peer} of group '${join.group}' at ${remote}` : remote;
  const error = new RslError(
    'RSL_PEER_REFUSED',
    `refused by ${source}: ${reason} (${description})`,
  );
  const fields = { code: error.code, ...join, remote, reason };
  const level = logLevelOf(reason, responder);
  if (benignReasons.has(reason)) context.log.debug(fields, error.message);
  else context.log.writeLimited(level, `${source} ${name} ${level}`, fields, error.message);
}

/** Strips the port, which differs for every inbound connection. */
const hostOf = (remote: string): string => remote.slice(0, remote.lastIndexOf(':'));
