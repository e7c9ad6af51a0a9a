// Opening whatever stands in a file (libFuzzer). The input changes bytes of a sound log, whose
// parts are sealed again: so wrong lengths and positions get behind the checksums.
#include "faults.h"

namespace {

/** Seals again whatever stands at `at`, with the id that the superblock says. */
template <class Part>
void seal(std::string& content, std::uint64_t at, std::uint64_t id) {
  Part part;
  std::memcpy(&part, content.data() + at, sizeof part);
  const std::uint64_t checksum = rsl::checksumOf(part, id);
  std::memcpy(content.data() + at + sizeof part - 8, &checksum, 8);
}

void sealAll(std::string& content) {
  using namespace rsl::layout;
  seal<rsl::Superblock>(content, superblockAAt, 0);
  std::memcpy(content.data() + superblockBAt, content.data() + superblockAAt, lineBytes);
  rsl::Superblock superblock;
  std::memcpy(&superblock, content.data(), sizeof superblock);
  rsl::Header header;
  for (const std::uint64_t at : {header0At, header1At}) {
    seal<rsl::Header>(content, at, superblock.id);
    std::memcpy(&header, content.data() + at, sizeof header);
    const std::uint64_t word = header.word(superblock.id);
    for (const std::uint64_t wordAt : {commitWordAAt, commitWordBAt}) {
      std::memcpy(content.data() + wordAt, &word, sizeof word);
    }
  }
  for (std::uint64_t at = retainedAt; at < content.size(); at += lineBytes) {
    seal<rsl::Record>(content, at, superblock.id);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::string sound = Faults::soundLog();
  Memory medium{sound};
  if (size > 0 && data[0] % 8 == 0) {
    medium.content.assign(reinterpret_cast<const char*>(data), size);
  } else {
    // Three bytes say where, the fourth what.
    for (std::size_t i = 1; i + 4 <= size; i += 4) {
      const std::uint32_t at = data[i] | data[i + 1] << 8 | data[i + 2] << 16;
      medium.content[at % medium.content.size()] = static_cast<char>(data[i + 3]);
    }
    if (size > 0 && data[0] % 8 > 1) sealAll(medium.content);
  }
  openAndLook(medium);
  return 0;
}
