// What stands on the medium, as it stands there: little-endian, one line of the cache each.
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

/** Checksum of a part that ends with it. */
template <class Part>
std::uint64_t checksumOf(const Part& part, std::uint64_t seed) {
  static_assert(sizeof(Part) == layout::lineBytes);
  return Crc64::of(&part, sizeof part - 8, seed);
}

/** What never changes. There are two of it. */
struct Superblock {
  std::uint64_t magic;
  std::uint64_t version;
  /** Drawn at random: no part of another log verifies here. */
  std::uint64_t id;
  std::uint64_t ringBytes;
  std::uint64_t keptBytes;
  std::uint64_t zeros[2];
  std::uint64_t checksum;

  static Superblock of(std::uint64_t id, std::uint64_t ringBytes, std::uint64_t keptBytes) {
    Superblock made{layout::magic, layout::formatVersion, id, ringBytes, keptBytes, {}, 0};
    made.checksum = checksumOf(made, 0);
    return made;
  }

  bool verifies() const {
    constexpr std::uint64_t bytesMax = std::uint64_t{1} << 52;
    // Of another version nothing is known but this: not even opening may write to it.
    return magic == layout::magic && version == layout::formatVersion &&
           checksum == checksumOf(*this, 0) && ringBytes > 0 &&
           ringBytes % layout::lineBytes == 0 && ringBytes < bytesMax && keptBytes < bytesMax;
  }

  std::uint64_t fileBytes() const { return layout::retainedAt + 2 * keptBytes + ringBytes; }
  bool operator==(const Superblock& other) const {
    return std::memcmp(this, &other, sizeof other) == 0;
  }
};

/** Where the log begins and ends. There are two, of which a word names one. */
struct Header {
  std::uint64_t sequence;
  /** Positions count every byte that was ever appended; they never go back. */
  std::uint64_t head;
  std::uint64_t tail;
  std::uint64_t firstSlot;
  std::uint32_t keptArea;
  std::uint32_t keptLength;
  std::uint64_t keptChecksum;
  std::uint64_t zeros;
  std::uint64_t checksum;

  void seal(std::uint64_t id) { checksum = checksumOf(*this, id); }
  bool verifies(std::uint64_t id) const {
    return checksum == checksumOf(*this, id) && head <= tail && keptArea < 2;
  }
  /** What names it: no two sequence numbers have the same, and close ones differ in many bits. */
  std::uint64_t word(std::uint64_t id) const { return Crc64::of(&sequence, sizeof sequence, id); }
};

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
  /** With its value, and up to the next line. */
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

/** Do records fill the batch exactly? */
inline bool recordsFill(const std::uint8_t* records, std::uint64_t bytes) {
  std::uint64_t at = 0;
  while (bytes - at >= sizeof(Record)) {
    Record record;
    std::memcpy(&record, records + at, sizeof record);
    if (record.span() > bytes - at) return false;
    at += record.span();
  }
  return at == bytes;
}

/** Says where it is, and vouches for it; gives its length. */
inline std::uint64_t sealRecord(std::uint8_t* at, std::uint64_t position, std::uint64_t id) {
  Record record;
  std::memcpy(&record, at, sizeof record);
  record.position = position;
  record.headerChecksum = checksumOf(record, id);
  std::memcpy(at, &record, sizeof record);
  return record.span();
}

}  // namespace rsl
