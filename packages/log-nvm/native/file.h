// The log's file, locked, and accessed with system calls. Unlike an access through a mapping, a
// system call reports a bad page as an error, and a write can replace that page.
#pragma once
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string>
#include <system_error>

#include "layout.h"

namespace rsl {

inline void checkCall(bool succeeded, const char* call) {
  if (!succeeded) throw std::system_error(errno, std::generic_category(), call);
}

class File {
 public:
  /**
   * Opens the file and holds an exclusive lock on it until destruction. The lock also excludes
   * other Files in this process.
   *
   * @throws std::system_error
   */
  explicit File(const std::string& path) {
    file_ = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
    checkCall(file_ >= 0, "open");
    try {
      checkCall(::flock(file_, LOCK_EX | LOCK_NB) == 0, "flock");
      struct stat info;
      checkCall(::fstat(file_, &info) == 0, "fstat");
      // Fail if the file was deleted or replaced between open and flock.
      if (info.st_nlink == 0) throw std::system_error(ESTALE, std::generic_category(), "open");
      bytes_ = static_cast<std::uint64_t>(info.st_size);
      openDirect(path, info);
    } catch (...) {
      ::close(file_);
      throw;
    }
  }

  ~File() {
    closeDirect();
    ::close(file_);
  }

  File(const File&) = delete;
  File& operator=(const File&) = delete;

  int descriptor() const { return file_; }
  /** The size that the file had when it was opened. */
  std::uint64_t bytes() const { return bytes_; }
  bool isTruncated() const { return ::lseek(file_, 0, SEEK_END) < static_cast<off_t>(bytes_); }
  bool isDeleted() const {
    struct stat info;
    return ::fstat(file_, &info) != 0 || info.st_nlink == 0;
  }

  bool read(std::uint64_t at, void* to, std::uint64_t length) const {
    return transfer(::pread, at, static_cast<char*>(to), length);
  }

  bool write(std::uint64_t at, const void* from, std::uint64_t length) {
    return transfer(::pwrite, at, static_cast<const char*>(from), length);
  }

  /**
   * Writes a small structure at the start of a block that holds nothing else. Bypasses the page
   * cache where possible, so that the disk receives one sector instead of the whole block.
   */
  bool writeSector(std::uint64_t at, const void* from, std::uint64_t length) {
    if (direct_ >= 0) {
      alignas(sectorBytes) char sector[sectorBytes] = {};
      std::memcpy(sector, from, length);
      const ssize_t written = ::pwrite(direct_, sector, sectorBytes, static_cast<off_t>(at));
      if (written == sectorBytes) return true;
      // The disk has larger sectors.
      if (written < 0 && errno == EINVAL) closeDirect();
    }
    return write(at, from, length);
  }

  /**
   * Durably replaces a bad page with zeros. Since Linux 5.19, a write of the whole page clears it.
   * If that write fails, punching a hole makes the file system allocate the page again.
   */
  bool clearPage(std::uint64_t at) {
    constexpr std::uint64_t pageBytes = layout::blockBytes;
    // A write would extend a truncated file, and so hide the loss.
    if (at + pageBytes > bytes_ || isTruncated()) return false;
    const char zeros[pageBytes] = {};
    if (write(at, zeros, pageBytes)) return sync();
    const int punchHole = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
    return ::fallocate(file_, punchHole, static_cast<off_t>(at), pageBytes) == 0 &&
           write(at, zeros, pageBytes) && sync();
  }

  /** Keeps failing after a failure, because Linux reports lost writes to only one call. */
  bool sync() {
    if (::fdatasync(file_) != 0) hasSyncFailed_ = true;
    return !hasSyncFailed_;
  }

 private:
  static constexpr ssize_t sectorBytes = 512;

  /** Repeats `call`, which is pread or pwrite, until it has covered the range. */
  template <class Call, class Byte>
  bool transfer(Call call, std::uint64_t at, Byte* bytes, std::uint64_t length) const {
    while (length > 0) {
      const ssize_t n = call(file_, bytes, length, static_cast<off_t>(at));
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0) return false;
      at += n, bytes += n, length -= n;
    }
    return true;
  }

  void openDirect(const std::string& path, const struct stat& locked) {
    direct_ = ::open(path.c_str(), O_WRONLY | O_DIRECT | O_CLOEXEC);
    struct stat info;
    const bool isSameFile = direct_ >= 0 && ::fstat(direct_, &info) == 0 &&
                            info.st_dev == locked.st_dev && info.st_ino == locked.st_ino;
    if (!isSameFile) closeDirect();
  }

  void closeDirect() {
    if (direct_ >= 0) ::close(direct_);
    direct_ = -1;
  }

  int file_ = -1;
  /** The same file with O_DIRECT, or -1 if that is not supported. */
  int direct_ = -1;
  std::uint64_t bytes_ = 0;
  bool hasSyncFailed_ = false;
};

}  // namespace rsl
