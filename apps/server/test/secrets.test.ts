/** Mistakes on the command line must not expose a key or a password. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { readOptionFile } from 'rsl/src/common/read-secret.ts';
import { expect, onTestFinished, test } from 'vitest';
import { joinGroup } from '../src/cli/join.ts';
import type { JoinSettings } from '../src/cli/start-settings.ts';

test.each([
  ['--tls-key', '-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----'],
  ['--tls-key', '-----BEGIN PRIVATE KEY----- hunter2 -----END PRIVATE KEY-----'],
  ['--users-file', 'ann admin $scrypt-sha256$ln=15,r=8,p=1$hunter2'],
  ['--password-file', 'hunter2'],
  ['--shared-key-file', 'hunter2'],
])(
  'the error for %s does not repeat a secret that was passed as the path',
  async (option, text) => {
    const error = await (async () => readOptionFile(option, text))().catch((cause: Error) => cause);
    expect(String(error)).toMatch(/cannot read the file \(ENOENT\).*not its contents/);
    expect(inspect(error)).not.toContain('hunter2');
  },
);

test('join refuses to send a password to another machine in the mode dial-plaintext', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rsl-secrets-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const file = join(data, 'secret');
  writeFileSync(file, 'hunter2');
  const settings: Partial<JoinSettings> = {
    data,
    member: { host: '192.0.2.1', port: 1 },
    passwordFile: file,
    tlsCa: file,
    tlsCert: file,
    tlsKey: file,
    tlsMode: 'dial-plaintext',
    allowPlaintext: false,
  };
  await expect(joinGroup(settings as JoinSettings)).rejects.toThrow('192.0.2.1:1 unencrypted');
});
