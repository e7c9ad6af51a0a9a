/**
 * Defines the file and record layout. `native/layout.h` is generated from these constants.
 * Names ending in `At` are byte offsets. See docs/reference/nvm-format.md.
 */
export const layout = {
  formatVersion: 2,
  /** A log keeps this version until it records an unsafe shutdown count. */
  initialVersion: 1,
  /** "RSLNVLOG", little-endian. */
  magic: 0x474f_4c56_4e4c_5352n,

  // The *superblock* holds the log's ID and sizes. A *header* holds its head and tail. Commits
  // alternate between headers 0 and 1, and the *commit word* says which is current. A and B are
  // redundant copies. Each item below has its own page, so a media error affects only one.
  superblockAAt: 0x0000,
  commitWordAAt: 0x1000,
  header0At: 0x2000,
  header1At: 0x3000,
  commitWordBAt: 0x4000,
  superblockBAt: 0x5000,
  /** The start of the two metadata areas, which hold the state that survives truncation. */
  retainedAt: 0x6000,

  /** The size of a CPU cache line. Every record in the ring buffer is aligned to it. */
  lineBytes: 64,
  /** The unit of a disk write, for files that are not on persistent memory. */
  blockBytes: 4096,

  // Offsets in a record header, which takes one cache line.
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

  /** The `kind` value of a padding record, which fills the rest of a block and is ignored. */
  padKind: 0,
  /** Flags a record whose value is corrupt. It appears only in the output of the addon's `scan`. */
  lostFlag: 1,
} as const;
