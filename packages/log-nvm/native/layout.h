// Generated from src/layout.ts by `npm run check -- nvm-model --layout`. Do not edit.
#pragma once
#include <cstdint>

namespace rsl::layout {
constexpr std::uint64_t formatVersion = 2;
constexpr std::uint64_t initialVersion = 1;
constexpr std::uint64_t magic = 0x474f4c564e4c5352;
constexpr std::uint64_t superblockAAt = 0;
constexpr std::uint64_t commitWordAAt = 4096;
constexpr std::uint64_t header0At = 8192;
constexpr std::uint64_t header1At = 12288;
constexpr std::uint64_t commitWordBAt = 16384;
constexpr std::uint64_t superblockBAt = 20480;
constexpr std::uint64_t retainedAt = 24576;
constexpr std::uint64_t lineBytes = 64;
constexpr std::uint64_t blockBytes = 4096;
constexpr std::uint64_t positionAt = 0;
constexpr std::uint64_t lengthAt = 8;
constexpr std::uint64_t checksumAt = 12;
constexpr std::uint64_t kindAt = 16;
constexpr std::uint64_t flagsAt = 17;
constexpr std::uint64_t proposerAt = 18;
constexpr std::uint64_t configurationAt = 20;
constexpr std::uint64_t roundAt = 24;
constexpr std::uint64_t slotAt = 32;
constexpr std::uint64_t headerChecksumAt = 56;
constexpr std::uint64_t padKind = 0;
constexpr std::uint64_t lostFlag = 1;
}  // namespace rsl::layout
