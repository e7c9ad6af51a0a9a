/** Finds the options of `start` and `join` that have no effect in combination with the others. */
import { acceptsPlaintext } from '../security/security-options.ts';
import { numberOptions } from './number-options.ts';
import type { StartSettings } from './start-settings.ts';

export interface IgnoredFlag {
  readonly option: string;
  readonly reason: string;
}

export function findIgnoredFlags(settings: StartSettings): readonly IgnoredFlag[] {
  const { logBytes, sharedKeyFile, transport } = settings;
  const usesNvmLog = settings.log !== undefined;
  const checks = [
    {
      option: '--log-bytes',
      isIgnored: !usesNvmLog && logBytes !== numberOptions.logBytes.defaultValue,
      reason: 'it applies only to --log nvm:PATH',
    },
    {
      option: '--shared-key-file',
      isIgnored: sharedKeyFile !== undefined && transport === 'tcp',
      reason: 'it protects only RDMA; to protect TCP, use --tls-cert',
    },
    {
      option: '--traffic-class',
      isIgnored: settings.trafficClass !== undefined && transport === 'tcp',
      reason: 'it applies only to RDMA',
    },
    {
      option: '--admin-host',
      isIgnored: settings.adminHost.length > 0 && settings.admin === undefined,
      reason: 'it applies only to --admin',
    },
    {
      option: '--allow-plaintext',
      isIgnored: settings.allowPlaintext && !acceptsPlaintext(settings),
      reason: 'in the TLS mode tls-only, every port refuses plaintext',
    },
  ];
  return checks.filter(({ isIgnored }) => isIgnored);
}
