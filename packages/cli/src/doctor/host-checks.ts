/** Checks the clock, the limit on open files, and the certificates of a member. */
import { spawnSync } from 'node:child_process';
import { defaultTimings, silentLogger } from '@rsl/core';
import { checkMemberTls, descriptorBudget, tlsAcceptor } from '@rsl/transport-tcp';
import { formatTimeLeft } from '../common/format.ts';
import { readTlsFiles, usesTls } from '../common/tls-files.ts';
import {
  type DoctorSettings,
  type Finding,
  fail,
  ok,
  gradeMeasurement,
  skipped,
  warn,
} from './finding.ts';
import { networkTimeoutMs, type RunningServer, type RunningServers } from './running-servers.ts';

const skewWarningMs = 100;
const clockAdvice = 'run NTP on every member';
/** Below this limit, the server cannot reserve enough descriptors for its files and peers. */
const openFilesMin = 256;
/** The default of `clients.connectionsMax`. */
const defaultConnections = 4_096;
const expiryWarningMs = 30 * 86_400_000;

export function checkClock({ local, others, peers }: RunningServers): readonly Finding[] {
  const findings = [
    ...others.map(compareClock),
    ...(local?.status?.alarms ?? [])
      .filter(({ kind }) => /^(clock|time)/.test(kind))
      .map(({ message }) => fail(message, clockAdvice)),
    ...checkNtp(),
  ];
  const advice = 'to compare clocks, pass the address of a running member as --member';
  if (others.length === 0)
    return [...findings, skipped('no other member reported its time', advice)];
  const unchecked = peers
    .filter(({ id }) => !others.some(({ self }) => self === id))
    .map(({ id }) => skipped(`member ${id} did not report its time`, advice));
  return [...findings, ...unchecked];
}

function compareClock({ offsetMs, self, uncertaintyMs }: RunningServer): Finding {
  const skewMsMin = Math.abs(offsetMs) - uncertaintyMs;
  const skewMsMax = Math.abs(offsetMs) + uncertaintyMs;
  const direction = offsetMs < 0 ? 'behind' : 'ahead of';
  const skew = `${Math.abs(offsetMs)} ± ${uncertaintyMs} ms ${direction}`;
  const message = `member ${self} is ${skew} this machine`;
  const isInconclusive = skewMsMin <= skewWarningMs && skewMsMax > defaultTimings.clockSkewMsMax;
  if (isInconclusive) {
    return skipped(message, 'the reply was too slow to compare the clocks; run this command again');
  }
  return gradeMeasurement(
    { fails: skewMsMin > defaultTimings.clockSkewMsMax, warns: skewMsMin > skewWarningMs },
    {
      message,
      advice: clockAdvice,
      values: { member: self, offsetMs, uncertaintyMs },
    },
  );
}

/** Asks systemd whether the clock is synchronized by NTP. Skips the check if that fails. */
function checkNtp(): readonly Finding[] {
  const args = ['show', '--property=NTPSynchronized', '--value'];
  const { status, stdout } = spawnSync('timedatectl', args, { timeout: networkTimeoutMs });
  if (status !== 0) return [];
  if (String(stdout).trim() === 'yes') return [ok('this machine is synchronized by NTP')];
  return [warn('this machine is not synchronized by NTP', clockAdvice)];
}

/**
 * Checks the limit on open files. Uses the running server's limit if possible, because a service
 * usually has a different limit from the shell that runs this command.
 */
export function checkOpenFileLimit(settings: DoctorSettings, { local }: RunningServers): Finding {
  const { limit, reserve } = local?.openFiles ?? descriptorBudget;
  const owner = local?.openFiles === undefined ? 'this process' : 'the running node';
  if (limit === null || limit === Infinity) return ok(`${owner} has no limit on open files`);
  const { connections = defaultConnections } = settings;
  const advisedLimit = Math.max(openFilesMin, 2 * connections);
  return gradeMeasurement(
    { fails: limit < openFilesMin, warns: limit - reserve < connections },
    {
      message: `${owner} may open ${limit} files, enough for ${limit - reserve} clients`,
      advice: `raise the limit to ${advisedLimit} (ulimit -n, or LimitNOFILE in systemd)`,
      values: { limit, reserve, connections },
    },
  );
}

/** Checks the TLS certificates. Throws if the server would refuse to start with them. */
export async function checkCertificates(settings: DoctorSettings): Promise<readonly Finding[]> {
  if (!usesTls(settings)) return [skipped('TLS is off', 'to turn it on, run `rsl certs`')];
  const { group, id } = settings;
  const findings: Finding[] = [];
  // `tlsAcceptor` logs an error for an unusable certificate. Turn each error into a finding.
  const error = (_: object, message: string): void =>
    void findings.push(fail(message, 'check --id, --group, --tls-cert and --tls-ca'));
  const logger = { ...silentLogger, error };
  const tls = readTlsFiles(settings);
  await checkMemberTls(tls);
  const acceptor = tlsAcceptor({ tls, group, id, logger });
  const { caExpiresAt, expiresAt } = acceptor.tlsStatus() ?? {};
  acceptor.close();
  if (id === undefined) findings.push(skipped('issuer and identity are unchecked', 'pass --id'));
  if (expiresAt) findings.push(warnIfExpiring('the certificate', expiresAt, 'renew'));
  if (caExpiresAt) findings.push(warnIfExpiring('the CA', caExpiresAt, 'rotate-ca'));
  return findings;
}

function warnIfExpiring(name: string, expiresAt: Date, subcommand: string): Finding {
  const leftMs = expiresAt.getTime() - Date.now();
  const day = expiresAt.toISOString().slice(0, 10);
  return gradeMeasurement(
    { fails: false, warns: leftMs < expiryWarningMs },
    {
      message: `${name} is valid until ${day} (${formatTimeLeft(leftMs)})`,
      advice: `replace it; see \`rsl certs ${subcommand}\``,
      values: { expiresAtMs: expiresAt.getTime() },
    },
  );
}
