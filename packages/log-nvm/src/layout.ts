/**
 * Where everything is in the file, and in a record: the only place that says so. `native/layout.h`
 * is written from it, and a test compares them; docs/reference/nvm-format.md describes it.
 */
export const layout = {
  formatVersion: 1,
  /** "RSLNVLOG", little-endian. */
  magic: 0x474f_4c56_4e4c_5352n,

  // One page each, so that no sector and no stripe of modules holds two of them.
  superblockAAt: 0x0000,
  commitWordAAt: 0x1000,
  header0At: 0x2000,
  header1At: 0x3000,
  commitWordBAt: 0x4000,
  superblockBAt: 0x5000,
  retainedAt: 0x6000,

  /** A line of the processor's cache: everything in the ring begins at a multiple of it. */
  lineBytes: 64,
  /** What is synced together where there is no persistent memory. */
  blockBytes: 4096,

  // Of a record's header, which is one line.
  positionAt: 0,
  lengthAt: 8,
  checksumAt: 12,
  kindAt: 16,
  flagsAt: 17,
  proposerAt: 18,
  configurationAt: 20,
  roundAt: 24,
  slotAt: 32,
  headerChecksumAt: 56,

  /** Kind of a record that only fills a block; its bytes mean nothing. */
  padKind: 0,
  /** Never stored: set in the copy of a record whose value is lost. */
  lostFlag: 1,
} as const;

/** The same for C++. */
export function generateLayoutHeader(): string {
  const lines = Object.entries(layout).map(([name, value]) => {
    const digits = typeof value === 'bigint' ? `0x${value.toString(16)}` : String(value);
    return `constexpr std::uint64_t ${name} = ${digits};`;
  });
  return `// Written from src/layout.ts: \`npm run check -- nvm-model --layout\`.
#pragma once
#include <cstdint>

namespace rsl::layout {
${lines.join('\n')}
}  // namespace rsl::layout
`;
}
