// The on-device structures. Each is little-endian and takes exactly one cache line. After its
// headers, the file has two *retained* areas for the log's metadata, and then the ring of records.
#pragma once
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "crc.h"
#include "layout.h"

namespace rsl {

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "the format is little-endian");

constexpr std::uint64_t roundUp(std::uint64_t bytes, std::uint64_t to) {
  return (bytes + to - 1) / to * to;
}

/** Checksums all of a structure except its last 8 bytes, which hold the checksum. */
template <class Part>
std::uint64_t checksumOf(const Part& part, std::uint64_t seed) {
  static_assert(sizeof(Part) == layout::lineBytes);
  return Crc64::of(&part, sizeof part - 8, seed);
}

/** The log's parameters, stored twice. Only the version ever changes. */
struct Superblock {
  std::uint64_t magic;
  std::uint64_t version;
  /** A random ID. It seeds the other checksums, so that data from another log is never valid. */
  std::uint64_t id;
  std::uint64_t ringBytes;
  std::uint64_t retainedBytes;
  std::uint64_t zeros[2];
  std::uint64_t checksum;

  static Superblock of(std::uint64_t id, std::uint64_t ringBytes, std::uint64_t retainedBytes) {
    const Superblock block{layout::magic, 0, id, ringBytes, retainedBytes, {}, 0};
    return block.withVersion(layout::initialVersion);
  }

  Superblock withVersion(std::uint64_t newVersion) const {
    Superblock block = *this;
    block.version = newVersion;
    block.checksum = checksumOf(block, 0);
    return block;
  }

  bool verifies() const {
    constexpr std::uint64_t bytesMax = std::uint64_t{1} << 52;
    return magic == layout::magic && version >= layout::initialVersion &&
           version <= layout::formatVersion && checksum == checksumOf(*this, 0) && ringBytes > 0 &&
           ringBytes % layout::lineBytes == 0 && ringBytes < bytesMax && retainedBytes < bytesMax;
  }

  /** True if a later RSL version wrote the superblock. Every version has these three fields. */
  bool isNewer() const {
    return magic == layout::magic && version > layout::formatVersion &&
           checksum == checksumOf(*this, 0);
  }

  std::uint64_t fileBytes() const { return layout::retainedAt + 2 * retainedBytes + ringBytes; }
  bool operator==(const Superblock& other) const {
    return std::memcmp(this, &other, sizeof other) == 0;
  }
};

/**
 * The log's state after one commit. The file has two headers, and an 8-byte *commit word* selects
 * the current one.
 */
struct Header {
  std::uint64_t sequence;
  /** The start and end of the records. These byte positions keep growing when the ring wraps. */
  std::uint64_t head;
  std::uint64_t tail;
  std::uint64_t firstSlot;
  std::uint32_t retainedArea;
  std::uint32_t retainedLength;
  std::uint64_t retainedChecksum;
  std::uint64_t zeros;
  std::uint64_t checksum;

  void seal(std::uint64_t id) { checksum = checksumOf(*this, id); }
  bool verifies(std::uint64_t id) const {
    return checksum == checksumOf(*this, id) && head <= tail && retainedArea < 2;
  }
  /**
   * Returns this header's commit word. It is a checksum of the sequence number, so that a bit flip
   * does not turn it into the other header's word.
   */
  std::uint64_t commitWord(std::uint64_t id) const {
    return Crc64::of(&sequence, sizeof sequence, id);
  }
};

/** The header of a record in the ring. The record's value follows it. */
struct Record {
  std::uint64_t position;
  std::uint32_t length;
  /** CRC-32 of the value. */
  std::uint32_t checksum;
  std::uint8_t kind;
  std::uint8_t flags;
  std::uint16_t proposer;
  std::uint32_t configuration;
  std::uint32_t round;
  std::uint32_t zero;
  std::uint64_t slot;
  std::uint64_t zeros[2];
  std::uint64_t headerChecksum;

  bool verifies(std::uint64_t at, std::uint64_t id) const {
    return position == at && headerChecksum == checksumOf(*this, id);
  }
  /** The size in the ring, including the value and its padding. */
  std::uint64_t span() const { return sizeof *this + roundUp(length, layout::lineBytes); }
};

static_assert(offsetof(Record, position) == layout::positionAt);
static_assert(offsetof(Record, length) == layout::lengthAt);
static_assert(offsetof(Record, checksum) == layout::checksumAt);
static_assert(offsetof(Record, kind) == layout::kindAt);
static_assert(offsetof(Record, flags) == layout::flagsAt);
static_assert(offsetof(Record, proposer) == layout::proposerAt);
static_assert(offsetof(Record, configuration) == layout::configurationAt);
static_assert(offsetof(Record, round) == layout::roundAt);
static_assert(offsetof(Record, slot) == layout::slotAt);
static_assert(offsetof(Record, headerChecksum) == layout::headerChecksumAt);

/** Returns true if the records' sizes add up to exactly `bytes`. */
inline bool recordSizesSumTo(const std::uint8_t* records, std::uint64_t bytes) {
  std::uint64_t at = 0;
  while (bytes - at >= sizeof(Record)) {
    Record record;
    std::memcpy(&record, records + at, sizeof record);
    if (record.span() > bytes - at) return false;
    at += record.span();
  }
  return at == bytes;
}

/** Fills in a record's position and header checksum. Returns its size in the ring. */
inline std::uint64_t sealRecord(std::uint8_t* at, std::uint64_t position, std::uint64_t id) {
  Record record;
  std::memcpy(&record, at, sizeof record);
  record.position = position;
  record.headerChecksum = checksumOf(record, id);
  std::memcpy(at, &record, sizeof record);
  return record.span();
}

}  // namespace rsl
