// A crash-safe log on byte-addressable persistent memory. Records lie in a ring buffer, between the
// positions `head` and `tail`. There are two headers. An 8-byte *commit word*, stored in two
// copies, selects the active header.
//
// Data that recovery reads is never overwritten. A commit writes after the tail and into the
// inactive header, makes those writes durable, and then stores the commit word for the new header.
// checked-device.h states these rules as contracts.
//
// Based on the multilog in "PoWER Never Corrupts" (OSDI '25). See docs/reference/nvm-format.md.
#pragma once
#include <algorithm>
#include <cstdint>

#include "contracts.h"
#include "crc.h"
#include "format.h"
#ifdef RSL_CONTRACTS
#include "checked-device.h"
#endif

namespace rsl {

enum class Status {
  ok,
  /** The records do not fit. Nothing was stored. */
  full,
  /** Invalid arguments: a position moves backwards or a length is wrong. Nothing was stored. */
  refused,
  /** A write failed. Only reopening the log can show whether the commit is durable. */
  failed,
  /** Neither superblock is valid. */
  noLog,
  /** A superblock has a newer format version, which `superblock()` returns. */
  newer,
  /** The file is shorter than the superblock specifies. */
  truncated,
  /** The superblocks disagree, or no committed header can be identified. */
  corrupt,
};

/** The contents of one atomic commit. */
struct Change {
  /** Consecutive records in ring format. The commit fills in their positions and checksums. */
  std::uint8_t* records = nullptr;
  std::uint64_t recordsBytes = 0;
  std::uint64_t head = 0;
  std::uint64_t firstSlot = 0;
  /** Metadata to keep after the records before `head` are freed. Null leaves it unchanged. */
  const std::uint8_t* retained = nullptr;
  std::uint32_t retainedLength = 0;
};

/**
 * `Device` must provide:
 *   bytes()                 the size
 *   load(at, to, length)    copies out; returns false if the range is unreadable
 *   store(at, from, length) writes whole 8-byte words, each crash-atomic; false if it fails
 *   clearPage(at)           tries to replace an unreadable page with zeros
 *   flush(at, length)       makes the range durable by the next fence
 *   fence()                 returns false if durability is not guaranteed
 *
 * A store that is not flushed and fenced may become durable at any time, or never. Only one thread
 * may commit at a time, but committed records can be read concurrently.
 */
template <class Device>
class Log {
 public:
  explicit Log(Device& device) : device_(device) {}

  /**
   * Formats a zeroed device as an empty log at `position`. `open` rejects a device that was only
   * partly formatted.
   */
  Status create(std::uint64_t id, std::uint64_t ringBytes, std::uint64_t retainedBytes,
                 std::uint64_t position = 0) {
    superblock_ = Superblock::of(id, ringBytes, retainedBytes);
    current_ = Header{};
    current_.head = current_.tail = position;
    current_.firstSlot = 1;
    current_.retainedChecksum = Crc64::of(nullptr, 0, id);
    current_.seal(id);
    write(headerAt(0), &current_, sizeof current_);
    writeCommitWords(current_);
    if (!fence()) return fail();
    for (const auto at : superblocksAt) write(at, &superblock_, sizeof superblock_);
    RSL_IF_CONTRACTS(device_.protect(superblock_, current_, active_));
    return fence() ? succeed() : fail();
  }

  Status open() {
    const Status status = readSuperblock();
    if (status != Status::ok) return status;
    if (!readHeader()) return Status::corrupt;
    RSL_IF_CONTRACTS(device_.protect(superblock_, current_, active_));
    // Rewrite the commit words to make them durable, before the caller relies on the header that
    // they select. A killed process may have stored the words without flushing them. The header
    // itself is already durable.
    writeCommitWords(current_);
    return rewriteSuperblocks();
  }

  /** Raises the format version of an open log to the newest. */
  Status raiseVersion() {
    if (superblock_.version == layout::formatVersion) return Status::ok;
    superblock_ = superblock_.withVersion(layout::formatVersion);
    return rewriteSuperblocks();
  }

