// The log on byte-addressable persistent memory. Nothing that recovery reads is ever overwritten:
// a commit writes behind the tail and into the header that is not in use, waits until that is
// durable, and then lets one word of eight bytes name the new header. See docs/reference/nvm-format.md.
//
// After "PoWER Never Corrupts" (OSDI '25) and its multilog.
#pragma once
#include <algorithm>
#include <cstdint>

#include "crc.h"
#include "parts.h"

namespace rsl {

enum class Outcome {
  ok,
  /** There is no room. Nothing was stored. */
  full,
  /** The caller is wrong: positions go back, or records do not fit together. Nothing was stored. */
  refused,
  /** The medium did not take it: what is durable is known only at the next opening. */
  failed,
  /** Neither superblock verifies: this is no log, or none that can be read. */
  noLog,
  /** The file is shorter than its log. */
  truncated,
  /** What says where the log begins and ends is damaged. */
  corrupt,
};

/** What one commit changes, all of it or nothing. */
struct Change {
  /** Records as they stand in the ring, one behind the other; they are sealed in place. */
  std::uint8_t* records = nullptr;
  std::uint64_t recordsBytes = 0;
  std::uint64_t head = 0;
  std::uint64_t firstSlot = 0;
  /** What must outlive the records in front of `head`; null: as it was. */
  const std::uint8_t* kept = nullptr;
  std::uint32_t keptLength = 0;
};

/**
 * A medium has:
 *   bytes()                 its length
 *   load(at, to, length)    copies; false if it cannot be read
 *   store(at, from, length) whole words of eight bytes, each of which is torn by no crash
 *   flush(at, length)       what was stored there is durable after the next fence
 *   fence()                 false if it is not known to be durable
 *
 * A store that is not flushed and fenced may be durable at any time, or never. One thread at a time
 * commits; reading what is committed may go on beside it.
 */
template <class Medium>
class Log {
 public:
  explicit Log(Medium& medium) : medium_(medium) {}

  /**
   * An empty log on a medium of zeros, in which positions go on from `position`. A crash meanwhile
   * leaves what `open` refuses.
   */
  Outcome create(std::uint64_t id, std::uint64_t ringBytes, std::uint64_t keptBytes,
                 std::uint64_t position = 0) {
    superblock_ = Superblock::of(id, ringBytes, keptBytes);
    now_ = Header{};
    now_.head = now_.tail = position;
    now_.firstSlot = 1;
    now_.keptChecksum = Crc64::of(nullptr, 0, id);
    now_.seal(id);
    write(headerAt(0), &now_, sizeof now_);
    name(now_);
    if (!medium_.fence()) return fail();
    for (const auto at : superblocksAt) write(at, &superblock_, sizeof superblock_);
    return medium_.fence() ? Outcome::ok : fail();
  }

  Outcome open() {
    const Outcome found = readSuperblock();
    if (found != Outcome::ok) return found;
    if (!readHeader()) return Outcome::corrupt;
    // A process that was killed may have left the word in the cache, on one page or on both. What
    // it names was durable before it was stored; it is what counts from now on, so it must be, too.
    name(now_);
    for (const auto at : superblocksAt) write(at, &superblock_, sizeof superblock_);
    return medium_.fence() ? Outcome::ok : fail();
  }

  /** Two fences, whatever the size. */
  Outcome commit(const Change& change) {
    if (failed_) return Outcome::failed;
    const std::uint64_t tail = now_.tail + change.recordsBytes;
    if (!isInOrder(change, tail)) return Outcome::refused;
    // What this commit gives back is free for the next one: a crash may still need it.
    if (tail - now_.head > superblock_.ringBytes) return Outcome::full;
    Header next = now_;
    next.sequence = sequence_ + 1;
    next.head = change.head;
    next.tail = tail;
    next.firstSlot = change.firstSlot;
    if (change.kept != nullptr) keep(change, next);
    next.seal(superblock_.id);
    sealRecords(change);
    writeRing(now_.tail, change.records, change.recordsBytes);
    write(headerAt(1 - active_), &next, sizeof next);
    // Everything that the new header says is durable before anything names it.
    if (!medium_.fence()) return fail();
    name(next);
    if (!medium_.fence()) return fail();
    now_ = next;
    sequence_ = next.sequence;
    active_ = 1 - active_;
    return Outcome::ok;
  }

  /** The header of the record at `position`; false if it is not as it was written. */
  bool readRecord(std::uint64_t position, std::uint64_t tail, Record& record) const {
    if (tail - position < sizeof record) return false;
    if (!readRing(position, &record, sizeof record)) return false;
    return record.verifies(position, superblock_.id) && record.span() <= tail - position;
  }

  /** Its value; false if it is not as it was written. */
  bool readValue(const Record& record, std::uint8_t* to) const {
    if (!readRing(record.position + sizeof record, to, record.length)) return false;
    return record.kind == layout::padKind || Crc32::of(to, record.length) == record.checksum;
  }

  bool readKept(std::uint8_t* to) const {
    if (!medium_.load(retainedAt(now_.keptArea), to, now_.keptLength)) return false;
    return Crc64::of(to, now_.keptLength, superblock_.id) == now_.keptChecksum;
  }

  const Header& now() const { return now_; }
  const Superblock& superblock() const { return superblock_; }

