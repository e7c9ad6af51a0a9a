/** Runs the security cases and the fuzzer on the device. */
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { securityCases } from '../security-cases.ts';
import type { Device } from './device.ts';

const rounds = 20;

export async function testSecurity({ host }: Device): Promise<string> {
  for (const securityCase of securityCases) await securityCase.run({ host });
  return securityCases.map(({ name }) => name).join('; ');
}

/** Runs native/test/fuzz.cc, which is compiled next to this program. */
export async function testFuzz({ host }: Device): Promise<string> {
  const [, program = ''] = process.argv;
  const fuzz = join(dirname(program), 'fuzz');
  const { stdout } = await promisify(execFile)(fuzz, ['', `${rounds}`, '1', host]);
  return stdout.trim();
}
