// States the order of stores, flushes and fences that makes a crash safe, as contracts. In a build
// with contracts, the log writes through this wrapper, which works out from those calls alone what
// is durable and what recovery would read.
//
// A store may become durable at any time, but is certain to be only after a flush and then a fence.
// Recovery reads the *active* header, which the 8-byte commit words select, and the metadata area
// and the records to which that header refers.
#pragma once
#include <algorithm>
#include <cstdint>
#include <cstring>
#include <map>
#include <optional>

#include "contracts.h"
#include "format.h"

namespace rsl {

template <class Device>
class CheckedDevice {
 public:
  explicit CheckedDevice(Device& device) : device_(device) {}

  std::uint64_t bytes() const { return device_.bytes(); }
  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    return device_.load(at, to, length);
  }

  /** Starts to protect the log that was found or formatted, whose active header is `index`. */
  void protect(const Superblock& superblock, const Header& header, int index) {
    superblock_ = superblock;
    active_ = PlacedHeader{index == 0 ? layout::header0At : layout::header1At, header};
  }

  bool store(std::uint64_t at, const void* from, std::uint64_t length) {
    RSL_CONTRACT(at % 8 == 0 && length % 8 == 0,
                 "nvm-write-1: a store consists of aligned 8-byte words");
    RSL_CONTRACT(!hasFailed_, "nvm-write-2: nothing is stored after a fence has failed");
    if (active_) {
      checkStoreToLog(at, from, length);
    } else if (at == layout::superblockAAt || at == layout::superblockBAt) {
      RSL_CONTRACT(isDurableExcept(layout::superblockAAt, layout::superblockBAt),
                   "nvm-write-3: a new log gets a superblock only once the rest is durable");
    }
    if (isCommitWord(at)) std::memcpy(&words_[at], from, sizeof(std::uint64_t));
    for (auto line = lineOf(at); line < at + length; line += layout::lineBytes)
      pending_[line] = Line::stored;
    return device_.store(at, from, length);
  }

  void clearPage(std::uint64_t at) { device_.clearPage(at); }

  void flush(std::uint64_t at, std::uint64_t length) {
    const auto end = pending_.lower_bound(at + length);
    for (auto i = pending_.lower_bound(lineOf(at)); i != end; ++i) i->second = Line::flushed;
    device_.flush(at, length);
  }

  bool fence() {
    if (!device_.fence()) {
      hasFailed_ = true;
      return false;
    }
    for (auto i = pending_.begin(); i != pending_.end();)
      i = i->second == Line::flushed ? pending_.erase(i) : std::next(i);
    // Until both words are durable, recovery may still read the previous header.
    if (next_ && pending_.empty() && wordsSelect(next_->header)) {
      active_ = next_;
      next_.reset();
    }
    return true;
  }

  /** Call before reporting that `header` is the state of the log. */
  void checkCommitted(const Header& header) const {
    RSL_CONTRACT(pending_.empty(),
                 "nvm-write-4: success is reported only once every store is flushed and fenced");
    // Words that were merely read do not count, because a killed process may not have flushed them.
    RSL_CONTRACT(wordsSelect(header),
                 "nvm-write-5: success is reported only once both commit words are written");
  }

 private:
  enum class Line { stored, flushed };
  struct PlacedHeader {
    std::uint64_t at;
    Header header;
  };

  void checkStoreToLog(std::uint64_t at, const void* from, std::uint64_t length) {
    const Header& header = active_->header;
    const auto overlaps = [&](std::uint64_t start, std::uint64_t bytes) {
      return std::max(at, start) < std::min(at + length, start + bytes);
    };
    RSL_CONTRACT(!overlaps(active_->at, sizeof header),
                 "nvm-write-6: the active header is not overwritten");
    const std::uint64_t areaBytes = superblock_.retainedBytes;
    RSL_CONTRACT(!overlaps(layout::retainedAt + header.retainedArea * areaBytes, areaBytes),
                 "nvm-write-7: the active metadata area is not overwritten");
    const std::uint64_t ringAt = layout::retainedAt + 2 * areaBytes;
    const std::uint64_t head = header.head % superblock_.ringBytes;
    const std::uint64_t used = header.tail - header.head;
    const std::uint64_t beforeWrap = std::min(used, superblock_.ringBytes - head);
    RSL_CONTRACT(!overlaps(ringAt + head, beforeWrap) && !overlaps(ringAt, used - beforeWrap),
                 "nvm-write-8: a record is overwritten only once the durable head has passed it");
    if (at == layout::header0At || at == layout::header1At) {
      next_ = PlacedHeader{at, {}};
      std::memcpy(&next_->header, from, sizeof(Header));
    } else if (isCommitWord(at)) {
      RSL_CONTRACT(isDurableExcept(layout::commitWordAAt, layout::commitWordBAt),
                   "nvm-write-9: a commit word is stored only once all other stores are durable");
      const std::uint64_t word = (next_ ? next_ : active_)->header.commitWord(superblock_.id);
      RSL_CONTRACT(std::memcmp(from, &word, sizeof word) == 0,
                   "nvm-write-10: a commit word selects the newest header that was written");
    }
  }

  static std::uint64_t lineOf(std::uint64_t at) { return at - at % layout::lineBytes; }
  static bool isCommitWord(std::uint64_t at) {
    return at == layout::commitWordAAt || at == layout::commitWordBAt;
  }

  bool isDurableExcept(std::uint64_t lineA, std::uint64_t lineB) const {
    return pending_.size() == pending_.count(lineA) + pending_.count(lineB);
  }

  bool wordsSelect(const Header& header) const {
    const std::uint64_t word = header.commitWord(superblock_.id);
    const auto selects = [&](const auto& stored) { return stored.second == word; };
    return std::count_if(words_.begin(), words_.end(), selects) == 2;
  }

  Device& device_;
  Superblock superblock_{};
  /** Empty until the log is formatted or opened. */
  std::optional<PlacedHeader> active_;
  /** The header that the commit in progress has stored. */
  std::optional<PlacedHeader> next_;
  /** The commit words that were stored through this wrapper, by offset. */
  std::map<std::uint64_t, std::uint64_t> words_;
  /** The cache lines with stores that may not be durable, by offset. */
  std::map<std::uint64_t, Line> pending_;
  bool hasFailed_ = false;
};

}  // namespace rsl
