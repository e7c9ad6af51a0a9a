import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { securityCases } from '../security-cases.ts';
import type { Device } from './device.ts';

const rounds = 20;

/** What is refused over fake verbs is refused on the device, and others are let in. */
export async function testSecurity({ host }: Device): Promise<string> {
  for (const scene of securityCases) await scene.run({ host });
  return securityCases.map(({ name }) => name).join('; ');
}

/** native/test/fuzz.cc, which is built beside this program. */
export async function testFuzz({ host }: Device): Promise<string> {
  const [, program = ''] = process.argv;
  const fuzz = join(dirname(program), 'fuzz');
  const { stdout } = await promisify(execFile)(fuzz, ['', `${rounds}`, '1', host]);
  return stdout.trim();
}
