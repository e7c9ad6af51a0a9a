import { freePorts } from '../free-ports.ts';

/** So many that nobody listens at now. */
export async function freeAddresses(count: number): Promise<string[]> {
  return (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
}
