/** Lets `rsl-server doctor` check the settings of `start`, in addition to those of any node. */
import { defaultTimings, silentLogger } from '@rsl/core';
import { checkLease } from '@rsl/core/internal';
import { type DoctorSettings, type Finding, skipped, warn } from 'rsl/internal';
import { ServerSecurity } from '../security/server-security.ts';
import { findIgnoredFlags } from './ignored-flags.ts';
import { createNetwork } from './replica-transport.ts';
import type { StartSettings } from './start-settings.ts';
import { scaleTimings } from './timings.ts';

type Flags = Partial<StartSettings> & Pick<StartSettings, 'maxConnections'>;

/** `resolve` validates the flags as `start` does, and needs all required flags. */
export const doctorSettingsOf = (
  flags: Flags,
  resolve: () => StartSettings,
): Partial<DoctorSettings> => ({
  ports: { '--client': flags.client, '--admin': flags.admin },
  connections: flags.maxConnections,
  checkSettings: async () => checkSettings(flags, resolve),
});

function checkSettings(flags: Flags, resolve: () => StartSettings): readonly Finding[] {
  const { client, data, id, listen, members } = flags;
  // `start` accepts `--listen` in place of `--members`.
  const missing = Object.entries({ id, client, data, members: members ?? listen })
    .filter(([, value]) => value === undefined)
    .map(([name]) => `--${name}`);
  if (missing.length > 0) {
    return [skipped(`\`start\` also needs ${missing.join(', ')}`, 'pass them, or use --config')];
  }
  const settings = resolve();
  const { electionTimeoutMs, lease } = settings;
  if (lease) checkLease(lease, { ...defaultTimings, ...scaleTimings(electionTimeoutMs) });
  // Create these objects only to validate the files that they read. No port is opened.
  const security = new ServerSecurity(settings, silentLogger);
  security.tlsAcceptor?.close();
  createNetwork(settings, security);
  return findIgnoredFlags(settings).map(({ option, reason }) =>
    warn(`${option} is ignored: ${reason}`, 'remove it'),
  );
}