  /** Applies `change` atomically and durably. Uses two fences, regardless of the size. */
  Status commit(const Change& change) {
    if (failed_) return Status::failed;
    const std::uint64_t tail = current_.tail + change.recordsBytes;
    if (!isValidChange(change, tail)) return Status::refused;
    // Check against the old head. The records that this commit frees must not be overwritten yet,
    // because recovery needs them if a crash interrupts the commit.
    if (tail - current_.head > superblock_.ringBytes) return Status::full;
    Header next = current_;
    next.sequence = sequence_ + 1;
    next.head = change.head;
    next.tail = tail;
    next.firstSlot = change.firstSlot;
    if (change.retained != nullptr) writeRetained(change, next);
    next.seal(superblock_.id);
    sealRecords(change);
    writeRing(current_.tail, change.records, change.recordsBytes);
    write(headerAt(1 - active_), &next, sizeof next);
    // The header and everything it refers to must be durable before a commit word selects it.
    if (!fence()) return fail();
    writeCommitWords(next);
    if (!fence()) return fail();
    current_ = next;
    sequence_ = next.sequence;
    active_ = 1 - active_;
    return succeed();
  }

  /** Reads the record header at `position`. Returns false if it is corrupt. */
  bool readRecord(std::uint64_t position, std::uint64_t tail, Record& record) const {
    if (tail - position < sizeof record) return false;
    if (!readRing(position, &record, sizeof record)) return false;
    return record.verifies(position, superblock_.id) && record.span() <= tail - position;
  }

  /** Reads a record's value. Returns false if it is corrupt. */
  bool readValue(const Record& record, std::uint8_t* to) const {
    if (!readRing(record.position + sizeof record, to, record.length)) return false;
    return record.kind == layout::padKind || Crc32::of(to, record.length) == record.checksum;
  }

  bool readRetained(std::uint8_t* to) const {
    if (!device_.load(retainedAt(current_.retainedArea), to, current_.retainedLength)) return false;
    return Crc64::of(to, current_.retainedLength, superblock_.id) == current_.retainedChecksum;
  }

  /** The header of the last commit. */
  const Header& current() const { return current_; }
  const Superblock& superblock() const { return superblock_; }

 private:
  static constexpr std::uint64_t superblocksAt[] = {layout::superblockAAt, layout::superblockBAt};
  static constexpr std::uint64_t commitWordsAt[] = {layout::commitWordAAt, layout::commitWordBAt};

  static std::uint64_t headerAt(int i) { return i == 0 ? layout::header0At : layout::header1At; }
  std::uint64_t retainedAt(std::uint64_t area) const {
    return layout::retainedAt + area * superblock_.retainedBytes;
  }

  Status succeed() const {
    RSL_IF_CONTRACTS(device_.checkCommitted(current_));
    return Status::ok;
  }

  Status fail() {
    failed_ = true;
    return Status::failed;
  }

  bool fence() { return !failed_ && device_.fence(); }

  // --- Opening

  /** Writes one copy at a time, because a crash can tear a copy whose version changes. */
  Status rewriteSuperblocks() {
    for (const auto at : superblocksAt) {
      write(at, &superblock_, sizeof superblock_);
      if (!fence()) return fail();
    }
    return succeed();
  }

  Status readSuperblock() {
    Superblock copies[2];
    bool valid[2];
    for (int i = 0; i < 2; i++) {
      const bool isLoaded = device_.load(superblocksAt[i], &copies[i], sizeof copies[i]);
      // One copy is enough, because a crash may have interrupted the upgrade of the other.
      if (isLoaded && copies[i].isNewer()) {
        superblock_ = copies[i];
        return Status::newer;
      }
      valid[i] = isLoaded && copies[i].verifies();
    }
    if (!valid[0] && !valid[1]) return Status::noLog;
    superblock_ = copies[!valid[0] || (valid[1] && copies[1].version > copies[0].version) ? 1 : 0];
    for (int i = 0; i < 2; i++) {
      if (valid[i] && !(copies[i].withVersion(superblock_.version) == superblock_))
        return Status::corrupt;
    }
    return superblock_.fileBytes() <= device_.bytes() ? Status::ok : Status::truncated;
  }

  /**
   * Loads the header of the last commit. Returns false if it cannot be identified.
   *
   * Normally both commit words select the same header. They differ after a crash between the two
   * stores, or if one word is corrupt or stale. The newer header is then used if either word
   * selects it, because a word is stored only after its header and records are durable. The older
   * header is never used as a fallback.
   */
  bool readHeader() {
    Header headers[2];
    bool valid[2];
    std::uint64_t words[2] = {};
    for (int i = 0; i < 2; i++) {
      Header& header = headers[i];
      valid[i] = device_.load(headerAt(i), &header, sizeof header) && verifies(header);
      if (!device_.load(commitWordsAt[i], &words[i], sizeof words[i])) words[i] = 0;
    }
    // If a word's page is bad or was just cleared, the other word decides. Even the older header is
    // then safe, because a commit succeeds only once both words are durable.
    for (int i = 0; i < 2; i++)
      if (words[i] == 0) words[i] = words[1 - i];
    const auto selects = [&](int word, int i) {
      return valid[i] && words[word] == headers[i].commitWord(superblock_.id);
    };
    const int newer = headers[1].sequence > headers[0].sequence ? 1 : 0;
    active_ = selects(0, 0) && selects(1, 0) ? 0 : selects(0, 1) && selects(1, 1) ? 1 : -1;
    if (active_ < 0) {
      if (!valid[0] || !valid[1] || !(selects(0, newer) || selects(1, newer))) return false;
      active_ = newer;
    }
    current_ = headers[active_];
    // The other header may be from an unfinished commit. Its sequence number must not be reused.
    sequence_ = std::max(current_.sequence, valid[1 - active_] ? headers[1 - active_].sequence : 0);
    return true;
  }

