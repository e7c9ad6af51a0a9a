/** Tests which combinations of options produce a warning. */
import { expect, test } from 'vitest';
import { findIgnoredFlags } from './ignored-flags.ts';
import { numberOptions } from './number-options.ts';
import type { StartSettings } from './start-settings.ts';

const logBytes = numberOptions.logBytes.defaultValue;
const tlsOnly = { tlsCert: 'cert.pem', tlsMode: 'tls-only' } as const;

test.each<[Partial<StartSettings>, string[]]>([
  [{}, []],
  [{ logBytes: 1 }, ['--log-bytes']],
  [{ logBytes: 1, log: 'rsl.log' }, []],
  [{ sharedKeyFile: 'key' }, ['--shared-key-file']],
  [{ sharedKeyFile: 'key', transport: 'rdma' }, []],
  [{ trafficClass: 0 }, ['--traffic-class']],
  [{ trafficClass: 0, transport: 'both' }, []],
  [{ allowPlaintext: true, ...tlsOnly }, ['--allow-plaintext']],
  [{ allowPlaintext: true }, []],
  [{ adminHost: ['a'] }, ['--admin-host']],
])('%j ignores %j', (given, expected) => {
  const settings = {
    adminHost: [],
    logBytes,
    transport: 'tcp',
    ...given,
  } as StartSettings;
  expect(findIgnoredFlags(settings).map(({ option }) => option)).toEqual(expected);
});
