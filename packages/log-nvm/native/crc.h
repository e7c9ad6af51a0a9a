// Slice-by-8 checksums: CRC-64/XZ for the metadata that recovery relies on, and CRC-32 (as in zlib)
// for values. Values use CRC-32 because they arrive with that checksum already computed.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace rsl {

template <class Word, Word polynomial>
class Crc {
 public:
  /** To continue a checksum, pass the previous result as `seed`. */
  static Word of(const void* from, std::size_t length, Word seed = 0) {
    const auto* bytes = static_cast<const std::uint8_t*>(from);
    Word crc = ~seed;
    for (; length >= 8; length -= 8, bytes += 8) {
      std::uint64_t next;
      std::memcpy(&next, bytes, 8);
      next ^= crc;
      crc = 0;
      for (int i = 0; i < 8; i++) crc ^= tables[7 - i][(next >> (8 * i)) & 255];
    }
    for (; length > 0; length--) crc = tables[0][(crc ^ *bytes++) & 255] ^ (crc >> 8);
    return ~crc;
  }

 private:
  using Tables = std::array<std::array<Word, 256>, 8>;

  static constexpr Tables makeTables() {
    Tables result{};
    for (unsigned i = 0; i < 256; i++) {
      Word crc = i;
      for (int bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) ? polynomial : 0);
      result[0][i] = crc;
    }
    for (unsigned i = 0; i < 256; i++) {
      for (int t = 1; t < 8; t++) {
        result[t][i] = (result[t - 1][i] >> 8) ^ result[0][result[t - 1][i] & 255];
      }
    }
    return result;
  }

  static constexpr Tables tables = makeTables();
};

using Crc64 = Crc<std::uint64_t, 0xc96c5795d7870f42>;
using Crc32 = Crc<std::uint32_t, 0xedb88320>;

}  // namespace rsl
