/** Checks that a member can listen on its addresses, and can reach the other members. */
import { once } from 'node:events';
import { connect, createServer, isIPv6 } from 'node:net';
import { isRslError, type PeerAddress, silentLogger } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import {
  bindOptionsOf,
  dialTls,
  formatAddress,
  type HostPort,
  parseAddress,
  withHostLookup,
} from '@rsl/transport-tcp';
import { toDialAddress } from '../common/remote.ts';
import { formatReplicaAddress } from '../members/member-list.ts';
import { readTlsFiles, toFlagError, usesTls } from '../common/tls-files.ts';
import { type DoctorSettings, type Finding, fail, ok, skipped, warn } from './finding.ts';
import { listenAddressOf, networkTimeoutMs, type RunningServers } from './running-servers.ts';

const unprivilegedPortMin = 1_024;
const peerAdvice = 'check that the member runs, and check its address, firewall and certificate';

export async function checkPorts(
  settings: DoctorSettings,
  servers: RunningServers,
): Promise<readonly Finding[]> {
  const { localError } = servers;
  if (isRslError(localError, 'RSL_AUTH_FAILED') || isRslError(localError, 'RSL_PERMISSION_DENIED'))
    return [
      warn(`the running node replied: ${localError.message}`, 'pass --user and --password-file'),
    ];
  const ports = Object.entries({
    '--listen': listenAddressOf(settings),
    ...settings.ports,
  }).flatMap(([flag, address]) => (address ? [{ flag, address }] : []));
  if (ports.length === 0)
    return [skipped('no listen address is given', 'pass --listen, or --id and --members')];
  const checks = ports.map(async ({ address, flag }) => {
    const other = ports.find((port) => port.flag !== flag && overlaps(port.address, address));
    if (other === undefined) return checkPort(flag, address, servers);
    return fail(`${flag} and ${other.flag} both use port ${address.port}`, 'change one of them');
  });
  return Promise.all(checks);
}

/** Whether listening on the host of `a` includes the host of `b`. 0.0.0.0 and :: are wildcards. */
const includesHost = (a: HostPort, b: HostPort): boolean =>
  a.host === b.host || a.host === '::' || (a.host === '0.0.0.0' && !isIPv6(b.host));

const overlaps = (a: HostPort, b: HostPort): boolean =>
  a.port !== 0 && a.port === b.port && (includesHost(a, b) || includesHost(b, a));

async function checkPort(
  flag: string,
  address: HostPort,
  { local, localError }: RunningServers,
): Promise<Finding> {
  const name = `${flag} ${formatAddress(address)}`;
  const isInUse = await connectOnce(toDialAddress(address)).then(
    () => true,
    () => false,
  );
  if (local !== undefined) {
    if (isInUse || address.port === 0) return ok(`${name}: the node is running`);
    return warn(`${name}: the running node does not listen here`, 'restart it with this setting');
  }
  if (isInUse) {
    const reason = flag === '--listen' ? ` (${localError?.message})` : '';
    const advice =
      'free the port, or if this member is running, pass its --id, --group and TLS flags';
    return fail(`${name} is in use${reason}`, advice);
  }
  // The port is free. Now check that this machine can listen on the host. Use port 0, so that a
  // starting server can still take the real port. If the real port is privileged, use it after all,
  // to check that this user has permission.
  const port = address.port < unprivilegedPortMin ? address.port : 0;
  const server = createServer().listen({ ...bindOptionsOf(address.host), port });
  try {
    await once(server, 'listening');
    return ok(`${name} is free`);
  } catch (error) {
    return fail(`${name}: ${messageOf(error)}`, 'use an address that this machine may listen on');
  } finally {
    server.close();
  }
}

export async function checkReachability(
  settings: DoctorSettings,
  servers: RunningServers,
): Promise<readonly Finding[]> {
  const { local, memberError, peers } = servers;
  const findings = await Promise.all(peers.map((peer) => checkPeer(peer, settings, servers)));
  // The address in `--member` is needed only to join the group, so just warn if the node is
  // already running.
  const failOrWarn = local === undefined ? fail : warn;
  if (memberError) findings.push(failOrWarn(memberError.message, 'check --member and --group'));
  if (findings.length > 0) return findings;
  if (local?.members.length || settings.members) return [ok('there are no other members')];
  return [skipped('no other member is known', 'pass --members or --member')];
}

async function checkPeer(
  { addresses, id }: PeerAddress,
  settings: DoctorSettings,
  { local }: RunningServers,
): Promise<Finding> {
  const name = `member ${id} at ${formatReplicaAddress(addresses)}`;
  const peerStatus = local?.status?.members.find((member) => member.id === id);
  if (peerStatus?.connected) return ok(`${name} is connected to the running node`);
  if (peerStatus) return fail(`${name}: ${peerStatus.lastError ?? 'not connected'}`, peerAdvice);
  const address = parseAddress(addresses['tcp'] ?? '');
  if (address === undefined) return skipped(`${name} uses RDMA`, 'rerun while the node runs');
  const startMs = performance.now();
  try {
    if (usesTls(settings) && settings.tlsMode !== 'dial-plaintext') {
      const options = { tls: readTlsFiles(settings), group: settings.group, logger: silentLogger };
      (await dialTls(address, { ...options, handshakeTimeoutMs: networkTimeoutMs })).destroy();
    } else await connectOnce(address);
    const connectMs = Math.ceil(performance.now() - startMs);
    return { ...ok(`${name} accepted a connection in ${connectMs} ms`), values: { connectMs } };
  } catch (error) {
    const reason = messageOf(toFlagError(error));
    if (!reason.includes('ECONNREFUSED')) return fail(`${name}: ${reason}`, peerAdvice);
    // Warn instead of failing, because closed ports are normal before a group's first start.
    return warn(`${name}: the host answers, but the port is closed`, 'start that member');
  }
}

async function connectOnce({ host, port }: HostPort): Promise<void> {
  const socket = withHostLookup((lookup) => connect({ host, port, lookup }));
  const signal = AbortSignal.timeout(networkTimeoutMs);
  try {
    await once(socket, 'connect', { signal });
  } catch (cause) {
    if (signal.aborted) throw new Error(`no answer within ${networkTimeoutMs} ms`, { cause });
    // If the host has several addresses, Node throws an AggregateError with no message. Unwrap it.
    throw cause instanceof AggregateError ? cause.errors[0] : cause;
  } finally {
    socket.destroy();
  }
}
