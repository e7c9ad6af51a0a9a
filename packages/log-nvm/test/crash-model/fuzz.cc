// A libFuzzer target that opens arbitrary files. Most inputs modify a valid log and then recompute
// its checksums, so that invalid lengths and positions reach the code after the checksum tests.
#include "faults.h"

namespace {

/** Recomputes the checksum of the structure at `at`, seeded with the log's `id`. */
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
    const std::uint64_t word = header.commitWord(superblock.id);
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
  static const std::string original = FaultInjector::validLog();
  MemoryDevice device{original};
  if (size > 0 && data[0] % 8 == 0) {
    device.content.assign(reinterpret_cast<const char*>(data), size);
  } else {
    // Each edit is a three-byte offset followed by the new byte.
    for (std::size_t i = 1; i + 4 <= size; i += 4) {
      const std::uint32_t at = data[i] | data[i + 1] << 8 | data[i + 2] << 16;
      device.content[at % device.content.size()] = static_cast<char>(data[i + 3]);
    }
    if (size > 0 && data[0] % 8 > 1) sealAll(device.content);
  }
  openAndRead(device);
  return 0;
}
