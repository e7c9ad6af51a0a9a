/** A call that no limit can end takes down only one of three processes. */
import { createAuthority, issueClientCertificate, issueMemberCertificate } from '@rsl/certificates';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';
import { Server, serverSource } from '../server-process.ts';

const ca = await createAuthority();
const memberTls = (id: number) => issueMemberCertificate(ca, { group: 'default', id });
const clientTls = () =>
  issueClientCertificate(ca, { group: 'default', name: 'app', role: 'read-write' });

interface Client {
  readonly commands: { set(text: string, options: object): Promise<string> };
  readonly watch: Record<
    'matches' | 'other',
    (_: undefined, options: object) => AsyncIterator<unknown>
  >;
}

const machineSource = (check: string): string => `
  import crypto from 'node:crypto';
  import { defineMachine } from '@rsl/node';
  const validate = (value) => (${check}, { value });
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ name: { text: '' }, other: { count: 0 } }),
    schemas: { set: { '~standard': { version: 1, vendor: 'test', validate } } },
    commands: {
      set(state, text) {
        if (text === 'next') state.other.count += 1;
        return (state.name.text = text);
      },
    },
    queries: {
      matches: (state) => /^(a+)+$/.test(state.name.text),
      other: (state) => state.other.count,
    },
  });`;

describe.each(['TLS', 'plaintext'])('over %s', (mode) => {
  async function start(check = 'true'): Promise<Client> {
    const app = new TestApp();
    app.write({ 'server.js': serverSource, 'machine.js': machineSource(check) });
    const members = (await TestGroup.create(3)).members(1, 2, 3);
    const servers = await Promise.all(
      [1, 2, 3].map(async (id) => {
        const tls = mode === 'TLS' ? await memberTls(id) : undefined;
        const server = new Server(app.folder, { id, members, dataDir: `data${id}`, tls });
        await server.nextReply();
        return server;
      }),
    );
    await servers[0]?.call('createGroup');
    const tls = mode === 'TLS' && { tls: await clientTls() };
    const client = connect({ addresses: Object.values(members), ...tls });
    onTestFinished(() => client.close());
    return client as unknown as Client;
  }

  test('a watch that hangs after a change of the state fails, and others go on', async () => {
    const { commands, watch } = await start();
    const matches = watch.matches(undefined, patiently);
    const again = watch.matches(undefined, patiently);
    await again.next();
    const other = watch.other(undefined, patiently);
    expect([(await matches.next()).value, (await other.next()).value]).toEqual([false, 0]);
    await commands.set(`${'a'.repeat(64)}!`, patiently);
    for (const hanging of [matches, again])
      await expect(hanging.next()).rejects.toMatchObject({ code: 'RSL_QUERY_ABANDONED' });
    expect(await commands.set('next', patiently)).toBe('next');
    expect((await other.next()).value).toBe(1);
  });

  test('a command whose schema hangs in native code is not resent', async () => {
    const { commands } = await start(`crypto.pbkdf2Sync('', '', Number(value), 64, 'sha1')`);
    await commands.set('1', patiently);
    await expect(commands.set('2e9', patiently)).rejects.toMatchObject({
      code: 'RSL_OUTCOME_UNKNOWN',
      message: expect.stringContaining('schema'),
    });
    expect(await commands.set('2', patiently)).toBe('2');
  });
});