 private:
  static constexpr std::uint64_t superblocksAt[] = {layout::superblockAAt, layout::superblockBAt};
  static constexpr std::uint64_t wordsAt[] = {layout::commitWordAAt, layout::commitWordBAt};

  static std::uint64_t headerAt(int i) { return i == 0 ? layout::header0At : layout::header1At; }
  std::uint64_t retainedAt(std::uint64_t area) const {
    return layout::retainedAt + area * superblock_.keptBytes;
  }

  Outcome fail() {
    failed_ = true;
    return Outcome::failed;
  }

  // --- Opening

  Outcome readSuperblock() {
    Superblock copies[2];
    bool sound[2];
    for (int i = 0; i < 2; i++) {
      sound[i] =
          medium_.load(superblocksAt[i], &copies[i], sizeof copies[i]) && copies[i].verifies();
    }
    if (!sound[0] && !sound[1]) return Outcome::noLog;
    superblock_ = copies[sound[0] ? 0 : 1];
    if (sound[0] && sound[1] && !(copies[0] == copies[1])) return Outcome::corrupt;
    return superblock_.fileBytes() <= medium_.bytes() ? Outcome::ok : Outcome::truncated;
  }

  /**
   * Normally both words name the same header. After a crash between the two, or when one of them is
   * lost or stale, the newer header counts if a word names it: that was stored only when
   * everything behind it was durable. Never the older one for want of the newer.
   */
  bool readHeader() {
    Header headers[2];
    bool sound[2];
    std::uint64_t words[2] = {};
    for (int i = 0; i < 2; i++) {
      Header& header = headers[i];
      sound[i] = medium_.load(headerAt(i), &header, sizeof header) && verifies(header);
      medium_.load(wordsAt[i], &words[i], sizeof words[i]);
    }
    const auto named = [&](int word, int i) {
      return sound[i] && words[word] == headers[i].word(superblock_.id);
    };
    const int newer = headers[1].sequence > headers[0].sequence ? 1 : 0;
    active_ = named(0, 0) && named(1, 0) ? 0 : named(0, 1) && named(1, 1) ? 1 : -1;
    if (active_ < 0) {
      if (!sound[0] || !sound[1] || !(named(0, newer) || named(1, newer))) return false;
      active_ = newer;
    }
    now_ = headers[active_];
    // A header that nobody named may be there: its number is not used again.
    sequence_ = std::max(now_.sequence, sound[1 - active_] ? headers[1 - active_].sequence : 0);
    return true;
  }

  bool verifies(const Header& header) const {
    return header.verifies(superblock_.id) && header.tail - header.head <= superblock_.ringBytes &&
           header.keptLength <= superblock_.keptBytes;
  }

  // --- Committing

  bool isInOrder(const Change& change, std::uint64_t tail) const {
    if (change.head < now_.head || change.head > tail) return false;
    if (change.firstSlot < now_.firstSlot) return false;
    if (change.keptLength > superblock_.keptBytes) return false;
    return recordsFill(change.records, change.recordsBytes);
  }

  /** Into the area that no durable header points to. */
  void keep(const Change& change, Header& next) {
    next.keptArea = 1 - now_.keptArea;
    next.keptLength = change.keptLength;
    next.keptChecksum = Crc64::of(change.kept, change.keptLength, superblock_.id);
    write(retainedAt(next.keptArea), change.kept, roundUp(change.keptLength, 8));
  }

  void sealRecords(const Change& change) {
    for (std::uint64_t at = 0; at < change.recordsBytes;) {
      at += sealRecord(change.records + at, now_.tail + at, superblock_.id);
    }
  }

  void name(const Header& header) {
    const std::uint64_t word = header.word(superblock_.id);
    for (const auto at : wordsAt) write(at, &word, sizeof word);
  }

  void write(std::uint64_t at, const void* from, std::uint64_t length) {
    medium_.store(at, from, length);
    medium_.flush(at, length);
  }

  // --- The ring

  /** A range of the ring is one part of the medium, or two where it begins anew. */
  template <class Visit>
  bool eachPart(std::uint64_t position, std::uint64_t length, Visit visit) const {
    const std::uint64_t ringAt = retainedAt(2);
    const std::uint64_t from = position % superblock_.ringBytes;
    const std::uint64_t first = std::min(length, superblock_.ringBytes - from);
    if (first > 0 && !visit(ringAt + from, std::uint64_t{0}, first)) return false;
    return first == length || visit(ringAt, first, length - first);
  }

  void writeRing(std::uint64_t position, const std::uint8_t* records, std::uint64_t length) {
    eachPart(position, length, [&](std::uint64_t at, std::uint64_t done, std::uint64_t n) {
      write(at, records + done, n);
      return true;
    });
  }

  bool readRing(std::uint64_t position, void* to, std::uint64_t length) const {
    auto* bytes = static_cast<std::uint8_t*>(to);
    return eachPart(position, length, [&](std::uint64_t at, std::uint64_t done, std::uint64_t n) {
      return medium_.load(at, bytes + done, n);
    });
  }

  Medium& medium_;
  Superblock superblock_{};
  Header now_{};
  /** The highest that any header has, committed or not. */
  std::uint64_t sequence_ = 0;
  int active_ = 0;
  bool failed_ = false;
};

}  // namespace rsl