  bool verifies(const Header& header) const {
    return header.verifies(superblock_.id) && header.tail - header.head <= superblock_.ringBytes &&
           header.retainedLength <= superblock_.retainedBytes;
  }

  // --- Committing

  bool isValidChange(const Change& change, std::uint64_t tail) const {
    if (change.head < current_.head || change.head > tail) return false;
    if (change.firstSlot < current_.firstSlot) return false;
    if (change.retainedLength > superblock_.retainedBytes) return false;
    return recordSizesSumTo(change.records, change.recordsBytes);
  }

  /** Writes `change.retained` to whichever of the two retained areas is not in use. */
  void writeRetained(const Change& change, Header& next) {
    next.retainedArea = 1 - current_.retainedArea;
    next.retainedLength = change.retainedLength;
    next.retainedChecksum = Crc64::of(change.retained, change.retainedLength, superblock_.id);
    write(retainedAt(next.retainedArea), change.retained, roundUp(change.retainedLength, 8));
  }

  void sealRecords(const Change& change) {
    for (std::uint64_t at = 0; at < change.recordsBytes;) {
      at += sealRecord(change.records + at, current_.tail + at, superblock_.id);
    }
  }

  void writeCommitWords(const Header& header) {
    const std::uint64_t word = header.commitWord(superblock_.id);
    for (const auto at : commitWordsAt) write(at, &word, sizeof word);
  }

  void write(std::uint64_t at, const void* from, std::uint64_t length) {
    if (!device_.store(at, from, length)) storeOnBadPages(at, from, length);
    device_.flush(at, length);
  }

  /**
   * Replaces the unreadable pages in a range, and repeats a failed store. Any records on such a
   * page are already lost, and their checksums still show that.
   */
  void storeOnBadPages(std::uint64_t at, const void* from, std::uint64_t length) {
    std::uint8_t contents[layout::blockBytes];
    for (auto page = at - at % sizeof contents; page < at + length; page += sizeof contents) {
      const auto bytes = std::min<std::uint64_t>(sizeof contents, device_.bytes() - page);
      if (!device_.load(page, contents, bytes)) device_.clearPage(page);
    }
    if (!device_.store(at, from, length)) failed_ = true;
  }

  // --- The ring

  /** Calls `visit` once for a range of the ring, or twice if the range wraps around. */
  template <class Visit>
  bool forEachPart(std::uint64_t position, std::uint64_t length, Visit visit) const {
    const std::uint64_t ringAt = retainedAt(2);  // The ring follows retained areas 0 and 1.
    const std::uint64_t from = position % superblock_.ringBytes;
    const std::uint64_t first = std::min(length, superblock_.ringBytes - from);
    if (first > 0 && !visit(ringAt + from, std::uint64_t{0}, first)) return false;
    return first == length || visit(ringAt, first, length - first);
  }

  void writeRing(std::uint64_t position, const std::uint8_t* records, std::uint64_t length) {
    forEachPart(position, length, [&](std::uint64_t at, std::uint64_t done, std::uint64_t n) {
      write(at, records + done, n);
      return true;
    });
  }

  bool readRing(std::uint64_t position, void* to, std::uint64_t length) const {
    auto* bytes = static_cast<std::uint8_t*>(to);
    const auto load = [&](std::uint64_t at, std::uint64_t done, std::uint64_t n) {
      return device_.load(at, bytes + done, n);
    };
    return forEachPart(position, length, load);
  }

#ifdef RSL_CONTRACTS
  CheckedDevice<Device> device_;
#else
  Device& device_;
#endif
  Superblock superblock_{};
  Header current_{};
  /** The highest sequence number in any header, committed or not. */
  std::uint64_t sequence_ = 0;
  int active_ = 0;
  bool failed_ = false;
};

}  // namespace rsl
