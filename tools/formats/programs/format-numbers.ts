/** Reads the number of each format from the source of the constant that the product uses. */
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';

export const pathOf = (file: string): string =>
  fileURLToPath(new URL(`../../../${file}`, import.meta.url));

/** The constant of each format, and its file. */
export const formatConstants = {
  'log format': ['formatVersion', 'packages/log-file/src/format/segment-header.ts'],
  'NVM log format': ['formatVersion', 'packages/log-nvm/native/layout.h'],
  'snapshot format': ['formatVersion', 'packages/snapshot/src/store/file-format.ts'],
  'archive format': ['formatVersion', 'packages/snapshot/src/archive/slot-run.ts'],
  layout: ['imageLayout', 'packages/core/src/application/image.ts'],
  'directory format': ['formatVersion', 'packages/node/src/membership/own-address.ts'],
  'release format': ['formatVersion', 'packages/releases/src/copies/copy-files.ts'],
  'protocol version': ['protocolVersion', 'packages/core/src/codec/group-settings.ts'],
  'server version': ['applicationVersion', 'apps/server/src/state/application-version.ts'],
  'client protocol': ['clientProtocolVersion', 'packages/client/src/protocol/client-messages.ts'],
  'client handshake': ['version', 'packages/transport-tcp/src/client-handshake.ts'],
  'peer handshake': ['protocolVersion', 'packages/peering/src/connection/handshake.ts'],
  'RDMA handshake': ['version', 'packages/transport-rdma/src/hello.ts'],
} as const;

export type Format = keyof typeof formatConstants;

export function numberOf(format: Format): number {
  const [name, file] = formatConstants[format];
  const declaration = new RegExp(`^(?:export const|const|constexpr \\S+) ${name} = (\\d+);`, 'm');
  const number = declaration.exec(fs.readFileSync(pathOf(file), 'utf8'))?.[1];
  if (number === undefined)
    throw new Error(`${file} no longer sets ${name} to a number; update format-numbers.ts`);
  return Number(number);
}
